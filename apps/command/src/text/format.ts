// How messages, times and people look on a terminal.
import { stripVTControlCharacters } from "node:util";
import { snippetOf, splitLines, statusOf } from "@parley/client";
import { pc } from "@parley/platform/colours";
import type { Account, Message, Reaction, SearchHit, UnreadResponse } from "@parley/protocol";
import { truncate } from "./width.ts";

/** Control and invisible format characters, except joiners and the tags of flag emoji. */
const UNSEEN =
  /[[\p{Cc}[\p{Cf}&&\p{Default_Ignorable_Code_Point}]]--[\n\u200c\u200d\u{e0020}-\u{e007f}]]/gv;

/** What others wrote must not control the terminal. */
export function printable(text: string): string {
  return splitLines(stripVTControlCharacters(text))
    .join("\n")
    .replaceAll("\t", "    ")
    .replace(UNSEEN, "");
}

/** For the continuation lines of a message. */
export const BODY_INDENT = 8;

/** Bytes: 12 KiB, 3.4 MiB, 8.0 GiB. */
export function size(bytes: number): string {
  if (bytes < 1024 ** 2) return `${Math.ceil(bytes / 1024)} KiB`;
  if (bytes < 1024 ** 3) return `${(bytes / 1024 ** 2).toFixed(1)} MiB`;
  return `${(bytes / 1024 ** 3).toFixed(1)} GiB`;
}

/** 14:03 */
export function clockTime(ms: number): string {
  return new Date(ms).toTimeString().slice(0, 5);
}

/** 14:03, or with the day when it is not today. */
export function shortTime(ms: number, nowMs = Date.now()): string {
  const date = new Date(ms);
  const time = clockTime(ms);
  if (date.toDateString() === new Date(nowMs).toDateString()) return time;
  const twoDigits = (value: number) => String(value).padStart(2, "0");
  const day = `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}`;
  return `${day} ${time}`;
}

/** Created on first use: that is slow, and most commands don't need it. */
let dayFormat: Intl.DateTimeFormat | undefined;

/** Thursday 26 November 2026, where the reader is. */
export function dayName(ms: number): string {
  dayFormat ??= new Intl.DateTimeFormat("en-GB", { dateStyle: "full" });
  return dayFormat.format(ms).replace(",", "");
}

const AUTHOR_COLOURS = [pc.cyan, pc.magenta, pc.yellow, pc.blue, pc.green, pc.red] as const;

export function authorText(authorId: number, author: string): string {
  const colour = AUTHOR_COLOURS[authorId % AUTHOR_COLOURS.length] ?? pc.white;
  return colour(printable(author));
}

const FENCE_CODE_OR_BOLD = /^```[\s\S]*?^```|`([^`\n]+)`|\*\*(\S(?:[^\n]*?\S)?)\*\*/gm;

/** Shows bold and inline code if there are colours. Fenced code stays as it is. */
export function emphasised(
  text: string,
  colours: Pick<typeof pc, "isColorSupported" | "bold" | "cyan"> = pc,
): string {
  if (!colours.isColorSupported) return text;
  return text.replace(FENCE_CODE_OR_BOLD, (fence, code?: string, strong?: string) => {
    if (code !== undefined) return colours.cyan(code);
    return strong === undefined ? fence : colours.bold(strong);
  });
}

export function bodyText(message: Message): string {
  if (message.deleted) return pc.dim("(deleted)");
  const body = emphasised(printable(message.body)).replaceAll("\n", `\n${" ".repeat(BODY_INDENT)}`);
  const edited = message.version === 0 ? "" : ` ${pc.dim("(edited)")}`;
  const reactions = reactionsText(message.reactions);
  const pinned = message.pinned ? ` ${pc.dim("(pinned)")}` : "";
  const words = [body, filesText(message)].filter((part) => part !== "").join("  ");
  return `${words}${edited}${pinned}${threadText(message)}${reactions === "" ? "" : `  ${pc.dim(reactions)}`}`;
}

/** 📎 report.pdf (12 KiB), 📎 photo.png (3.4 MiB) */
function filesText({ attachments }: Message): string {
  return attachments
    .map((file) => `📎 ${printable(file.name)} ${pc.dim(`(${size(file.size)})`)}`)
    .join(", ");
}

function threadText({ seq, thread }: Message): string {
  if (thread === undefined || thread.replyCount === 0) return "";
  const { replyCount, lastReplyAtMs } = thread;
  const replies = replyCount === 1 ? "1 reply" : `${replyCount} replies`;
  return `  ${pc.dim(`${replies}, ${clockTime(lastReplyAtMs)} (/thread ${seq})`)}`;
}

export function mentionsText(mentionCount: number): string {
  if (mentionCount === 0) return "";
  return pc.yellow(` (${mentionCount} ${mentionCount === 1 ? "mentions" : "mention"} you)`);
}

/** 3 unread (1 mentions you) */
export function unreadText(counts: Pick<UnreadResponse, "unreadCount" | "mentionCount">): string {
  return `${counts.unreadCount} unread${mentionsText(counts.mentionCount)}`;
}

/** 👍 3 🎉 1 */
export function reactionsText(reactions: readonly Reaction[]): string {
  return reactions.map(({ emoji, count }) => `${printable(emoji)} ${count}`).join(" ");
}

const QUOTE_COLUMNS = 40;

/** The first words of the message that another one answers. */
function quoteText(quoted: Message | undefined): string {
  if (quoted === undefined) return "";
  const [line = ""] = printable(quoted.body).trim().split("\n");
  const words = quoted.deleted ? "(deleted)" : truncate(line, QUOTE_COLUMNS);
  return ` ${printable(quoted.author)}: ${words}`;
}

/** `quoted`: what it answers, where that is known. */
export function messageLine(
  message: Message,
  time = shortTime(message.sentAtMs),
  quoted?: Message,
): string {
  const seq = pc.dim(`#${message.seq}`);
  const { replyToSeq, threadRootSeq } = message;
  const thread = threadRootSeq > 0 ? pc.dim(` (thread #${threadRootSeq})`) : "";
  const reply = replyToSeq > 0 ? pc.dim(` (to #${replyToSeq}${quoteText(quoted)})`) : "";
  const author = authorText(message.authorId, message.author);
  return `${pc.dim(time)} ${seq} ${author}${thread}${reply}: ${bodyText(message)}`;
}

/** `room`: its title; empty where it is not known. */
export function searchLine(hit: SearchHit, room: string): string {
  const { message } = hit;
  if (message === undefined) return "";
  const where = room === "" ? `[room ${message.roomId}]` : `[${printable(room)}]`;
  const snippet = snippetOf(hit).map(({ text, isMatch }) => {
    const safe = printable(text);
    return isMatch ? pc.bold(pc.yellow(safe)) : safe;
  });
  const author = authorText(message.authorId, message.author);
  const place = `${pc.dim(shortTime(message.sentAtMs))} ${where} ${pc.dim(`#${message.seq}`)}`;
  return `${place} ${author}: ${snippet.join("")}`;
}

export function accountText(account: Account): string {
  const name = printable(account.username);
  const display =
    account.displayName === account.username ? "" : ` (${printable(account.displayName)})`;
  return `${name}${pc.dim(display)}`;
}

export function lastSeen(account: Account): string {
  if (account.deactivated) return pc.yellow("deactivated");
  if (account.online) return pc.green("online");
  if (account.lastSeenMs === 0) return pc.dim("never seen");
  return pc.dim(`last seen ${shortTime(account.lastSeenMs)}`);
}

/** "🌴 On holiday (until 14:03)", or "" without a current status. */
export function personStatus(account: Account | undefined, nowMs: number): string {
  const status = statusOf(account, nowMs);
  if (status === undefined) return "";
  const until = pc.dim(`(until ${shortTime(status.untilMs, nowMs)})`);
  return `${printable(`${status.emoji} ${status.text}`.trim())} ${until}`;
}

export function personLine(account: Account, nowMs: number, ...notes: readonly string[]): string {
  const parts = [accountText(account), lastSeen(account), ...notes, personStatus(account, nowMs)];
  return parts.filter((part) => part !== "").join("  ");
}

/** A warning above data that may be old. */
export function staleRemark(staleMs: number): readonly string[] {
  if (staleMs <= 0) return [];
  return [pc.yellow(`Too many servers are down. This data is ${formatAge(staleMs)} old.`)];
}

export function formatAge(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return `${Math.round(ms / 3_600_000)} h`;
}
