// Read positions and unread counts. Unread means: after the position, by others, and not deleted.
// Counting scans nothing. Numbers have no gaps (P3), each author's messages are numbered and
// linked, and tally.ts counts deletions and mentions. Replies are counted per thread, since the
// room does not show them.
import { LIMITS, type RoomUnread } from "@parley/protocol";
import { checkRoomId, checkSeq } from "../checks.ts";
import { internalRead, read, write } from "../operation.ts";
import { query, scalar } from "../sql/database.ts";
import { membershipOf } from "../state/access.ts";
import type { Rows } from "../state/context.ts";
import { type FollowRow, type MemberRow, SENDERS, type SenderRow } from "../state/tables.ts";
import { NOTHING_UNREAD, readMarkerEvent } from "../state/views.ts";
import { noteRead } from "./push.ts";
import { tallyOf } from "./tally.ts";
import { followedThreads, markThreadRead } from "./threads.ts";

const NOW = Number.MAX_SAFE_INTEGER;

type Link = [seq: number, ownSoFar: number, previousSeq: number];
const LINK = "SELECT seq, author_seq - author_replies_so_far, author_prev_seq FROM messages";
const LINK_AT = query<Link>(`${LINK} WHERE room_id = ? AND seq = ?`);
const INDEXED_LINK_AFTER = query<Link>(
  `${LINK} WHERE room_id = ? AND author_id = ? AND seq > ? AND author_seq % 32 = 0
   ORDER BY seq LIMIT 1`,
);
const REPLIES_SO_FAR = scalar("SELECT replies_so_far FROM messages WHERE room_id = ? AND seq = ?");
const REPLY = "FROM messages WHERE room_id = ? AND thread_root_seq > 0 AND thread_root_seq = ?";
const UP_TO = "AND seq <= ? ORDER BY seq DESC LIMIT 1";
const THREAD_SEQ = scalar(`SELECT thread_seq ${REPLY} ${UP_TO}`);
const AUTHOR_THREAD_SEQ = scalar(`SELECT author_thread_seq ${REPLY} AND author_id = ? ${UP_TO}`);

const POSITIONS = query<[number, number, number]>(
  `SELECT r.id, r.last_seq, m.read_seq FROM members m JOIN rooms r ON r.id = m.room_id
   WHERE m.account_id = ? AND m.role <> 0 ORDER BY m.room_id`,
);

type Position = Pick<MemberRow, "roomId" | "accountId" | "readSeq">;

export interface Counts {
  readonly unreadCount: number;
  readonly mentionCount: number;
}

export const markRead = write("markRead", {
  since: ({ threadRootSeq }) => (threadRootSeq > 0 ? 7 : 1),
  check(command) {
    checkRoomId(command);
    checkSeq(command.seq, 0);
    checkSeq(command.threadRootSeq, 0);
  },
  // The position only grows.
  retryKey: "idempotent",
  apply(context, account, command) {
    const { state, revision } = context;
    const membership = membershipOf(context, command.roomId, account);
    const { room, member } = membership;
    noteRead(context, account.id);
    if (command.threadRootSeq > 0) return { readSeq: markThreadRead(context, membership, command) };
    const seq = Math.min(command.seq, room.lastSeq);
    if (seq > member.readSeq) {
      state.saveMember(member, { readSeq: seq, readRevision: revision });
      const counts = unreadInRoom(state, member, room.lastSeq);
      context.toMember(member, readMarkerEvent(revision, room.id, seq, counts));
      if (!account.readsHidden && room.memberCount <= LIMITS.receiptMembersMax) {
        context.changes.push({ kind: "read", roomId: room.id, accountId: account.id, seq });
      }
    }
    return { readSeq: member.readSeq };
  },
});

export const unread = read("unread", { answer: (context, { id }) => unreadOf(context, id) });

/** For the reply to a sign-in, whose caller has no token yet. */
export const unreadAtSignIn = internalRead(
  "unreadAtSignIn",
  (context, { accountId }: { accountId: number }) => unreadOf(context, accountId),
);

/** Every room of the account, with its followed threads counted in. */
function unreadOf(rows: Rows, accountId: number): Counts & { rooms: RoomUnread[] } {
  const threads = followedThreads(rows, accountId);
  const rooms = rows.db.all(POSITIONS, accountId).map(([roomId, lastSeq, readSeq]) => {
    const counts = unreadInRoom(rows, { roomId, accountId, readSeq }, lastSeq);
    return { roomId, readSeq, lastSeq, ...(threads.get(roomId) ?? []).reduce(addCounts, counts) };
  });
  return { rooms, ...rooms.reduce(addCounts, NOTHING_UNREAD) };
}

function addCounts(x: Counts, y: Counts): Counts {
  return {
    unreadCount: x.unreadCount + y.unreadCount,
    mentionCount: x.mentionCount + y.mentionCount,
  };
}

/** Without replies, as of `revision`, when `lastSeq` was the room's newest message. */
export function unreadInRoom(
  rows: Rows,
  { roomId, accountId, readSeq }: Position,
  lastSeq: number,
  revision = NOW,
): Counts {
  if (readSeq >= lastSeq) return NOTHING_UNREAD;
  const { db } = rows;
  const sender = rows.sender(roomId, accountId) ?? SENDERS.blank;
  const own = ownAfter(rows, sender, readSeq) - ownAfter(rows, sender, lastSeq);
  let replies = db.number(REPLIES_SO_FAR, roomId, lastSeq);
  if (replies > 0) replies -= db.number(REPLIES_SO_FAR, roomId, readSeq);
  const range = { afterSeq: readSeq, upToSeq: lastSeq, revision };
  const { deleted, mentions } = tallyOf(rows, { roomId, accountId, threadRootSeq: 0 }, range);
  return { unreadCount: lastSeq - readSeq - replies - own - deleted, mentionCount: mentions };
}

export function unreadInThread(
  rows: Rows,
  follow: FollowRow,
  lastSeq: number,
  revision = NOW,
): Counts {
  const { accountId, readSeq } = follow;
  const unseen = (authorId?: number) =>
    repliesUpTo(rows, follow, lastSeq, authorId) - repliesUpTo(rows, follow, readSeq, authorId);
  const replies = readSeq < lastSeq ? unseen() : 0;
  if (replies === 0) return NOTHING_UNREAD;
  const range = { afterSeq: readSeq, upToSeq: lastSeq, revision };
  const { deleted, mentions } = tallyOf(rows, follow, range);
  return { unreadCount: replies - unseen(accountId) - deleted, mentionCount: mentions };
}

/** How many replies the thread has up to `seq`, deleted or not: all, or one author's. */
export function repliesUpTo(
  { db }: Rows,
  { roomId, threadRootSeq }: Pick<FollowRow, "roomId" | "threadRootSeq">,
  seq: number,
  authorId?: number,
): number {
  if (authorId === undefined) return db.number(THREAD_SEQ, roomId, threadRootSeq, seq);
  return db.number(AUTHOR_THREAD_SEQ, roomId, threadRootSeq, authorId, seq);
}

/** The sender's messages after `seq`, without replies. Looks at 33 rows at most. */
function ownAfter({ db }: Rows, sender: SenderRow, seq: number): number {
  const { roomId, accountId, lastSeq } = sender;
  if (seq >= lastSeq) return 0;
  const total = sender.sentCount - sender.replyCount;
  if (seq === 0) return total;
  let link = db.get(INDEXED_LINK_AFTER, roomId, accountId, seq) ?? db.get(LINK_AT, roomId, lastSeq);
  while (link !== undefined && link[0] > seq) link = db.get(LINK_AT, roomId, link[2]);
  return total - (link?.[1] ?? 0);
}
