// Catching up (P5): derives from the rows the events that lead from a cursor to the present state.
// A newer message appears once as new, with its current content. An older one appears if it
// changed. A deletion is always told at its own revision, even if the message came as a tombstone.
// That keeps clients' unread sums right, although pages are read at different revisions.
//
// In each room the account sees what came after `base`: the cursor or its join, whichever is later.
// Joining gives a RoomReset. Of a room that it has left, only the removal remains.

import { encode, MentionList, Message } from "@parley/protocol";
import { savedIds } from "../features/saved.ts";
import { unreadInRoom, unreadInThread } from "../features/unread.ts";
import type { ChatAnswer, QueryOf } from "../queries.ts";
import { type Query, scalar } from "../sql/database.ts";
import { historyFloor, type Membership, othersIn } from "../state/access.ts";
import type { ReadContext, Rows } from "../state/context.ts";
import { followsWhere, messagesWhere } from "../state/joins.ts";
import { messageChangedEvent, messageEvent } from "../state/messages.ts";
import {
  ACCOUNTS,
  MEMBERS,
  type MemberRow,
  type MessageRow,
  ROOMS,
  type RoomRow,
} from "../state/tables.ts";
import {
  accountChangedEvent,
  blockedEvent,
  membershipChangedEvent,
  readMarkerEvent,
  roomChangedEvent,
  roomPreferenceEvent,
  roomRemovedEvent,
  roomResetEvent,
  roomWritingEvent,
  savedEvent,
  threadMarkerEvent,
} from "../state/views.ts";
import { merge, type Pending, type Source } from "./merge.ts";

/** Within a revision: first the room, then who is in it, then what is said in it. */
const RANK = {
  account: 0,
  blocked: 0,
  saved: 0,
  reset: 1,
  room: 2,
  member: 3,
  removed: 4,
  message: 5,
  changed: 6,
  read: 7,
  thread: 8,
  preference: 9,
  writing: 10,
};
/** Rows that a source reads at once: few at first, because most pages take few of each room. */
const CHUNK_MIN = 4;
const CHUNK_MAX = 128;
const LAST_ID = Number.MAX_SAFE_INTEGER;

const CHANGED_MEMBERSHIPS = MEMBERS.join(
  ROOMS,
  `ON r.id = m.room_id WHERE m.account_id = ?1
     AND (m.changed_revision > ?2 OR m.read_revision > ?2 OR m.preference_revision > ?2
       OR m.write_forbidden_revision > ?2 OR (m.role <> 0 AND r.activity_revision > ?2))
   ORDER BY m.room_id`,
);
const ID_AT = scalar("SELECT id FROM messages WHERE room_id = ? AND seq = ?");
const NEW_MESSAGES = messagesWhere("m.room_id = ? AND m.seq > ? ORDER BY m.seq LIMIT ?");
const CHANGED_MESSAGES = messagesWhere(
  `m.room_id = ? AND m.changed_revision > 0 AND (m.changed_revision, m.id) > (?, ?)
   AND (m.id <= ? OR m.deleted = 1) AND m.seq > ? ORDER BY m.changed_revision, m.id LIMIT ?`,
);
const CHANGED_MEMBERS = MEMBERS.join(
  ACCOUNTS,
  `ON a.id = m.account_id WHERE m.room_id = ? AND (m.changed_revision, m.account_id) > (?, ?)
   ORDER BY m.changed_revision, m.account_id LIMIT ?`,
);
const CHANGED_ACCOUNTS = ACCOUNTS.where(
  "changed_revision > 0 AND (changed_revision, id) > (?, ?) ORDER BY changed_revision, id LIMIT ?",
);
const CHANGED_FOLLOWS = followsWhere(
  `(f.changed_revision, f.room_id, f.thread_root_seq) > (?, ?, ?)
   ORDER BY f.changed_revision, f.room_id, f.thread_root_seq LIMIT ?`,
);

/** Whole revisions, at least one, up to the first that reaches `bytesMax`. */
export function catchUpPage(context: ReadContext, query: QueryOf<"catch-up">): ChatAnswer {
  const { accountId, afterRevision, bytesMax } = query;
  const { revision } = context;
  const events: { revision: number; event: Uint8Array }[] = [];
  let bytes = 0;
  let last = afterRevision;
  for (const next of merge([...sources(context, accountId, afterRevision)])) {
    if (bytes >= bytesMax && next.revision !== last)
      return { kind: "page", revision, events, upToRevision: last };
    last = next.revision;
    const event = next.encode(last);
    events.push({ revision: last, event });
    bytes += event.length;
  }
  return { kind: "page", revision, events, upToRevision: Math.max(revision, afterRevision) };
}

export function catchUpCount(context: ReadContext, query: QueryOf<"catch-up-count">): ChatAnswer {
  const events = merge([...sources(context, query.accountId, query.afterRevision)]);
  let count = 0;
  while (count < query.countMax && !events.next().done) count += 1;
  return { kind: "count", revision: context.revision, count };
}

function* sources(rows: Rows, accountId: number, after: number): Generator<Source> {
  yield accountChanges(rows, after);
  yield followChanges(rows, accountId, after);
  const { blocked, blockedRevision, savedRevision } = rows.account(accountId) ?? ACCOUNTS.blank;
  yield* since(
    after,
    pending(blockedRevision, "blocked", (at) => blockedEvent(at, blocked)),
    pending(savedRevision, "saved", (at) => savedEvent(at, savedIds(rows, accountId))),
  );
  for (const [member, room] of rows.db.all(CHANGED_MEMBERSHIPS, accountId, after)) {
    if (member.role !== 0) yield* roomSources(rows, { room, member }, after);
    else if (member.joinedRevision !== 0) {
      const removed = (at: number) =>
        roomRemovedEvent(at, room.id, member.removalReason, member.removedBy);
      yield* since(after, pending(member.changedRevision, "removed", removed));
    }
  }
}

function* roomSources(rows: Rows, membership: Membership, after: number): Generator<Source> {
  const { room, member } = membership;
  const base = Math.max(after, member.joinedRevision);
  yield* since(after, reset(rows, membership));
  yield* since(
    base,
    pending(room.infoRevision, "room", (at) => roomChangedEvent(at, room, member)),
    readMarker(rows, membership, member.readRevision),
    pending(member.preferenceRevision, "preference", (at) =>
      roomPreferenceEvent(at, room.id, member),
    ),
    pending(member.writeForbiddenRevision, "writing", (at) => roomWritingEvent(at, member)),
  );
  if (room.activityRevision <= base) return;
  yield newMessages(rows, membership, base);
  yield messageChanges(rows, membership, base);
  yield memberChanges(rows, room, base);
}

/** The room as of joining. The messages and the read marker that follow count from there. */
function reset(rows: Rows, { room, member }: Membership): Pending {
  return pending(member.joinedRevision, "reset", (at) => {
    const lastSeq = lastSeqAt(rows, room, at);
    const viewer = { ...member, readSeq: Math.min(member.readSeq, lastSeq) };
    const counts = unreadInRoom(rows, member, lastSeq, at);
    return roomResetEvent(
      at,
      { ...room, lastSeq },
      viewer,
      othersIn(rows, room, member.accountId),
      counts,
    );
  });
}

/** What was unread at a revision. The events that follow lead to what is unread now. */
function readMarker(rows: Rows, { room, member }: Membership, revision: number): Pending {
  return pending(revision, "read", (at) => {
    const lastSeq = lastSeqAt(rows, room, at);
    const counts = unreadInRoom(rows, member, lastSeq, at);
    return readMarkerEvent(at, room.id, Math.min(member.readSeq, lastSeq), counts);
  });
}

function* newMessages(rows: Rows, membership: Membership, base: number): Source {
  const { room, member } = membership;
  let seq = lastSeqAt(rows, room, base);
  for (const { row, message } of chunked(rows, NEW_MESSAGES, () => [room.id, seq])) {
    seq = row.seq;
    yield pending(row.id, "message", (at) => messageEvent(at, encode(Message, message)));
    if (isSilentFor(member, row)) yield readMarker(rows, membership, row.id);
  }
}

/** Older messages that changed after `base`, and all that were deleted after it. */
function* messageChanges(rows: Rows, membership: Membership, base: number): Source {
  const { room, member } = membership;
  let after = [base, LAST_ID];
  let correctedAt = 0;
  const values = () => [room.id, ...after, base, historyFloor(room, member)];
  for (const { row, message } of chunked(rows, CHANGED_MESSAGES, values)) {
    const { revision } = message;
    after = [revision, row.id];
    yield pending(revision, "changed", (at) => messageChangedEvent(at, encode(Message, message)));
    if (row.deleted && isSilentFor(member, row)) correctedAt = revision;
    // Repeated after each deletion of this revision, since clients subtract those from the marker.
    if (revision === correctedAt) yield readMarker(rows, membership, revision);
  }
}

function* memberChanges(rows: Rows, room: RoomRow, base: number): Source {
  let after = [base, LAST_ID];
  for (const [member, account] of chunked(rows, CHANGED_MEMBERS, () => [room.id, ...after])) {
    after = [member.changedRevision, account.id];
    yield pending(member.changedRevision, "member", (at) =>
      membershipChangedEvent(at, room, account, member.role),
    );
  }
}

function* followChanges(rows: Rows, accountId: number, base: number): Source {
  let after = [base, LAST_ID, 0];
  for (const [follow, room] of chunked(rows, CHANGED_FOLLOWS, () => [accountId, ...after])) {
    after = [follow.changedRevision, room.id, follow.threadRootSeq];
    yield pending(follow.changedRevision, "thread", (at) =>
      threadMarkerEvent(at, follow, unreadInThread(rows, follow, lastSeqAt(rows, room, at), at)),
    );
  }
}

function* accountChanges(rows: Rows, base: number): Source {
  let after = [base, LAST_ID];
  for (const account of chunked(rows, CHANGED_ACCOUNTS, () => after)) {
    after = [account.changedRevision, account.id];
    yield pending(account.changedRevision, "account", (at) => accountChangedEvent(at, account));
  }
}

/** The room's newest message at `revision`. Gallops back from the end: most catch-ups are short. */
function lastSeqAt({ db }: Rows, room: RoomRow, revision: number): number {
  const isOld = (seq: number): boolean => db.number(ID_AT, room.id, seq) <= revision;
  let high = room.lastSeq + 1;
  let step = 1;
  let low = high - step;
  while (low > 0 && !isOld(low)) {
    high = low;
    step *= 2;
    low = high - step;
  }
  if (low <= 0) low = 0;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (isOld(middle)) low = middle;
    else high = middle;
  }
  return low;
}

/** Such a mention needs a marker to correct the count. In threads the follow row does that. */
function isSilentFor(member: MemberRow, { mentions, threadRootSeq }: MessageRow): boolean {
  if (mentions === null || threadRootSeq > 0) return false;
  return MentionList.decode(mentions).silentIds.includes(member.accountId);
}

function pending(revision: number, kind: keyof typeof RANK, encode: Pending["encode"]): Pending {
  return { revision, rank: RANK[kind], encode };
}

/** One source for each event after `revision`. */
function since(revision: number, ...events: Pending[]): Source[] {
  return events.filter((event) => event.revision > revision).map((event) => [event].values());
}

/** Reads chunks of doubling size. `values` gives the current position; the limit is appended. */
function* chunked<Row>({ db }: Rows, query: Query<Row>, values: () => number[]): Generator<Row> {
  for (let limit = CHUNK_MIN; ; limit = Math.min(limit * 2, CHUNK_MAX)) {
    const chunk = db.all(query, ...values(), limit);
    yield* chunk;
    if (chunk.length < limit) return;
  }
}
