// The full-text index. It lives in the chat file, so copies carry it, but it is not hashed and
// apply never depends on it. It is written in slices between batches, because an FTS5 segment per
// batch would cost more than applying. A search scans whatever the index lacks:
//
//   messages up to `indexed`       are in the index
//   messages in `search_changed`   are in the index with the old text, which that table keeps
//   messages after `indexed`       are not in it
//
// FTS5 keeps no texts here, so removing a message needs the text that was put in. With
// `secure-delete` its words then leave the file, as bodies do.
import { MentionList } from "@parley/protocol";
import { type Connection, query, scalar } from "../state/database.ts";
import type { MetaRow } from "../state/meta.ts";
import type { MessageRow } from "../state/tables.ts";
import { UNICODE_MARKS, unicodeMark } from "./unicode.ts";
import { ASCII, wordsOf } from "./words.ts";

export const SEARCH_OBJECTS = [
  {
    // Texts come as ASCII, or as the words that words.ts makes of them. FTS5 merges in proportion
    // to what it flushes, so small pages and a small buffer keep its pauses short.
    name: "search_words",
    sql: `CREATE VIRTUAL TABLE search_words USING fts5(
        body, tags, content = '', columnsize = 0, tokenize = 'ascii'
      );
      INSERT INTO search_words (search_words, rank)
      VALUES ('secure-delete', 1), ('automerge', 8), ('pgsz', 1000), ('hashsize', 400000)`,
  },
  {
    name: "search_changed",
    sql: `CREATE TABLE search_changed (
      id INTEGER PRIMARY KEY,
      body TEXT NOT NULL,
      tags TEXT NOT NULL
    ) STRICT`,
  },
] as const;

type Indexed = [
  id: number,
  roomId: number,
  authorId: number,
  body: string,
  Uint8Array | null,
  0 | 1,
];
const INDEXED = "SELECT id, room_id, author_id, body, mentions, deleted FROM messages";
const AFTER = query<Indexed>(`${INDEXED} WHERE id > ? ORDER BY id LIMIT ?`);
const BY_ID = query<Indexed>(`${INDEXED} WHERE id = ?`);
const CHANGED = query<[number, string, string]>(
  "SELECT id, body, tags FROM search_changed WHERE id > 0 LIMIT ?",
);
const NOTE_CHANGED = "INSERT OR IGNORE INTO search_changed (id, body, tags) VALUES (?, ?, ?)";
const PUT = "INSERT INTO search_words (rowid, body, tags) VALUES (?, ?, ?)";
const TAKE =
  "INSERT INTO search_words (search_words, rowid, body, tags) VALUES ('delete', ?, ?, ?)";

/** A slice holds up apply for a few milliseconds. */
const SLICE_MESSAGES = 256;
const SLICE_CHARACTERS = 256 * 1024;
/** Taking a message out looks for each of its words. */
const SLICE_CHANGES = 8;

/** While the chat is busy, the index may fall behind by this many revisions (P11), … */
export const LAG_REVISIONS_MAX = 65_536;
/** … and by this many characters of texts that are not plain: a search takes each of them apart. */
const LAG_CHARACTERS_MAX = 256 * 1024;
/** What it costs to look at a message at all, in characters. */
const ROW_CHARACTERS = 64;
/** A text is plain if it is ASCII and no longer than this: SQLite's LIKE sifts those quickly. */
export const PLAIN_BYTES_MAX = 1_024;

function lagOf(body: string): number {
  return body.length <= PLAIN_BYTES_MAX && ASCII.test(body) ? 0 : body.length + ROW_CHARACTERS;
}

const LINK = /https?:\/\/\S/i;

export type Tagged = Pick<MessageRow, "roomId" | "authorId" | "body" | "mentions">;

/**
 * The words by which messages are filtered. Messages are also removed by them, so changing them
 * (or words.ts) needs a table of another name.
 */
export function tagsOf({ roomId, authorId, body, mentions }: Tagged): string {
  const tags = [`r${roomId}`, `a${authorId}`];
  if (LINK.test(body)) tags.push("link");
  if (mentions !== null) {
    const { accountIds, room } = MentionList.decode(mentions);
    for (const accountId of accountIds) tags.push(`m${accountId}`);
    if (room) tags.push("m0");
  }
  return tags.join(" ");
}

/**
 * Marks up to where changes were noted. Any other stored value means that the index is stale. It is
 * negative, so that older programs never trust their own index. It includes the Unicode version,
 * since words indexed under another version could not be removed.
 */
export function followedTo(appliedIndex: number): number {
  return -1 - appliedIndex * UNICODE_MARKS - unicodeMark();
}
const NOTHING_FOLLOWED = 0;

/** The writing side; the transactions are the machine's. */
export class SearchIndex {
  readonly #db: Connection;
  #indexed: number;
  /** The index is stale. */
  #mustStartOver: boolean;
  #changes: number;
  /** Of the messages after `indexed`; infinite = not known. */
  #lagCharacters = 0;

  constructor(db: Connection, { searchIndexed, searchFollowed, appliedIndex }: MetaRow) {
    this.#db = db;
    this.#mustStartOver = searchFollowed !== followedTo(appliedIndex);
    this.#indexed = this.#mustStartOver ? 0 : searchIndexed;
    this.#changes = this.#mustStartOver
      ? 0
      : db.number(scalar("SELECT count(*) FROM search_changed"));
    if (this.isDue(appliedIndex)) this.#lagCharacters = Number.POSITIVE_INFINITY;
  }

  /** To be stored with the state as of `appliedIndex`. */
  position(appliedIndex: number): Pick<MetaRow, "searchIndexed" | "searchFollowed"> {
    return {
      searchIndexed: this.#indexed,
      searchFollowed: this.#mustStartOver ? NOTHING_FOLLOWED : followedTo(appliedIndex),
    };
  }

  /** Whether enough waits for a slice. */
  isDue(appliedIndex: number): boolean {
    return appliedIndex - this.#indexed >= SLICE_MESSAGES || this.isOverdue(appliedIndex);
  }

  /** Whether too much waits. What was deleted never waits, nor does an index that is made anew. */
  isOverdue(appliedIndex: number): boolean {
    return (
      this.#mustStartOver ||
      this.#changes > 0 ||
      appliedIndex - this.#indexed > LAG_REVISIONS_MAX ||
      this.#lagCharacters > LAG_CHARACTERS_MAX
    );
  }

  appended({ body }: MessageRow): void {
    this.#lagCharacters += lagOf(body);
  }

  replaced(before: MessageRow, after: MessageRow): void {
    if (before.id > this.#indexed) {
      this.#lagCharacters += lagOf(after.body) - lagOf(before.body);
      return;
    }
    if (before.body === after.body && before.deleted === after.deleted) return;
    // Only the first change before a slice is noted: that text is the one in the index.
    this.#changes += this.#db.run(NOTE_CHANGED, before.id, before.body, tagsOf(before));
  }

  /** One slice: changes first, then messages in their order. Returns how many of these. */
  advance(appliedIndex: number): number {
    if (this.#mustStartOver) {
      this.#db.run("INSERT INTO search_words (search_words) VALUES ('delete-all')");
      // The index of older programs. They rebuild it when they find none.
      this.#db.run("DROP TABLE IF EXISTS search_index");
      this.#db.run("DELETE FROM search_changed");
      this.#mustStartOver = false;
    }
    for (const [id, body, tags] of this.#db.all(CHANGED, SLICE_CHANGES)) {
      this.#db.run(TAKE, id, wordsOf(body), tags);
      const now = this.#db.get(BY_ID, id);
      if (now !== undefined) this.#putRow(now);
      this.#db.run("DELETE FROM search_changed WHERE id = ?", id);
      this.#changes -= 1;
    }
    const rows = this.#db.all(AFTER, this.#indexed, SLICE_MESSAGES);
    let characters = 0;
    let taken = 0;
    for (const row of rows) {
      characters += row[3].length;
      if (taken > 0 && characters > SLICE_CHARACTERS) break;
      this.#putRow(row);
      this.#indexed = row[0];
      this.#lagCharacters = Math.max(0, this.#lagCharacters - lagOf(row[3]));
      taken += 1;
    }
    if (taken === rows.length && rows.length < SLICE_MESSAGES) this.#indexed = appliedIndex;
    if (this.#indexed === appliedIndex) this.#lagCharacters = 0;
    return taken;
  }

  #putRow([id, roomId, authorId, body, mentions, isDeleted]: Indexed): void {
    if (isDeleted !== 0) return;
    // In ASCII the tokenizer finds the same words by itself.
    const words = ASCII.test(body) ? body : wordsOf(body);
    this.#db.run(PUT, id, words, tagsOf({ roomId, authorId, body, mentions }));
  }
}
