// Where "hits" are found: the messages that are addressed to an account. Nothing is stored for this
// at a send: the indexes of messages, mentions and quotes lead from each place to its newest ones.
import { ActivityKind, LIMITS } from "@parley/protocol";
import { type Query, query } from "../../sql/database.ts";
import { blockedIds } from "../../state/access.ts";
import type { Rows } from "../../state/context.ts";
import type { AccountRow } from "../../state/tables.ts";
import { seenBy } from "../messages/index.ts";

/** Whose activity is read. */
export interface Asker {
  readonly rows: Rows;
  readonly accountId: number;
  readonly blocked: readonly number[];
  /** The seqs that are marked as seen, by room. */
  readonly seen: ReadonlyMap<number, readonly number[]>;
  /** Messages that are no hits because they are listed otherwise, by room. */
  readonly omitted?: ReadonlyMap<number, readonly Hit[]>;
}

export function askerOf(rows: Rows, account: AccountRow): Asker {
  const { id: accountId } = account;
  return { rows, accountId, blocked: blockedIds(account), seen: seenBy(rows, accountId) };
}

/** A room without its threads, or one thread. */
export interface Place {
  readonly roomId: number;
  readonly threadRootSeq: number;
  readonly readSeq: number;
  readonly joinedRevision: number;
  /** Of the room, as is `markedSeq`. */
  readonly muted: 0 | 1;
  readonly markedSeq: number;
  /** No later message is a hit here. This one need not be one. */
  readonly newestSeq: number;
  readonly newestId: number;
}

export interface Hit {
  readonly id: number;
  readonly seq: number;
}

type HitQuery = Query<[id: number, seq: number, isShown: number]>;

export interface Source {
  readonly kind: ActivityKind;
  /** One row for each place that may have hits. The parameter is the account's id. */
  readonly places: Query<Place>;
  readonly hits: HitQuery;
}

function placesOf(columns: string, rest: string): Query<Place> {
  return query(
    `SELECT m.room_id, ${columns}, m.joined_revision, m.muted, m.marked_seq, x.seq, x.id ${rest}`,
    ([roomId, threadRootSeq, readSeq, joinedRevision, muted, markedSeq, newestSeq, newestId]) =>
      ({
        roomId,
        threadRootSeq,
        readSeq,
        joinedRevision,
        muted,
        markedSeq,
        newestSeq,
        newestId,
      }) as Place,
  );
}

/** CROSS JOIN fixes the order of the loops, so that they begin with the account's own rows. */
export function roomsWhere(condition: string, newestSeq: string): Query<Place> {
  return placesOf(
    "0, m.read_seq",
    `FROM members m CROSS JOIN messages x ON x.room_id = m.room_id AND x.seq = (${newestSeq})
     WHERE m.account_id = ?1 AND m.role <> 0 AND ${condition} AND x.id > m.joined_revision`,
  );
}

/** In a thread without replies, the root is the newest message. */
function threadsWhere(condition: string): Query<Place> {
  return placesOf(
    "f.thread_root_seq, f.read_seq",
    `FROM follows f CROSS JOIN members m ON m.room_id = f.room_id AND m.account_id = f.account_id
     CROSS JOIN messages x ON x.room_id = f.room_id AND x.seq = coalesce(
       (SELECT seq FROM messages WHERE room_id = f.room_id AND thread_root_seq > 0
        AND thread_root_seq = f.thread_root_seq ORDER BY seq DESC LIMIT 1), f.thread_root_seq)
     WHERE f.account_id = ?1 AND f.following = 1 AND m.role <> 0
     AND f.changed_revision > m.joined_revision AND ${condition}`,
  );
}

export const newestIn = (table: string, account: string): string =>
  `SELECT max(seq) FROM ${table} WHERE account_id = ${account} AND room_id = m.room_id`;

/** `list` is a JSON array. Most are empty, and then SQLite need not build a table for them. */
export const notIn = (column: string, list: string): string =>
  `(${list} = '[]' OR ${column} NOT IN (SELECT value FROM json_each(${list})))`;

/**
 * A place's messages, newest first, by the index of `from`, alias `n`. Those that are no hits
 * (`isShown` is false) count towards the limit only if they are read, so no unread hit is missed.
 * ?1 = the account, ?2 = the room, ?3 = the thread's root, ?4 = the newest seq, ?5 = the read
 * position, ?6 = the blocked authors, ?7 = the seqs to leave out.
 */
function hitsIn(from: string, condition: string, shownIf = "true"): HitQuery {
  const message = from === "messages" ? "n" : "m";
  const join = from === "messages" ? "" : "CROSS JOIN messages m ON m.id = n.message_id";
  const isShown = `${message}.thread_root_seq = ?3 AND ${message}.deleted = 0
    AND ${message}.author_id <> ?1 AND ${notIn(`${message}.author_id`, "?6")}
    AND ${notIn("n.seq", "?7")} AND ${shownIf}`;
  return query(
    `SELECT ${message}.id, n.seq, ${isShown} FROM ${from} n ${join}
     WHERE ${condition} AND n.room_id = ?2 AND n.seq <= ?4 AND (n.seq <= ?5 OR ${isShown})
     ORDER BY n.seq DESC LIMIT ${LIMITS.activityUnreadMax}`,
  );
}

const IN_THREAD = "n.thread_root_seq > 0 AND n.thread_root_seq = ?3";
/** Account 0 stands for everybody. */
const MENTIONED = [
  { kind: ActivityKind.ACTIVITY_KIND_MENTION, account: "?1" },
  { kind: ActivityKind.ACTIVITY_KIND_ROOM_MENTION, account: "0" },
];
/** A direct conversation that is not muted, in which every message is a hit. */
const IS_HEARD_WHOLE = "m.muted = 0 AND (SELECT visibility FROM rooms WHERE id = m.room_id) = 3";

/** A muted room's threads are not listed, so the mentions in them are items of their own. */
export const THREAD_MENTIONS: readonly Source[] = MENTIONED.map(({ kind, account }) => ({
  kind,
  places: threadsWhere("m.muted = 1"),
  hits: hitsIn("mentions", `n.account_id = ${account} AND ${IN_THREAD}`),
}));

export const ALL_THREADS: Source = {
  kind: ActivityKind.ACTIVITY_KIND_THREAD,
  places: threadsWhere("true"),
  hits: hitsIn("messages", IN_THREAD),
};

const CONVERSATIONS: Source = {
  kind: ActivityKind.ACTIVITY_KIND_DIRECT,
  places: roomsWhere(
    IS_HEARD_WHOLE,
    "SELECT max(last_seq) FROM senders WHERE room_id = m.room_id AND account_id <> ?1",
  ),
  hits: hitsIn("messages", "true"),
};
const HEARD_THREADS: Source = { ...ALL_THREADS, places: threadsWhere("m.muted = 0") };

const IS_NO_MENTION = `NOT EXISTS (
    SELECT 1 FROM mentions WHERE account_id IN (0, ?1) AND room_id = ?2 AND seq = n.seq)
  AND NOT EXISTS (SELECT 1 FROM quotes WHERE account_id = ?1 AND room_id = ?2 AND seq = n.seq)`;

/** For the inbox, where mentions and quotes are items of their own. */
export const WITHOUT_MENTIONS: Readonly<Record<"direct" | "threads", Source>> = {
  direct: { ...CONVERSATIONS, hits: hitsIn("messages", "true", IS_NO_MENTION) },
  threads: { ...HEARD_THREADS, hits: hitsIn("messages", IN_THREAD, IS_NO_MENTION) },
};

/** No message is a hit of two of them. */
export const SOURCES: readonly Source[] = [
  CONVERSATIONS,
  ...MENTIONED.map(({ kind, account }) => ({
    kind,
    places: roomsWhere(`NOT (${IS_HEARD_WHOLE})`, newestIn("mentions", account)),
    hits: hitsIn("mentions", `n.account_id = ${account}`),
  })),
  {
    kind: ActivityKind.ACTIVITY_KIND_REPLY,
    places: roomsWhere("m.muted = 0", newestIn("quotes", "?1")),
    hits: hitsIn("quotes", "n.account_id = ?1"),
  },
  HEARD_THREADS,
  ...THREAD_MENTIONS,
];

/**
 * Others' messages since the account joined, newest first. The rule about joining also keeps a
 * private room's earlier history out.
 */
export function* hitsOf(
  asker: Asker,
  { hits }: Source,
  place: Place,
  skipped: readonly number[] = [],
): Generator<Hit, undefined> {
  const { roomId, threadRootSeq, newestSeq, readSeq, joinedRevision } = place;
  const omitted = asker.omitted?.get(roomId)?.map(({ seq }) => seq) ?? [];
  const leftOut = [asker.blocked, [...skipped, ...omitted]].map((list) => JSON.stringify(list));
  const values = [asker.accountId, roomId, threadRootSeq, newestSeq, readSeq, ...leftOut];
  for (const [id, seq, isShown] of asker.rows.db.iterate(hits, ...values)) {
    if (id < joinedRevision) return;
    if (isShown) yield { id, seq };
  }
}

/** Those after the read position that are not marked as seen. */
export function* unreadHits(asker: Asker, source: Source, place: Place): Generator<Hit, undefined> {
  if (place.newestSeq <= place.readSeq) return;
  for (const hit of hitsOf(asker, source, place, asker.seen.get(place.roomId))) {
    if (hit.seq <= place.readSeq) return;
    yield hit;
  }
}
