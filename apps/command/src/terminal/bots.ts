// The terminal chat's side of bots: their slash commands, and what they say to the user alone.
import { hiddenCommands, SINCE_0_3_0, supportFor, typedCommand } from "@parley/client";
import { pc } from "@parley/platform/colours";
import type { BotCommand, Ephemeral } from "@parley/protocol";
import { linkLine } from "../connect/links.ts";
import { printable } from "../text/format.ts";
import { authorText, contentText } from "../text/messages.ts";
import type { ChatParts } from "./parts.ts";

type Parts = Pick<ChatParts, "client" | "open">;

/** Of the open room. There are none without a server, so that a slip is told at once. */
export async function botCommands({ client, open }: Parts): Promise<readonly BotCommand[]> {
  const canAsk = client.state.phase === "online" && supportFor(client, SINCE_0_3_0) === "supported";
  if (!canAsk || open.id === 0) return [];
  return (await client.call("listCommands", { roomId: open.id })).commands;
}

/** Whether the terminal's own command comes before a bot's of the same name. */
export function hidesBotCommand(name: string): boolean {
  return hiddenCommands([{ name, about: "" }]).length > 0;
}

/** Resolves with false if no bot in the open room has the command. */
export async function runBotCommand(parts: Parts, line: string): Promise<boolean> {
  const { name, rest: text } = typedCommand(line);
  if (!(await botCommands(parts)).some((one) => one.name === name)) return false;
  await parts.client.call("runCommand", { roomId: parts.open.id, name, text });
  return true;
}

export function showEphemeral(
  parts: Pick<ChatParts, "open" | "book" | "out">,
  one: Ephemeral,
): void {
  if (one.body === "") return;
  const where = one.roomId === parts.open.id ? "" : pc.dim(`[${parts.book.title(one.roomId)}] `);
  const author = `${authorText(one.botId, one.bot)} ${pc.dim("(only you see this)")}`;
  const status = pc.dim(printable(`${one.bot} ${one.body}`));
  parts.out.print(where + (one.isStatus ? status : `${author}: ${contentText(one)}`));
}

/** The page shows every modal that is open for the account. */
export function pointToPage({ client, tls, out }: Pick<ChatParts, "client" | "tls" | "out">): void {
  out.note(
    `an app has opened a form for you; fill it in at${linkLine(client, "/", !!tls).slice(1)}`,
  );
}
