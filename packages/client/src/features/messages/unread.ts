// Unread messages and mentions. The servers' counts come with each read marker. Between two
// markers, the client counts for itself.
import { type FollowedThread, type Message, type Room, RoomVisibility } from "@parley/protocol";
import type { RoomRules } from "../shared/room-rule.ts";
import { followedThread, withThread } from "./threads.ts";

export const UNREAD: RoomRules = {
  message(room, message, accountId) {
    // A message that was deleted since still counts, until its deletion event arrives.
    const isUnread = message.seq > room.lastSeq && message.authorId !== accountId;
    return isUnread ? counted(room, message, accountId, 1) : room;
  },
  messageChanged(room, message, accountId) {
    const isAfter = message.threadRootSeq > 0 || message.seq > room.readSeq;
    const wasUnread = message.deleted && isAfter && message.authorId !== accountId;
    return wasUnread ? counted(room, message, accountId, -1) : room;
  },
  readMarker: (room, { seq: readSeq, unreadCount, mentionCount }) =>
    readSeq < room.readSeq ? room : { ...room, readSeq, unreadCount, mentionCount },
};

/** Whether a message mentions the account, by name or with @room. */
export function mentionsAccount(message: Message, accountId: number): boolean {
  return message.mentionsRoom || message.mentions.includes(accountId);
}

/** A room's unread counts, including followed threads. */
export function unreadOf(room: Room): { readonly unread: number; readonly mentions: number } {
  let [unread, mentions] = [room.unreadCount, room.mentionCount];
  for (const { unreadCount, mentionCount } of room.threads) {
    unread += unreadCount;
    mentions += mentionCount;
  }
  return { unread, mentions };
}

/**
 * How many of a room's unread messages are addressed to the account: direct messages, mentions, and
 * replies in the threads that it follows. In a muted room only mentions count.
 */
export function addressedIn(room: Room): number {
  const { unread, mentions } = unreadOf(room);
  if (room.muted) return mentions;
  if (room.visibility === RoomVisibility.ROOM_VISIBILITY_DIRECT) return unread;
  return room.mentionCount + unread - room.unreadCount;
}

/** Adjusts the unread counts of the room or thread. */
function counted(room: Room, message: Message, accountId: number, by: 1 | -1): Room {
  const { seq, threadRootSeq } = message;
  const mentions = mentionsAccount(message, accountId) ? by : 0;
  const adjusted = <T extends Room | FollowedThread>(place: T): T => ({
    ...place,
    unreadCount: Math.max(0, place.unreadCount + by),
    mentionCount: Math.max(0, place.mentionCount + mentions),
  });
  if (threadRootSeq === 0) return adjusted(room);
  const thread = followedThread(room, threadRootSeq);
  if (thread === undefined || seq <= thread.readSeq) return room;
  return withThread(room, adjusted(thread), true);
}
