// Full-text search, newest first. It is exact: what the index lacks is scanned, and each candidate
// is matched against the current message. A page ends early after too much work, with a token.
import { LIMITS, ParleyError, type SearchHit, type TextRange } from "@parley/protocol";
import { read } from "../operation.ts";
import { followedTo, LAG_REVISIONS_MAX, PLAIN_BYTES_MAX, tagsOf } from "../search/index-table.ts";
import { expressionOf, findPhrases } from "../search/phrases.ts";
import { parseSearch, type SearchQuery } from "../search/query.ts";
import {
  blockedIds,
  directKey,
  historyFloor,
  isDirect,
  peopleOf,
  readableRoom,
} from "../state/access.ts";
import type { ReadContext } from "../state/context.ts";
import { query, scalar } from "../state/database.ts";
import { pageSize, pageToken, positionOf } from "../state/paging.ts";
import { messagesWhere, OWN_ROOMS } from "../state/queries.ts";
import { type AccountRow, type MessageRow, ROOMS } from "../state/tables.ts";
import { foldName } from "../text.ts";

/** Candidates looked at for one page, and characters of their texts. */
const LOOKED_AT_MAX = 5_000;
const CHARACTERS_MAX = 1024 * 1024;
/** With more rooms than this, the index is not asked for them; each candidate's room is checked. */
const ROOMS_ASKED_MAX = 64;
/** With this many rooms, the first candidates are taken from the index without naming them. */
const MANY_ROOMS = 8;
const ANY_ROOM_CANDIDATES = 256;
/** Unindexed revisions sifted for a page. That is all of them, except during a rebuild. */
const SIFTED_MAX = 2 * LAG_REVISIONS_MAX;
/**
 * FTS5 reads all matches of a prefix before it returns the newest. If there are many, a full page
 * is among the newest messages, so those are scanned first.
 */
const NEWEST_REVISIONS = 8_192;
const NEWEST_CANDIDATES = 128;

const PUBLIC_ROOM = ROOMS.where("visibility = 1 AND deleted = 0 AND name_key = ?");
const FIRST_FROM = query<[number, number]>(
  "SELECT id, sent_at_ms FROM messages WHERE id >= ? ORDER BY id LIMIT 1",
);
// Numbers are bound as reals, and FTS5 skips ahead only to a bound that is an integer.
const IN_INDEX = scalar(
  `SELECT rowid FROM search_words WHERE search_words MATCH ?
   AND rowid >= CAST(? AS INTEGER) AND rowid < CAST(? AS INTEGER) ORDER BY rowid DESC`,
);
const RANGE = "WHERE id >= ? AND id < ? ORDER BY id DESC";
const BETWEEN = scalar(`SELECT id FROM messages ${RANGE}`);
// The pluses keep SQLite from the indexes by room and author, which have all messages.
const SIFT = scalar(
  `SELECT id FROM messages WHERE id >= ? AND id < ?
   AND +room_id IN (SELECT value FROM json_each(?))
   AND (? OR +author_id IN (SELECT value FROM json_each(?))) AND (? OR mentions IS NOT NULL)
   AND (octet_length(body) > ${PLAIN_BYTES_MAX} OR octet_length(body) > length(body)
     OR body LIKE ? AND body LIKE ? AND body LIKE ?)
   ORDER BY id DESC`,
);
const CHANGED = scalar(`SELECT id FROM search_changed ${RANGE}`);
const LOOK = query<number[]>(
  `SELECT room_id, seq, sent_at_ms, reactions IS NOT NULL, pinned_revision, attachments IS NOT NULL
   FROM messages WHERE id = ? AND deleted = 0`,
);
const MESSAGE = messagesWhere("m.id = ?");

/** A query whose names have been looked up. */
interface Search {
  readonly query: SearchQuery;
  /** The rooms to search, each with its history floor. */
  readonly rooms: ReadonlyMap<number, number>;
  /** Empty = anybody. */
  readonly authorIds: readonly number[];
  /** A message has one of each list, in the words of tagsOf. */
  readonly tags: readonly (readonly string[])[];
  /** Blocked authors, whose mentions don't count. */
  readonly notBy: readonly number[];
  /** Ids of the messages in question: from the first up to, not including, the second. */
  readonly fromId: number;
  readonly beforeId: number;
}

export const search = read("search", {
  answer(context, account, request) {
    const size = pageSize(request.pageSize, LIMITS.searchPageDefault, LIMITS.searchPageMax);
    const query = parseSearch(request.query);
    const list = ["search", account.id, request.query];
    const beforeId = Number(positionOf(list, request.pageToken) || context.revision + 1);
    const { hits, nextBeforeId } = findPage(
      context,
      lookUp(context, query, account, beforeId),
      size,
    );
    return { hits, nextPageToken: nextBeforeId === 0 ? "" : pageToken(list, nextBeforeId) };
  },
});

function lookUp(
  context: ReadContext,
  query: SearchQuery,
  account: AccountRow,
  beforeId: number,
): Search {
  const authorIds = query.from.map((name) => idOfName(context, name));
  const rooms = roomsToSearch(context, query, account);
  const tags: string[][] = [];
  if (authorIds.length > 0) tags.push(authorIds.map((id) => `a${id}`));
  if (rooms.size <= ROOMS_ASKED_MAX) tags.push([...rooms.keys()].map((id) => `r${id}`));
  if (query.has.has("link")) tags.push(["link"]);
  const isOfMentions = query.has.has("mention");
  if (isOfMentions) tags.push([`m${account.id}`, "m0"]);
  const notBy = isOfMentions ? blockedIds(account) : [];
  const fromId = query.sinceMs === 0 ? 1 : firstSince(context, query.sinceMs);
  const endId =
    query.beforeMs === Number.MAX_SAFE_INTEGER
      ? beforeId
      : Math.min(beforeId, firstSince(context, query.beforeMs));
  return { query, rooms, authorIds, tags, notBy, fromId, beforeId: endId };
}

function idOfName(context: ReadContext, name: string): number {
  const account = context.accountByName(name);
  if (account !== undefined) return account.id;
  throw new ParleyError("ACCOUNT_NOT_FOUND", `There is no account ${name.slice(0, 64)}.`, {
    subject: "search",
    named: name.slice(0, 64),
  });
}

/** The account's rooms, or the own and public rooms that the query names. */
function roomsToSearch(
  context: ReadContext,
  query: SearchQuery,
  account: AccountRow,
): ReadonlyMap<number, number> {
  const own = context.db
    .all(OWN_ROOMS, account.id, 0)
    .map(([member, room]) => ({ room, hidden: historyFloor(room, member) }));
  if (query.in.length === 0) return new Map(own.map(({ room, hidden }) => [room.id, hidden]));
  const rooms = new Map<number, number>();
  for (const name of query.in) {
    const before = rooms.size;
    if (name.startsWith("@")) {
      const ids = name
        .slice(1)
        .split(",")
        .map((one) => idOfName(context, one));
      const key = directKey(peopleOf([account.id, ...ids]));
      for (const { room, hidden } of own) if (directKey(room) === key) rooms.set(room.id, hidden);
    } else {
      const keys = [name, name.replace(/^#/, "")].map(foldName);
      for (const { room, hidden } of own) {
        if (!isDirect(room) && keys.includes(room.nameKey)) rooms.set(room.id, hidden);
      }
      if (rooms.size > before) continue;
      // A public room's messages may be read before joining, as its history.
      for (const { id } of keys.flatMap((key) => context.db.get(PUBLIC_ROOM, key) ?? [])) {
        rooms.set(id, readableRoom(context, id, account).floor);
      }
    }
    if (rooms.size > before) continue;
    throw new ParleyError("ROOM_NOT_FOUND", `You're not in a room named ${name.slice(0, 128)}.`, {
      subject: "search",
      named: name.slice(0, 128),
    });
  }
  return rooms;
}

/** The first message id at or after a time. Dates ascend on each side of a clock's last reset. */
function firstSince(context: ReadContext, ms: number): number {
  const { appliedIndex: revision, dateBackRevision: setBackAt } = context.meta;
  const since = firstAmong(context, setBackAt, revision + 1, ms);
  return since > setBackAt ? since : firstAmong(context, 1, setBackAt, ms);
}

function firstAmong(context: ReadContext, fromId: number, beforeId: number, ms: number): number {
  let [low, high] = [fromId, beforeId];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const found = context.db.get(FIRST_FROM, middle);
    if (found === undefined || found[1] >= ms) high = middle;
    else low = found[0] + 1;
  }
  return low;
}

/** `nextBeforeId`: the next page is of messages before it; 0 = there is none. */
function findPage(
  context: ReadContext,
  search: Search,
  size: number,
): { hits: SearchHit[]; nextBeforeId: number } {
  const hits: SearchHit[] = [];
  let lookedAt = 0;
  let characters = 0;
  let lastId = search.beforeId;
  if (search.rooms.size === 0) return { hits, nextBeforeId: 0 };
  for (const id of candidates(context, search)) {
    if (lookedAt >= LOOKED_AT_MAX || characters >= CHARACTERS_MAX)
      return { hits, nextBeforeId: lastId };
    lookedAt += 1;
    lastId = id;
    const found = isEligible(context, id, search) && context.db.get(MESSAGE, id);
    if (!found) continue;
    characters += found.row.body.length;
    const ranges = matched(found.row, search);
    if (ranges === undefined) continue;
    // One more than asked for says that there is another page.
    if (hits.length === size) return { hits, nextBeforeId: hits.at(-1)?.message?.id ?? 0 };
    hits.push({ message: found.message, ranges });
  }
  return { hits, nextBeforeId: 0 };
}

/** A superset of the matches, as distinct ids in descending order. */
function* candidates(context: ReadContext, search: Search): Generator<number> {
  const { query, tags, fromId, beforeId } = search;
  if (query.phrases.length + tags.length === 0) {
    yield* context.db.iterate(BETWEEN, fromId, beforeId);
    return;
  }
  const { searchIndexed, searchFollowed, appliedIndex } = context.meta;
  const indexed = searchFollowed === followedTo(appliedIndex) ? searchIndexed : 0;
  yield* sifted(context, search, Math.max(fromId, indexed + 1), beforeId);
  let last = Math.min(beforeId, indexed + 1);
  if (last > NEWEST_REVISIONS && query.phrases.some(({ isBegun }) => isBegun)) {
    const newest = sifted(context, search, Math.max(fromId, last - NEWEST_REVISIONS), last);
    let left = NEWEST_CANDIDATES;
    for (last of newest) {
      yield last;
      if (--left === 0) break;
    }
  }
  yield* mergeDescending(
    indexedBefore(context, search, last),
    context.db.iterate(CHANGED, fromId, last),
  );
}

/** Candidates from the index. Each room that it is asked for costs as much as a common word. */
function* indexedBefore(context: ReadContext, search: Search, beforeId: number): Generator<number> {
  const { query, tags, rooms, fromId } = search;
  const anyRoom = matchOf(
    query,
    tags.filter(([tag]) => !tag?.startsWith("r")),
  );
  let lastId = beforeId;
  if (rooms.size >= MANY_ROOMS && rooms.size <= ROOMS_ASKED_MAX && anyRoom !== "") {
    let left = ANY_ROOM_CANDIDATES;
    for (lastId of context.db.iterate(IN_INDEX, anyRoom, fromId, beforeId)) {
      // Where a page ends must tell nothing of other rooms.
      if (rooms.has(context.db.get(LOOK, lastId)?.[0] as number)) yield lastId;
      if (--left === 0) break;
    }
    if (left > 0) return;
  }
  yield* context.db.iterate(IN_INDEX, matchOf(query, tags), fromId, lastId);
}

/** Candidates among these messages, found without the index. */
function* sifted(
  context: ReadContext,
  { query, rooms, authorIds }: Search,
  fromId: number,
  beforeId: number,
): Generator<number> {
  const patterns = query.phrases.map(({ words }) => `%${words.replaceAll(" ", "%")}%`);
  if (query.has.has("link")) patterns.push("%http%://%");
  const longest = [...patterns.sort((x, y) => y.length - x.length), "%", "%", "%"].slice(0, 3);
  const siftedId = Math.max(fromId, beforeId - SIFTED_MAX);
  const where = [siftedId, beforeId, JSON.stringify([...rooms.keys()])];
  const who = [Number(authorIds.length === 0), JSON.stringify(authorIds)];
  yield* context.db.iterate(SIFT, ...where, ...who, Number(!query.has.has("mention")), ...longest);
  yield* context.db.iterate(BETWEEN, fromId, siftedId);
}

/** Checks visibility and filters, which is cheaper than matching the text. */
function isEligible(context: ReadContext, id: number, { query, rooms }: Search): boolean {
  const row = context.db.get(LOOK, id);
  if (row === undefined) return false;
  const [roomId = 0, seq = 0, sentAtMs = 0, hasReactions, pinnedRevision = 0, hasFiles] = row;
  const hiddenUpToSeq = rooms.get(roomId);
  if (hiddenUpToSeq === undefined || seq <= hiddenUpToSeq) return false;
  if (sentAtMs < query.sinceMs || sentAtMs >= query.beforeMs) return false;
  if (query.has.has("reaction") && hasReactions === 0) return false;
  if (query.has.has("file") && hasFiles === 0) return false;
  return !query.has.has("pin") || pinnedRevision > 0;
}

/** In the language of FTS5. */
function matchOf({ phrases }: SearchQuery, tags: Search["tags"]): string {
  return [
    ...phrases.map((phrase) => `{body} : ${expressionOf(phrase)}`),
    ...tags.map((any) => `{tags} : (${any.join(" OR ")})`),
  ].join(" AND ");
}

/** Where the phrases match; undefined if the message does not fit the search. */
function matched(message: MessageRow, { query, tags, notBy }: Search): TextRange[] | undefined {
  if (notBy.includes(message.authorId)) return undefined;
  const own = new Set(tagsOf(message).split(" "));
  if (!tags.every((any) => any.some((tag) => own.has(tag)))) return undefined;
  return findPhrases(message.body, query.phrases);
}

/** The union of two descending sequences. */
function* mergeDescending(a: Generator<number>, b: Generator<number>): Generator<number> {
  try {
    let [x, y] = [a.next(), b.next()];
    while (x.done !== true || y.done !== true) {
      const id = Math.max(x.done === true ? 0 : x.value, y.done === true ? 0 : y.value);
      yield id;
      if (x.done !== true && x.value === id) x = a.next();
      if (y.done !== true && y.value === id) y = b.next();
    }
  } finally {
    a.return(undefined);
    b.return(undefined);
  }
}
