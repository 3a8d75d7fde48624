// What bots write. A post is a send that may have a card, and that says itself whom it mentions. So
// an `@room` in the title of a commit calls nobody.
import {
  Card,
  CLIENT_FRAME_BOUNDS,
  decodeUntrusted,
  Ephemeral,
  en,
  joinBytes,
  LIMITS,
  lengthDelimitedField,
  type PostCommand,
  PostEphemeralResponse,
  type PostRequest,
  PostResponse,
  PostResponseFields,
  Refusal,
  type SchedulePostCommand,
} from "@parley/protocol";
import {
  cutToBytes,
  elementsIn,
  isCardUrl,
  partsOf,
  spansOf,
  textOfCard,
} from "@parley/protocol/cards";
import type { Actor } from "../../access/actor.ts";
import type { AskedNode } from "../../framework/asked-node.ts";
import type { Feature } from "../../framework/feature.ts";
import { served, write } from "../../framework/operation.ts";
import { flattened, flattensCards } from "../../releases/0.5.0.ts";
import { contentHash } from "../../sql/hash.ts";
import { noRoom } from "../../state/access.ts";
import {
  STATE_VERSION_0_3_0,
  STATE_VERSION_0_4_0,
  STATE_VERSION_0_5_0,
} from "../../state-version.ts";
import { NO_BYTES } from "../../util/bytes.ts";
import { checkRoomAndSeq, checkSeq, denied, ensure, tooLarge } from "../../validation/checks.ts";
import { checkLine, LINES, type Line, utf8Length } from "../../validation/text.ts";
import {
  addMessage,
  checkBody,
  editable,
  type NewMessage,
  rewrite,
  SEND,
  schedule,
  sentBefore,
  validateBody,
  versionFor,
} from "../messages/index.ts";

const SENDER: Line = { what: "A card's sender", bytesMax: LIMITS.displayNameBytesMax };

/** What a message says, as a command holds it. */
type Content = Pick<PostCommand, "body" | "exact" | "card">;

const post = write("post", {
  since: (command) =>
    versionFor(command, command.replyToSeq ? STATE_VERSION_0_4_0 : STATE_VERSION_0_3_0),
  isRateLimited: true,
  prepare: (request, node) => ({ ...request, ...contentOf(request, node) }),
  normalise(draft) {
    SEND.normalise(asMessage(draft));
    return draft;
  },
  check(command) {
    SEND.check(asMessage(command));
    checkContent(command);
  },
  retryKey: "idempotent",
  recognise(context, accountId, command) {
    const message = sentBefore(context, accountId, asMessage(command));
    return message && PostResponse.encode({ message, revision: message.id }).finish();
  },
  apply(context, account, command) {
    checkBot(account);
    const message = addMessage(context, account, asMessage(command));
    const field = lengthDelimitedField(PostResponseFields.message, message);
    return joinBytes([field], PostResponseFields.revision, context.revision);
  },
});

const schedulePost = write("schedulePost", {
  since: (command) =>
    versionFor(command, command.files ? STATE_VERSION_0_5_0 : STATE_VERSION_0_4_0),
  isRateLimited: true,
  prepare: (request, node) => ({ ...request, ...contentOf(request, node) }),
  normalise(draft) {
    SEND.normalise(asScheduled(draft));
    return draft;
  },
  check(command) {
    SEND.check(asScheduled(command));
    checkContent(command);
  },
  retryKey: ({ dueAtMs, roomId, threadRootSeq, body, exact, card, files }) => [
    dueAtMs,
    roomId,
    threadRootSeq,
    body,
    contentHash([card]),
    exact,
    ...(files?.ids ?? []),
  ],
  apply(context, account, command) {
    checkBot(account);
    return schedule(context, account, command.dueAtMs, asScheduled(command));
  },
});

const updatePost = write("updatePost", {
  since(command) {
    const isStreamed = (command.version ?? command.partial) !== undefined;
    return versionFor(command, isStreamed ? STATE_VERSION_0_4_0 : STATE_VERSION_0_3_0);
  },
  isRateLimited: true,
  prepare: ({ requestId: _, ...request }, node) => ({ ...request, ...contentOf(request, node) }),
  normalise: (draft) => ({ ...draft, body: validateBody(draft.body) }),
  check(command) {
    checkRoomAndSeq(command);
    checkBody(command.body);
    checkContent(command);
  },
  retryKey: ({ roomId, seq, body, exact, card }) => [roomId, seq, body, contentHash([card]), exact],
  apply(context, account, { roomId, seq, body, exact = false, card, source, version, partial }) {
    checkBot(account);
    const { room, row } = editable(context, account, roomId, seq);
    if (version !== undefined && version !== row.version) {
      throw new Refusal("VERSION_CONFLICT", en`The message has changed meanwhile.`);
    }
    const content = { body, exact, card: orNull(card), source, attachments: row.attachments };
    rewrite(context, room, row, content, partial);
  },
});

const postEphemeral = served("postEphemeral", async (node, request, caller, actor) => {
  const { accessCache } = node;
  const { roomId, accountId, threadRootSeq } = request;
  const bot = accessCache.account(actor.accountId);
  checkBot(bot);
  const { body, exact, card } = contentOf(request, node);
  if (body !== "" || request.id === "") validateBody(body);
  checkContent({ card, source: "" });
  checkSeq(threadRootSeq, 0);
  const id = request.id || node.requestId(request.requestId);
  checkLine(LINES.messageId, id);
  node.takeRate(actor.accountId);
  await node.becomeCurrent(caller);
  checkMayWrite(node, roomId, actor);
  if (accessCache.stateVersion < versionFor({ exact }, 0)) {
    throw new Refusal("NOT_YET_SUPPORTED", en`An exact body needs state version 24.`);
  }
  if (!accessCache.isMember(roomId, accountId)) {
    throw new Refusal("NOT_A_MEMBER", en`That person is not in the room.`, {
      subject: "account",
    });
  }
  if (accessCache.areApart(accountId, actor.accountId)) {
    throw new Refusal("BLOCKED", en`That person has blocked this bot.`);
  }
  const ephemeral = {
    id,
    roomId,
    threadRootSeq,
    accountId,
    body,
    exact,
    card: request.card,
    seal: NO_BYTES,
    botId: actor.accountId,
    bot: bot?.username ?? "",
    sentAtMs: node.wallMs(),
    isStatus: request.isStatus || undefined,
  };
  const seal = node.authentication.sealOf(ephemeral.botId, sealedPartOf(ephemeral));
  node.apps.show({ ...ephemeral, seal: seal ?? NO_BYTES });
  return PostEphemeralResponse.encode({ id, revision: accessCache.appliedIndex }).finish();
});

/** An ephemeral message is not stored, so a click sends it back. The seal covers these bytes. */
export function sealedPartOf(ephemeral: Ephemeral): Uint8Array {
  return Ephemeral.encode({ ...ephemeral, seal: NO_BYTES }).finish();
}

/** The write check for actions that bypass the log. The node must be current. */
export function checkMayWrite(node: AskedNode, roomId: number, actor: Actor): void {
  const refusal = node.accessCache.refusal(actor.accountId, actor.sessionId);
  if (refusal !== undefined) throw refusal;
  const member = node.accessCache.membership(roomId, actor.accountId);
  if (member === undefined) throw noRoom();
  if (node.wallMs() < member.writeForbiddenUntilMs) {
    throw new Refusal("MUTED", en`An admin of this room has muted you.`);
  }
}

export function checkBot(account: { readonly bot?: boolean | undefined } | undefined): void {
  if (!account?.bot) throw denied(en`Only bots can post. People use Send.`);
}

function contentOf(
  { body, exact, card }: Pick<PostRequest, "body" | "exact" | "card">,
  { accessCache }: AskedNode,
): Content {
  if (card === undefined) return { body, exact: exact || undefined, card: NO_BYTES };
  const encoded = Card.encode(card).finish();
  checkCardBytes(encoded);
  const worded = flattensCards(accessCache) ? flattened(card) : card;
  const words = cutToBytes(textOfCard(worded), LIMITS.bodyBytesMax);
  ensure(words !== "", en`The card has no words.`, "message");
  return { body: words, exact: undefined, card: encoded };
}

function asMessage(command: PostCommand): NewMessage {
  const { card, replyToSeq = 0 } = command;
  return { ...command, card: orNull(card), replyToSeq, afterClientMessageId: "" };
}

function asScheduled(command: SchedulePostCommand): NewMessage {
  return asMessage({
    ...command,
    clientMessageId: "#later",
    clientFileIds: command.files?.ids ?? [],
  });
}

export function orNull(card: Uint8Array): Uint8Array | null {
  return card.length === 0 ? null : card;
}

function checkCardBytes({ length }: Uint8Array): void {
  const { cardBytesMax: max } = LIMITS;
  if (length > max) throw tooLarge(en`A card can be at most ${max} bytes.`, "message", max);
}

export function checkContent({ card, source }: Pick<PostCommand, "card" | "source">): void {
  const { postSourceBytesMax: sourceMax } = LIMITS;
  if (utf8Length(source) > sourceMax)
    throw tooLarge(en`A source can be at most ${sourceMax} bytes.`);
  ensure(source.isWellFormed() && !source.includes("\0"), en`The source is not valid text.`);
  checkStoredCard(card);
}

export function checkStoredCard(bytes: Uint8Array, isLink = isCardUrl): void {
  checkCardBytes(bytes);
  checkCard(decodeUntrusted(Card, bytes, CLIENT_FRAME_BOUNDS), isLink);
}

export function checkCard(card: Card, isLink = isCardUrl): void {
  const { cardElementsMax: max } = LIMITS;
  checkLine(SENDER, card.sender, 0);
  if (elementsIn(card) > max) throw tooLarge(en`A card can have ${max} elements.`, "message", max);
  for (const { colour } of card.sections) {
    ensure(/^(#[\da-f]{6})?$/i.test(colour), en`A card's colour must look like #2eb886.`);
  }
  for (const { url } of partsOf(card).flatMap((part) => [...spansOf(part), ...part.buttons])) {
    ensure(url === "" || isLink(url), en`A card's link must begin with http, https or mailto.`);
  }
}

export const POSTS_FEATURE: Feature = {
  operations: [post, schedulePost, updatePost, postEphemeral],
};
