// Full-text search: what of the rooms that somebody may read fits a query, the newest first. Exact at the revision of the answer: what
// the index does not have yet is looked through beside it (see ../search/index-table.ts), and every candidate, wherever it comes
// from, is matched as the message is now. Bounded: a page ends early when it has looked at so much, with a token to go on.
import {
  LIMITS,
  ParleyError,
  type SearchHit,
  type SearchRequest,
  SearchResponse,
  type TextRange,
} from "@parley/protocol";
import { type ChatDatabase, prepareArrays, type Statement } from "../database.ts";
import type { SqlValue } from "../hash.ts";
import { historyFloor } from "../hidden.ts";
import { MESSAGES, type MessageRow } from "../message-rows.ts";
import { blockedIds, MEMBERS, ROOMS } from "../rows.ts";
import { allArrays, columnsOf, firstArray } from "../schema.ts";
import { followedTo, LAG_REVISIONS_MAX, PLAIN_BYTES_MAX, tagsOf } from "../search/index-table.ts";
import { expressionOf, findPhrases } from "../search/phrases.ts";
import { parseSearch, type SearchQuery } from "../search/query.ts";
import { normaliseRoomName, normaliseUsername } from "../text.ts";
import { readableRoom } from "./access.ts";
import { MESSAGE_COLUMNS, messageOf } from "./history.ts";
import { pageSize, pageToken, positionOf } from "./paging.ts";
import type { RowSource } from "./rows-of.ts";

/** Candidates looked at for one page, and characters of their texts. */
const LOOKED_AT_MAX = 5_000;
const CHARACTERS_MAX = 1024 * 1024;
/** Up to so many rooms are part of what the index is asked; of more, each candidate's is looked at. */
const ROOMS_ASKED_MAX = 64;
/** With this many rooms, the first candidates are taken from the index without naming them. */
const MANY_ROOMS = 8;
const ANY_ROOM_CANDIDATES = 256;
/** Of what the index lacks, SQLite sifts this much for a page: all, unless it is made anew. */
const SIFTED_MAX = 2 * LAG_REVISIONS_MAX;
/**
 * For the beginning of a word, FTS5 reads all that it has of it before it gives the newest. If that
 * is much, the word is common, and a page of it is among the newest messages: those come first.
 */
const NEWEST_REVISIONS = 8_192;
const NEWEST_CANDIDATES = 128;

/** A query whose names have been looked up. */
interface Search {
  readonly query: SearchQuery;
  /** The rooms in question: messages up to the number are not shown. */
  readonly rooms: ReadonlyMap<number, number>;
  /** Empty = anybody. */
  readonly authorIds: readonly number[];
  /** A message has one of each list, in the words of tagsOf. */
  readonly tags: readonly (readonly string[])[];
  /** Whose messages are left out: who is blocked mentions the blocker no more. */
  readonly notBy: readonly number[];
  /** Ids of the messages in question: from the first up to, not including, the second. */
  readonly fromId: number;
  readonly beforeId: number;
}

export class SearchReads {
  readonly #rows: RowSource;
  readonly #position: Statement;
  readonly #ownRooms: Statement;
  readonly #publicRoom: Statement;
  readonly #firstFrom: Statement;
  readonly #dateBack: Statement;
  readonly #inIndex: Statement;
  readonly #between: Statement;
  readonly #sift: Statement;
  readonly #changed: Statement;
  readonly #look: Statement;
  readonly #message: Statement;

  constructor(db: ChatDatabase, rows: RowSource) {
    this.#rows = rows;
    this.#position = prepareArrays(
      db,
      "SELECT search_indexed, search_followed, applied_index FROM meta",
    );
    this.#ownRooms = prepareArrays(
      db,
      `SELECT ${columnsOf(ROOMS, "r")}, ${columnsOf(MEMBERS, "m")} FROM members m JOIN rooms r ON r.id = m.room_id
       WHERE m.account_id = ? AND m.role <> 0 AND r.deleted = 0`,
    );
    this.#publicRoom = prepareArrays(
      db,
      "SELECT id FROM rooms WHERE visibility = 1 AND deleted = 0 AND name_key = ?",
    );
    this.#dateBack = prepareArrays(db, "SELECT date_back_revision FROM meta");
    this.#firstFrom = prepareArrays(
      db,
      "SELECT id, sent_at_ms FROM messages WHERE id >= ? ORDER BY id LIMIT 1",
    );
    // Numbers are bound as reals, and FTS5 skips ahead only to a bound that is an integer.
    this.#inIndex = prepareArrays(
      db,
      `SELECT rowid FROM search_words WHERE search_words MATCH ?
       AND rowid >= CAST(? AS INTEGER) AND rowid < CAST(? AS INTEGER) ORDER BY rowid DESC`,
    );
    const between = "WHERE id >= ? AND id < ? ORDER BY id DESC";
    this.#between = prepareArrays(db, `SELECT id FROM messages ${between}`);
    // The pluses keep SQLite from the indexes by room and author, which have all messages.
    this.#sift = prepareArrays(
      db,
      `SELECT id FROM messages WHERE id >= ? AND id < ?
       AND +room_id IN (SELECT value FROM json_each(?))
       AND (? OR +author_id IN (SELECT value FROM json_each(?))) AND (? OR mentions IS NOT NULL)
       AND (octet_length(body) > ${PLAIN_BYTES_MAX} OR octet_length(body) > length(body)
         OR body LIKE ? AND body LIKE ? AND body LIKE ?)
       ORDER BY id DESC`,
    );
    this.#changed = prepareArrays(db, `SELECT id FROM search_changed ${between}`);
    this.#look = prepareArrays(
      db,
      `SELECT room_id, seq, sent_at_ms, reactions IS NOT NULL, pinned_revision, attachments IS NOT NULL FROM messages
       WHERE id = ? AND deleted = 0`,
    );
    this.#message = prepareArrays(
      db,
      `SELECT ${MESSAGE_COLUMNS} FROM messages m JOIN accounts a ON a.id = m.author_id WHERE m.id = ?`,
    );
  }

  /** An encoded SearchResponse. Throws a ParleyError for a query that makes no sense. */
  search(request: SearchRequest, accountId: number, revision: number): Uint8Array {
    const size = pageSize(request.pageSize, LIMITS.searchPageDefault, LIMITS.searchPageMax);
    const query = parseSearch(request.query);
    const list = ["search", accountId, request.query];
    const position = positionOf(list, request.pageToken);
    const beforeId = position === "" ? revision + 1 : Number(position);
    const page = this.#page(this.#lookUp(query, accountId, beforeId, revision), size);
    const { hits, nextBeforeId } = page;
    const nextPageToken = nextBeforeId === 0 ? "" : pageToken(list, String(nextBeforeId));
    return SearchResponse.encode({ hits, nextPageToken, revision, staleMs: 0 }).finish();
  }

  // ---- What is asked -----------------------------------------------------------------------------

  #lookUp(query: SearchQuery, accountId: number, beforeId: number, revision: number): Search {
    const authorIds = query.from.map((name) => this.#accountId(name));
    const rooms = this.#rooms(query, accountId);
    const tags: string[][] = [];
    if (authorIds.length > 0) tags.push(authorIds.map((id) => `a${id}`));
    if (rooms.size <= ROOMS_ASKED_MAX) tags.push([...rooms.keys()].map((id) => `r${id}`));
    if (query.has.has("link")) tags.push(["link"]);
    const isOfMentions = query.has.has("mention");
    if (isOfMentions) tags.push([`m${accountId}`, "m0"]);
    const account = isOfMentions ? this.#rows.account(accountId) : undefined;
    const notBy = account === undefined ? [] : blockedIds(account);
    const fromId = query.sinceMs === 0 ? 1 : this.#firstSince(query.sinceMs, revision);
    const endId =
      query.beforeMs === Number.MAX_SAFE_INTEGER
        ? beforeId
        : Math.min(beforeId, this.#firstSince(query.beforeMs, revision));
    return { query, rooms, authorIds, tags, notBy, fromId, beforeId: endId };
  }

  #accountId(name: string): number {
    const account =
      name.length <= LIMITS.usernameBytesMax
        ? this.#rows.accountByKey(normaliseUsername(name))
        : undefined;
    if (account !== undefined) return account.id;
    throw new ParleyError("ACCOUNT_NOT_FOUND", `There is no account ${name.slice(0, 64)}.`, {
      subject: "search",
      named: name.slice(0, 64),
    });
  }

  /** Those that are searched: one's own, or of them, and of the public ones, those that the query names. */
  #rooms(query: SearchQuery, accountId: number): ReadonlyMap<number, number> {
    const own = allArrays(this.#ownRooms, accountId).map((values) => {
      const room = ROOMS.row(values);
      return { room, hidden: historyFloor(room, MEMBERS.row(values.slice(ROOMS.columns.length))) };
    });
    if (query.in.length === 0) return new Map(own.map(({ room, hidden }) => [room.id, hidden]));
    const rooms = new Map<number, number>();
    for (const name of query.in) {
      const before = rooms.size;
      if (name.startsWith("@")) {
        const peerId = this.#accountId(name.slice(1));
        const [low, high] = [Math.min(accountId, peerId), Math.max(accountId, peerId)];
        for (const { room, hidden } of own) {
          if (room.directLow === low && room.directHigh === high) rooms.set(room.id, hidden);
        }
      } else {
        const keys = [name, name.replace(/^#/, "")].map(normaliseRoomName);
        for (const { room, hidden } of own) {
          if (room.directLow === 0 && keys.includes(room.nameKey)) rooms.set(room.id, hidden);
        }
        if (rooms.size === before) this.#addPublicRoom(rooms, keys, accountId);
      }
      if (rooms.size > before) continue;
      throw new ParleyError("ROOM_NOT_FOUND", `You are in no room ${name.slice(0, 128)}.`, {
        subject: "search",
        named: name.slice(0, 128),
      });
    }
    return rooms;
  }

  /** A public room's messages may be read before joining, as its history. */
  #addPublicRoom(rooms: Map<number, number>, keys: readonly string[], accountId: number): void {
    for (const key of keys) {
      const found = firstArray(this.#publicRoom, key);
      if (found === undefined) continue;
      const { room, hiddenUpToSeq } = readableRoom(this.#rows, found[0] as number, accountId);
      rooms.set(room.id, hiddenUpToSeq);
    }
  }

  /** The first id of a message sent at that time or later. Days are ranges of revisions, before a clock was set back and after it. */
  #firstSince(ms: number, revision: number): number {
    const [setBackAt = 0] = (firstArray(this.#dateBack) ?? []) as number[];
    const since = this.#firstAmong(setBackAt, revision + 1, ms);
    return since > setBackAt ? since : this.#firstAmong(1, setBackAt, ms);
  }

  #firstAmong(fromId: number, beforeId: number, ms: number): number {
    let [low, high] = [fromId, beforeId];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      const found = firstArray(this.#firstFrom, middle) as [number, number] | undefined;
      if (found === undefined || found[1] >= ms) high = middle;
      else low = found[0] + 1;
    }
    return low;
  }

  // ---- What is found -----------------------------------------------------------------------------

  /** `nextBeforeId`: the next page is of messages before it; 0 = there is none. */
  #page(search: Search, size: number): { hits: SearchHit[]; nextBeforeId: number } {
    const hits: SearchHit[] = [];
    let lookedAt = 0;
    let characters = 0;
    let lastId = search.beforeId;
    let isMore = false;
    if (search.rooms.size > 0) {
      for (const id of this.#candidates(search)) {
        // One more than asked for says that there is another page.
        if (hits.length > size) break;
        if (lookedAt >= LOOKED_AT_MAX || characters >= CHARACTERS_MAX) {
          isMore = true;
          break;
        }
        lookedAt += 1;
        lastId = id;
        const values = this.#isEligible(id, search) ? firstArray(this.#message, id) : undefined;
        if (values === undefined) continue;
        const message = MESSAGES.row(values);
        characters += message.body.length;
        const ranges = matched(message, search);
        if (ranges !== undefined) hits.push({ message: messageOf(values), ranges });
      }
    }
    const page = hits.slice(0, size);
    if (hits.length > size) return { hits: page, nextBeforeId: page.at(-1)?.message?.id ?? 0 };
    return { hits: page, nextBeforeId: isMore ? lastId : 0 };
  }

  /** Ids in descending order, each once; of messages that may fit, and of all that do. */
  *#candidates(search: Search): Generator<number> {
    const { query, tags, fromId, beforeId } = search;
    if (query.phrases.length + tags.length === 0) {
      yield* idsOf(this.#between, fromId, beforeId);
      return;
    }
    const indexed = this.#indexed();
    yield* this.#sifted(search, Math.max(fromId, indexed + 1), beforeId);
    let last = Math.min(beforeId, indexed + 1);
    if (last > NEWEST_REVISIONS && query.phrases.some(({ isBegun }) => isBegun)) {
      const newest = this.#sifted(search, Math.max(fromId, last - NEWEST_REVISIONS), last);
      let left = NEWEST_CANDIDATES;
      for (last of newest) {
        yield last;
        if (--left === 0) break;
      }
    }
    yield* mergeDescending(this.#indexedBefore(search, last), idsOf(this.#changed, fromId, last));
  }

  /** Candidates from the index. Each room that it is asked for costs as much as a common word. */
  *#indexedBefore(search: Search, beforeId: number): Generator<number> {
    const { query, tags, rooms, fromId } = search;
    const anyRoom = matchOf(
      query,
      tags.filter(([tag]) => !tag?.startsWith("r")),
    );
    let lastId = beforeId;
    if (rooms.size >= MANY_ROOMS && rooms.size <= ROOMS_ASKED_MAX && anyRoom !== "") {
      let left = ANY_ROOM_CANDIDATES;
      for (lastId of idsOf(this.#inIndex, anyRoom, fromId, beforeId)) {
        // Where a page ends must tell nothing of other rooms.
        if (rooms.has(firstArray(this.#look, lastId)?.[0] as number)) yield lastId;
        if (--left === 0) break;
      }
      if (left > 0) return;
    }
    yield* idsOf(this.#inIndex, matchOf(query, tags), fromId, lastId);
  }

  /** Candidates among these messages, found without the index. */
  *#sifted(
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
    yield* idsOf(this.#sift, ...where, ...who, Number(!query.has.has("mention")), ...longest);
    yield* idsOf(this.#between, fromId, siftedId);
  }

  /** What the rows say; it costs less than the text. Whoever is no member any more finds nothing. */
  #isEligible(id: number, { query, rooms }: Search): boolean {
    const row = firstArray(this.#look, id) as number[] | undefined;
    if (row === undefined) return false;
    const [roomId = 0, seq = 0, sentAtMs = 0, hasReactions, pinnedRevision = 0, hasFiles] = row;
    const hiddenUpToSeq = rooms.get(roomId);
    if (hiddenUpToSeq === undefined || seq <= hiddenUpToSeq) return false;
    if (sentAtMs < query.sinceMs || sentAtMs >= query.beforeMs) return false;
    if (query.has.has("reaction") && hasReactions === 0) return false;
    if (query.has.has("file") && hasFiles === 0) return false;
    return !query.has.has("pin") || pinnedRevision > 0;
  }

  /** Messages up to this one are in the index, unless they were changed. */
  #indexed(): number {
    const [indexed, followed, appliedIndex] = firstArray(this.#position) as number[];
    return followed === followedTo(appliedIndex ?? 0) ? (indexed ?? 0) : 0;
  }
}

/** In the language of FTS5. */
function matchOf({ phrases }: SearchQuery, tags: Search["tags"]): string {
  return [
    ...phrases.map((phrase) => `{body} : ${expressionOf(phrase)}`),
    ...tags.map((any) => `{tags} : (${any.join(" OR ")})`),
  ].join(" AND ");
}

/** What of the body the phrases match; undefined: the message as it is now is none of those sought. */
function matched(message: MessageRow, { query, tags, notBy }: Search): TextRange[] | undefined {
  if (notBy.includes(message.authorId)) return undefined;
  const own = new Set(tagsOf(message).split(" "));
  if (!tags.every((any) => any.some((tag) => own.has(tag)))) return undefined;
  return findPhrases(message.body, query.phrases);
}

function* idsOf(statement: Statement, ...values: SqlValue[]): Generator<number> {
  for (const row of statement.iterate(...values)) yield (row as unknown as number[])[0] as number;
}

/** What is in either, each once; both descend. */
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
