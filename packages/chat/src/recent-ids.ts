// The client ids of the newest messages, so that SQLite is asked neither whether a message is new
// (P2) nor for its predecessor (P3). The SDK's ids sort by time, so a new one is above what its
// author had stored earlier. Any other id is looked up: no answer depends on what is kept here.
import { type ChatDatabase, prepareArrays, type Statement } from "./database.ts";
import type { MessageRow } from "./message-rows.ts";
import { firstArray } from "./schema.ts";

/** Ids in memory (P11). When there are this many, all are forgotten. */
export const RECENT_IDS_MAX = 8_192;
/** SQLite compares UTF-8 and JavaScript UTF-16: they sort these differently. */
const SURROGATE = /[\ud800-\udfff]/;

interface Author {
  /** Each of the author's ids above this one is in `rooms`. */
  readonly floor: string;
  readonly rooms: Map<string, number>;
}

export class RecentIds {
  readonly #highest: Statement;
  readonly #room: Statement;
  readonly #authors = new Map<number, Author>();
  #count = 0;

  constructor(db: ChatDatabase) {
    const own = "FROM messages WHERE author_id = ?";
    this.#highest = prepareArrays(db, `SELECT max(client_message_id) ${own}`);
    this.#room = prepareArrays(db, `SELECT room_id ${own} AND client_message_id = ?`);
  }

  /** The room of the author's message with this id; undefined = there is no such message. */
  roomOf(authorId: number, id: string): number | undefined {
    const { floor, rooms } = this.#author(authorId);
    const roomId = rooms.get(id);
    if (roomId !== undefined || (id > floor && !SURROGATE.test(floor))) return roomId;
    return firstArray(this.#room, authorId, id)?.[0] as number | undefined;
  }

  /** Must be called for every message, once it is in the table. */
  add({ authorId, clientMessageId, roomId }: MessageRow): void {
    this.#author(authorId).rooms.set(clientMessageId, roomId);
    this.#count += 1;
  }

  #author(authorId: number): Author {
    if (this.#count + this.#authors.size >= RECENT_IDS_MAX) {
      this.#authors.clear();
      this.#count = 0;
    }
    let author = this.#authors.get(authorId);
    if (author === undefined) {
      const floor = (firstArray(this.#highest, authorId)?.[0] ?? "") as string;
      author = { floor, rooms: new Map() };
      this.#authors.set(authorId, author);
    }
    return author;
  }
}
