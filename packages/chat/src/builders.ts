// Shorthands for filling a chat without a server, as benchmarks and store tests do.
import {
  type Command,
  type CreateRoomRequest,
  type DeleteRequest,
  messageOf,
  RegisterCommand,
  type SendRequest,
} from "@parley/protocol";
import { type Actor, NOBODY } from "./actor.ts";
import { NO_BYTES } from "./bytes.ts";
import { commandOf } from "./commands.ts";
import { NO_MENTIONS } from "./features/mentions.ts";
import { sendDraft } from "./features/messages.ts";

type WithId<Fields> = Fields & { readonly requestId: string };

export function registerCommand(
  request: WithId<Pick<RegisterCommand, "username" | "displayName">>,
  made: Partial<RegisterCommand>,
): Command {
  const draft = messageOf(RegisterCommand, { ...request, ...made });
  return commandOf("register", draft, NOBODY, request.requestId);
}

export function createRoomCommand(request: CreateRoomRequest, actor: Actor): Command {
  return commandOf("createRoom", request, actor, request.requestId);
}

export function joinRoomCommand(
  { roomId, requestId }: WithId<{ roomId: number }>,
  actor: Actor,
  inviteHash = NO_BYTES,
): Command {
  return commandOf("joinRoom", { roomId, inviteHash }, actor, requestId);
}

export function sendCommand(request: SendRequest, actor: Actor, mentions = NO_MENTIONS): Command {
  return commandOf("send", sendDraft(request, mentions), actor);
}

export function deleteCommand(request: DeleteRequest, actor: Actor): Command {
  return commandOf("delete", request, actor, request.requestId);
}
