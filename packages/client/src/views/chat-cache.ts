// How a cached room follows events. Stores apply these pure functions in the transaction that moves
// the cursor, so rows and cursor agree (P5).
import type {
  Account,
  AccountStatus,
  Event,
  FollowedThread,
  Message,
  Room,
} from "@parley/protocol";
import { type SeqRanges, withRange } from "./seq-ranges.ts";

/** A room at a revision, and which of its messages are cached. */
export interface CachedRoom {
  readonly room: Room;
  /** Events up to here are already reflected in `room`. */
  readonly revision: number;
  readonly ranges: SeqRanges;
  /** The approximate size of its cached messages. */
  readonly bytes: number;
  /** When it was last opened (wall clock); the least recently used are dropped first. */
  readonly usedAtMs: number;
}

export interface CacheContents {
  /** Everything up to here is in the rows; 0 = nothing is. */
  readonly cursor: number;
  readonly rooms: readonly CachedRoom[];
  /** An older page wrote to the cache, and dropped the fields that it doesn't know. */
  readonly isPartial?: boolean;
}

/** All events after one cursor up to another, in the order of their revisions. */
export interface EventBatch {
  readonly after: number;
  readonly events: readonly Event[];
  readonly cursor: number;
}

export interface HistoryPage {
  readonly roomId: number;
  /** Without a gap, ascending. */
  readonly messages: readonly Message[];
  readonly revision: number;
}

/** A cache that tabs may share. It skips data that is stale or leaves a gap, and may fail. */
export interface ChatCacheStore {
  open(): Promise<CacheContents>;
  /** Rows and cursor in one transaction. */
  apply(batch: EventBatch): Promise<void>;
  /** The cursor was too old, or there was none: these rooms are all there is, as of the cursor. */
  replace(contents: CacheContents): Promise<void>;
  /** Repairs a partial cache with freshly listed rooms, and keeps its messages. */
  complete?(listed: CacheContents): Promise<void>;
  keep(page: HistoryPage): Promise<void>;
  /** Up to `limit` messages below `beforeSeq` without a gap, ascending; empty = not at hand. */
  messages(roomId: number, beforeSeq: number, limit: number): Promise<readonly Message[]>;
  /** Everything is forgotten: the account signed out. */
  wipe(): Promise<void>;
  close(): Promise<void>;
}

export function newCachedRoom(room: Room, revision: number): CachedRoom {
  return { room, revision, ranges: [], bytes: 0, usedAtMs: 0 };
}

/** The room that an event is about; 0 = none. */
export function roomOf(event: Event): number {
  const change = event.event;
  if (change?.$case === "roomChanged") return change.value.id;
  if (change?.$case === "roomReset") return change.value.room?.id ?? 0;
  return change !== undefined && "roomId" in change.value ? change.value.roomId : 0;
}

/** The people after whom a direct room is named: its peer, or the rest of its group. */
export function othersIn({ group, peer }: Room): readonly Account[] {
  return group?.others ?? (peer ? [peer] : []);
}

/** The status, unless it has ended. `nowMs` is Unix time by the servers' clock. */
export function statusOf(account: Account | undefined, nowMs: number): AccountStatus | undefined {
  return account?.status && nowMs < account.status.untilMs ? account.status : undefined;
}

/** Updates a direct room's people. Returns the same row if the account is someone else. */
export function withAccount(row: CachedRoom, account: Account): CachedRoom {
  const { room } = row;
  const at = othersIn(room).findIndex(({ id }) => id === account.id);
  if (at < 0) return row;
  const others = room.group?.others.with(at, account);
  if (others === undefined) return { ...row, room: { ...room, peer: account } };
  // A group's stand-in peer lists the names too, and must lose a deleted account's.
  const peer = room.peer && { ...room.peer, username: others.map((one) => one.username).join() };
  return { ...row, room: { ...room, peer, group: { others } } };
}

/** Takes over the fields that an older page leaves out; see `CacheContents.isPartial`. */
export function completed(row: CachedRoom, { peer, group, former }: Room): CachedRoom {
  return { ...row, room: { ...row.room, peer, group, former } };
}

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

/** Whether an admin has muted the account. `nowMs` is Unix time by the servers' clock. */
export function mayNotWrite(room: WriteBan, nowMs: number): boolean {
  const untilMs = room.writeForbiddenUntilMs;
  return room.writeForbidden && (untilMs === 0 || nowMs < untilMs);
}

type WriteBan = Pick<Room, "writeForbidden" | "writeForbiddenUntilMs">;

/** The account's state in a thread, if it follows it. */
export function followedThread(room: Room, threadRootSeq: number): FollowedThread | undefined {
  return room.threads.find((thread) => thread.threadRootSeq === threadRootSeq);
}

/** Adjusts the unread counts of the room or thread. The next marker brings the servers' counts. */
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

function withThread(room: Room, thread: FollowedThread, following: boolean): Room {
  const others = room.threads.filter((one) => one.threadRootSeq !== thread.threadRootSeq);
  return { ...room, threads: following ? [...others, thread] : others };
}

function withSettings(room: Room, changed: Room): Room {
  const { name, former, topic, visibility, deleted, historyOpen, historyOpenedRevision } = changed;
  // Members share the event, so it lacks this account's history floor.
  const hiddenUpToSeq = historyOpenedRevision > room.historyOpenedRevision ? 0 : room.hiddenUpToSeq;
  const history = { historyOpen, historyOpenedRevision, hiddenUpToSeq };
  return { ...room, name, former, topic, visibility, deleted, ...history };
}

/** The room's row after an event; undefined = the room is not in the account's list. */
export function afterEvent(
  row: CachedRoom | undefined,
  event: Event,
  accountId: number,
): CachedRoom | undefined {
  const change = event.event;
  const { revision } = event;
  if (change?.$case === "roomReset" && change.value.room !== undefined) {
    if (row !== undefined && revision <= row.revision) return row;
    return newCachedRoom(change.value.room, revision);
  }
  if (row === undefined) return undefined;
  const { room } = row;
  if (revision <= row.revision && change?.$case !== "message") return row;
  switch (change?.$case) {
    case "message": {
      const { seq } = change.value;
      const lastSeq = Math.max(room.lastSeq, seq);
      // A message that was deleted since still counts, until its deletion event arrives.
      const isUnread = seq > room.lastSeq && change.value.authorId !== accountId;
      const after = isUnread ? counted(room, change.value, accountId, 1) : room;
      const ranges = withRange(row.ranges, { from: seq, to: seq });
      return { ...row, room: { ...after, lastSeq }, ranges };
    }
    case "readMarker": {
      if (change.value.seq < room.readSeq) return row;
      const { seq: readSeq, unreadCount, mentionCount } = change.value;
      return { ...row, room: { ...room, readSeq, unreadCount, mentionCount } };
    }
    case "roomPreference": {
      const { starred, muted, markedSeq } = change.value;
      return { ...row, room: { ...room, starred, muted, markedSeq } };
    }
    case "roomWriting": {
      const { forbidden: writeForbidden, untilMs: writeForbiddenUntilMs } = change.value;
      return { ...row, room: { ...room, writeForbidden, writeForbiddenUntilMs } };
    }
    case "messageChanged": {
      const { seq, deleted, authorId, threadRootSeq } = change.value;
      const isAfter = threadRootSeq > 0 || seq > room.readSeq;
      const wasUnread = deleted && isAfter && authorId !== accountId;
      return wasUnread ? { ...row, room: counted(room, change.value, accountId, -1) } : row;
    }
    case "threadMarker": {
      const { following, thread } = change.value;
      return thread === undefined ? row : { ...row, room: withThread(room, thread, following) };
    }
    case "roomRemoved":
      return undefined;
    case "roomChanged":
      return { ...row, revision, room: withSettings(room, change.value) };
    case "membershipChanged": {
      const { account, role, memberCount } = change.value;
      const own = account?.id === accountId ? role : room.role;
      return { ...row, revision, room: { ...room, memberCount, role: own } };
    }
    case "roomReset":
    case "accountChanged":
    case "blocked":
    case "saved":
    case undefined:
      return row;
  }
}
