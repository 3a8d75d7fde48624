// The messages with an account's keywords. They are searched for, so a send does no work for them.
import { hasKeyword, type Message } from "@parley/protocol";
import { isDirect } from "../../state/access.ts";
import type { ReadContext } from "../../state/context.ts";
import { OWN_ROOMS } from "../../state/joins.ts";
import { activeFollow, quotedBy, recentWith } from "../messages/index.ts";
import type { Asker, Hit } from "./activity-sources.ts";
import { notificationSettingsOf } from "./notifications.ts";

export const RECENT_MS = 30 * 86_400_000;
const HITS_MAX = 50;

/** A room without its threads, or a thread that the account does not follow. */
export interface KeywordPlace {
  readonly roomId: number;
  readonly threadRootSeq: number;
  readonly newest: Hit;
  /** Newest first. */
  readonly unread: Hit[];
}

/** Others' messages in the rooms that are neither direct nor muted, newest first. */
export function messagesWithKeywords(
  context: ReadContext,
  asker: Asker,
): { messages: Message[]; isIncomplete: boolean } {
  const { accountId, blocked } = asker;
  const { keywords } = notificationSettingsOf(context, accountId).settings;
  if (keywords.length === 0) return { messages: [], isIncomplete: false };
  const heard = context.db
    .all(OWN_ROOMS, accountId, 0)
    .filter(([member, room]) => !member.muted && !isDirect(room));
  const rooms = new Map(heard.map(([{ roomId, joinedRevision }]) => [roomId, joinedRevision]));
  const sinceMs = Math.max(0, context.time.dateMs - RECENT_MS);
  const results = keywords.map((one) => recentWith(context, one, { rooms, sinceMs }, HITS_MAX));
  const found = results.flatMap((result) => result.messages);
  const messages = [...new Map(found.sort((x, y) => y.id - x.id).map(byId)).values()]
    .filter(({ authorId }) => authorId !== accountId && !blocked.includes(authorId))
    .filter((one) => rooms.has(one.roomId) && !one.imported && hasKeyword(one, keywords));
  return { messages, isIncomplete: results.some((result) => result.isIncomplete) };
}

export function keywordPlaces(context: ReadContext, asker: Asker): KeywordPlace[] {
  const { accountId, seen } = asker;
  const places = new Map<string, KeywordPlace>();
  for (const message of messagesWithKeywords(context, asker).messages) {
    const { id, seq, roomId, threadRootSeq } = message;
    const member = context.memberRow(roomId, accountId);
    if (member === undefined) continue;
    const isListedOtherwise =
      threadRootSeq > 0
        ? activeFollow(context, member, threadRootSeq) !== undefined
        : isMentioned(message, accountId) || quotedBy(context, message) === accountId;
    if (isListedOtherwise) continue;
    const key = `${roomId} ${threadRootSeq}`;
    const place = places.get(key) ?? { roomId, threadRootSeq, newest: { id, seq }, unread: [] };
    places.set(key, place);
    if (seq > member.readSeq && !seen.get(roomId)?.includes(seq)) place.unread.push({ id, seq });
  }
  return [...places.values()];
}

const byId = (message: Message) => [message.id, message] as const;

function isMentioned({ mentions, mentionsRoom }: Message, accountId: number): boolean {
  return mentionsRoom || mentions.includes(accountId);
}
