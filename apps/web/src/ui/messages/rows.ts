// From messages to what stands in the list: days, the line above the unread, messages, and what is not committed yet.
import type { Message, OutboxItem } from "@parley/client/browser";
import { dayKey } from "../common/format.ts";

/** `hidden` stands for history the user can't see. A grouped row continues the one above. */
export type Row = Readonly<
  | { kind: "hidden" | "unread"; key: string }
  | { kind: "day"; key: string; atMs: number }
  | { kind: "message"; key: string; message: Message; isGrouped: boolean }
  | { kind: "unsent"; key: string; item: OutboxItem; isGrouped: boolean }
>;

const GROUP_MS = 5 * 60 * 1000;

export interface RowsOf {
  readonly messages: readonly Message[];
  readonly unsent: readonly OutboxItem[];
  /** What is above the first message is not shown to whoever looks. */
  readonly isHiddenAbove: boolean;
  readonly ownId: number;
  /** The line stands above the first message from here on that is not one's own; 0 = no line. */
  readonly unreadFrom: number;
  /** The line stands above this one, whoever wrote it; 0 = none is marked. */
  readonly markedSeq: number;
}

/** An unsent message keeps its row's key when it is committed, whichever side tells of it first. */
export function rowsOf(given: RowsOf): readonly Row[] {
  const { messages, unsent, isHiddenAbove, ownId, unreadFrom, markedSeq } = given;
  const rows: Row[] = isHiddenAbove ? [{ kind: "hidden", key: "hidden" }] : [];
  const own = new Set<string>();
  let before: Message | undefined;
  let hasLine = unreadFrom === 0 && markedSeq === 0;
  for (const message of messages) {
    const { authorId, clientMessageId, sentAtMs, seq } = message;
    if (authorId === ownId) own.add(clientMessageId);
    const isNewDay = before === undefined || dayKey(before.sentAtMs) !== dayKey(sentAtMs);
    if (isNewDay) rows.push({ kind: "day", key: `day:${seq}`, atMs: sentAtMs });
    const isNew = markedSeq > 0 ? seq >= markedSeq : seq >= unreadFrom && authorId !== ownId;
    const isLine = !hasLine && isNew;
    if (isLine) {
      hasLine = true;
      rows.push({ kind: "unread", key: "unread" });
    }
    const isGrouped =
      !isNewDay &&
      !isLine &&
      before !== undefined &&
      before.authorId === authorId &&
      message.replyToSeq === 0 &&
      sentAtMs - before.sentAtMs < GROUP_MS;
    const key = authorId === ownId ? `own:${clientMessageId}` : `seq:${seq}`;
    rows.push({ kind: "message", key, message, isGrouped });
    before = message;
  }
  let lastOwnMs = before?.authorId === ownId ? before.sentAtMs : Number.NEGATIVE_INFINITY;
  for (const item of unsent) {
    const { clientMessageId, queuedAtMs, replyToSeq, failure, withdrawal } = item;
    // Committed, it is a message, though it may stand elsewhere.
    if (own.has(clientMessageId) || (withdrawal?.seq ?? 0) > 0) continue;
    // As it will be then, so that nothing moves; but for what there is more to say of.
    const isPlain = failure === undefined && withdrawal === undefined;
    const isGrouped = isPlain && replyToSeq === 0 && queuedAtMs - lastOwnMs < GROUP_MS;
    rows.push({ kind: "unsent", key: `own:${clientMessageId}`, item, isGrouped });
    lastOwnMs = queuedAtMs;
  }
  return rows;
}
