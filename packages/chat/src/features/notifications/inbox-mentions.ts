// The messages that are inbox items of their own: mentions, quoting replies and keywords. A message
// may be all three. `kindOf` picks one kind, so that it is listed once.
import { ActivityKind, type Message } from "@parley/protocol";
import { type Query, query, scalar } from "../../sql/database.ts";
import type { ReadContext, Rows } from "../../state/context.ts";
import { messagesWhere } from "../../state/joins.ts";
import type { MemberRow } from "../../state/tables.ts";
import { followRow, isSkipped } from "../messages/index.ts";
import {
  type Candidate,
  type Found,
  itemOf,
  READ,
  UNREAD_MESSAGE,
  UNREAD_NOTICE,
} from "./activity.ts";
import { RECENT_MS } from "./activity-keywords.ts";
import { type Asker, newestIn, notIn, type Place, roomsWhere } from "./activity-sources.ts";
import { idsMarkedUnread, isMarkedRead } from "./inbox-marks.ts";

const { ACTIVITY_KIND_MENTION: MENTION, ACTIVITY_KIND_ROOM_MENTION: ROOM_MENTION } = ActivityKind;
const { ACTIVITY_KIND_REPLY: REPLY, ACTIVITY_KIND_KEYWORD: KEYWORD } = ActivityKind;

/** Only this many unread items of a stream rank at the top, so that a flood hides nothing else. */
const LEADING_MAX = 10;
const NO_BOUND = Number.MAX_SAFE_INTEGER;

type Hit = Pick<Message, "id" | "roomId" | "seq" | "threadRootSeq" | "sentAtMs">;
/**
 * "unfollowed" is a reply in a thread that the reader does not follow, or began to follow after it.
 * That and "marked-unread" ignore the read position, and last until marked as read (`needsMark`).
 */
type ReadState = "read" | "unread" | "unfollowed" | "marked-unread";

interface Reader extends Asker {
  readonly markedUnread: ReadonlySet<number>;
  readonly keywordIds: ReadonlySet<number>;
  /** An "unfollowed" reply that is older counts as read. */
  readonly recentSinceMs: number;
}

/** Messages that rank in order of id. Streams overlap, and each lists only its kinds and states. */
interface Stream {
  readonly kinds: readonly ActivityKind[];
  readonly states: readonly ReadState[];
  readonly newestId: number;
  /** Newest first. */
  hitsBefore(id: number): Iterable<Hit>;
}

/**
 * The queries that find an account's messages through a table. `account` is SQL: the reader, or 0
 * for the rows of `@room`. ?1 = the reader, ?2 = the room, ?3 = the id to stay below, ?4 = the
 * blocked authors.
 */
function sourceIn(table: "mentions" | "quotes", account: "?1" | "0") {
  const root = table === "mentions" ? "n.thread_root_seq" : "m.thread_root_seq";
  const hitsWhere = (condition: string): Query<Hit> =>
    query(
      `SELECT m.id, m.room_id, m.seq, m.thread_root_seq, m.sent_at_ms
       FROM ${table} n CROSS JOIN messages m ON m.id = n.message_id
       WHERE n.account_id = ${account} AND n.room_id = ?2 AND n.message_id < ?3 AND ${condition}
       AND m.deleted = 0 AND m.author_id <> ?1
       AND ${notIn("m.author_id", "?4")} ORDER BY n.seq DESC`,
      ([id, roomId, seq, threadRootSeq, sentAtMs]) =>
        ({ id, roomId, seq, threadRootSeq, sentAtMs }) as Hit,
    );
  return {
    kinds: table === "mentions" ? [MENTION, ROOM_MENTION] : [REPLY],
    rooms: roomsWhere(table === "mentions" ? "true" : "m.muted = 0", newestIn(table, account)),
    all: hitsWhere("true"),
    // ?5 = the read position, ?6 = the thread's root.
    inRoomAfter: hitsWhere(`n.seq > ?5 AND ${root} = 0`),
    inThreadAfter: hitsWhere(`n.seq > ?5 AND ${root} > 0 AND ${root} = ?6`),
    // ?5 = a time. Any older message passes and stops the caller, or SQLite would scan to the end.
    inThreadsSince: hitsWhere(`(${root} > 0 OR m.sent_at_ms < ?5)`),
  };
}

const SOURCES = [sourceIn("mentions", "?1"), sourceIn("mentions", "0"), sourceIn("quotes", "?1")];
const MESSAGE = messagesWhere("m.id = ?");
const AT = "room_id = ? AND seq = ?";
const IS_MENTION = scalar(`SELECT 1 FROM mentions WHERE account_id IN (0, ?) AND ${AT}`);
const IS_QUOTE = scalar(`SELECT 1 FROM quotes WHERE account_id = ? AND ${AT}`);

/** `threads` are the followed ones. `withKeywords`: the messages with a keyword, newest first. */
export function mentionCandidates(
  context: ReadContext,
  asker: Asker,
  threads: readonly Place[],
  withKeywords: readonly Message[],
): Candidate[] {
  const reader: Reader = {
    ...asker,
    markedUnread: idsMarkedUnread(context, asker.accountId),
    keywordIds: new Set(withKeywords.map(({ id }) => id)),
    recentSinceMs: Math.max(0, context.time.dateMs - RECENT_MS),
  };
  const streams = [
    ...tableStreams(reader, threads),
    ...[...Map.groupBy(withKeywords, ({ roomId }) => roomId).values()].flatMap(keywordStreams),
    ...[...reader.markedUnread].map((id) => markedStream(reader, id)),
  ];
  return streams.flatMap((stream) => candidatesOf(reader, stream));
}

function* tableStreams(
  { rows: { db }, accountId, blocked, recentSinceMs }: Reader,
  threads: readonly Place[],
): Generator<Stream> {
  const unreadThreads = Map.groupBy(
    threads.filter(({ newestSeq, readSeq }) => newestSeq > readSeq),
    ({ roomId }) => roomId,
  );
  for (const source of SOURCES) {
    for (const room of db.all(source.rooms, accountId)) {
      const { roomId, newestId, newestSeq, readSeq, joinedRevision } = room;
      const stream = (
        state: ReadState,
        hits: Query<Hit>,
        values: number[],
        sinceMs = 0,
      ): Stream => ({
        kinds: source.kinds,
        states: [state],
        newestId,
        *hitsBefore(id) {
          const common = [accountId, roomId, id, JSON.stringify(blocked)];
          for (const hit of db.iterate(hits, ...common, ...values)) {
            if (hit.id < joinedRevision || hit.sentAtMs < sinceMs) return;
            yield hit;
          }
        },
      });
      yield stream("read", source.all, []);
      if (newestSeq > readSeq) yield stream("unread", source.inRoomAfter, [readSeq]);
      for (const thread of unreadThreads.get(roomId) ?? []) {
        if (newestSeq <= thread.readSeq) continue;
        yield stream("unread", source.inThreadAfter, [thread.readSeq, thread.threadRootSeq]);
      }
      yield stream("unfollowed", source.inThreadsSince, [recentSinceMs], recentSinceMs);
    }
  }
}

function keywordStreams(messages: readonly Message[]): Stream[] {
  const parts: ReadState[][] = [["read"], ["unread", "unfollowed"]];
  return parts.map((states) => ({
    kinds: [KEYWORD],
    states,
    newestId: messages[0]?.id ?? 0,
    hitsBefore: (beforeId) => messages.filter(({ id }) => id < beforeId),
  }));
}

function markedStream({ rows }: Reader, id: number): Stream {
  return {
    kinds: [MENTION, ROOM_MENTION, REPLY, KEYWORD],
    states: ["marked-unread"],
    newestId: id,
    hitsBefore: (beforeId) => (id < beforeId ? rows.db.all(MESSAGE, id).map(({ row }) => row) : []),
  };
}

function candidatesOf(reader: Reader, stream: Stream): Candidate[] {
  const { newestId, states } = stream;
  if (states.includes("read"))
    return [{ rankMax: READ + newestId, find: (before) => findIn(reader, stream, READ, before) }];
  let known: Found[] | undefined;
  const leading = (): Found[] => {
    known ??= [...findIn(reader, stream, UNREAD_MESSAGE, NO_BOUND).take(LEADING_MAX)];
    return known;
  };
  const further = (before: number): Iterable<Found> => {
    const last = leading()[LEADING_MAX - 1];
    if (last === undefined) return [];
    const lastId = last.rank - UNREAD_MESSAGE;
    const bound = Math.min(before, UNREAD_NOTICE + lastId);
    return findIn(reader, stream, UNREAD_NOTICE, bound);
  };
  return [
    { rankMax: UNREAD_MESSAGE + newestId, find: leading },
    { rankMax: UNREAD_NOTICE + newestId, find: further },
  ];
}

/** The stream's items with ranks below `before`. Each gets the rank `baseRank` plus its id. */
function* findIn(
  reader: Reader,
  stream: Stream,
  baseRank: number,
  before: number,
): Generator<Found> {
  if (before <= baseRank) return;
  for (const hit of stream.hitsBefore(before - baseRank)) {
    const state = readStateOf(reader, hit);
    const kind = stream.states.includes(state) ? kindOf(reader, hit) : undefined;
    if (kind === undefined || !stream.kinds.includes(kind)) continue;
    const needsMark = state === "unfollowed" || state === "marked-unread" || undefined;
    const unread = state === "read" ? [] : [hit];
    const item = (isBrief?: boolean) => ({
      kind,
      needsMark,
      ...itemOf(reader, hit, [hit], unread, isBrief),
    });
    yield { rank: baseRank + hit.id, item };
  }
}

function readStateOf(reader: Reader, hit: Hit): ReadState {
  const { rows, accountId } = reader;
  const { id, roomId, seq, threadRootSeq, sentAtMs } = hit;
  if (reader.markedUnread.has(id)) return "marked-unread";
  const member = rows.memberRow(roomId, accountId);
  if (member === undefined || reader.seen.get(roomId)?.includes(seq)) return "read";
  if (threadRootSeq === 0) return seq > member.readSeq ? "unread" : "read";
  const state = replyStateOf(rows, member, hit);
  if (state !== "unfollowed") return state;
  const isRead = sentAtMs < reader.recentSinceMs || isMarkedRead(rows, accountId, id);
  return isRead ? "read" : "unfollowed";
}

/** By the thread's read position alone. A reply from before the follow stays "unfollowed". */
function replyStateOf(rows: Rows, member: MemberRow, { seq, threadRootSeq }: Hit): ReadState {
  const follow = followRow(rows, member, threadRootSeq);
  if (follow === undefined || isSkipped(follow.skipped, seq)) return "unfollowed";
  if (seq <= follow.readSeq) return "read";
  return follow.following ? "unread" : "unfollowed";
}

/** The first reason for which the message is an item, if there is any. */
function kindOf(reader: Reader, hit: Hit): ActivityKind | undefined {
  const { id, roomId, seq, threadRootSeq } = hit;
  const { rows, accountId } = reader;
  const member = rows.memberRow(roomId, accountId);
  const message = rows.db.get(MESSAGE, id)?.message;
  if (!member?.role || id < member.joinedRevision || message === undefined) return undefined;
  if (message.deleted || reader.blocked.includes(message.authorId)) return undefined;
  if (rows.db.get(IS_MENTION, accountId, roomId, seq) !== undefined) {
    if (message.mentions.includes(accountId)) return MENTION;
    if (threadRootSeq === 0) return ROOM_MENTION;
    // In a thread, `@room` is for its followers.
    if (replyStateOf(rows, member, hit) !== "unfollowed") return ROOM_MENTION;
  }
  if (member.muted) return undefined;
  if (rows.db.get(IS_QUOTE, accountId, roomId, seq) !== undefined) return REPLY;
  return reader.keywordIds.has(id) ? KEYWORD : undefined;
}
