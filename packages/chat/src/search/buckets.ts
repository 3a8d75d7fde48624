// The stored buckets of the full-text index. Each has a checksum, so damage hides no message.
import { crc32 } from "node:zlib";
import { type Connection, query } from "../sql/database.ts";
import { contentHash } from "../sql/hash.ts";
import { find, type Lookup } from "./postings.ts";

/** The ids of the messages that a run of buckets is about. */
export type Range = [firstId: number, lastId: number];

/** The buckets of a segment or summary that may have these letters inside a word. */
export type InnerBuckets = (part: Uint8Array, range: Range) => readonly number[];

const BUCKET = query<[number, Uint8Array]>(
  "SELECT checksum, terms FROM search_buckets WHERE id = ?",
);

function checksumOf(id: number, lastId: number, terms: Uint8Array): number {
  return crc32(terms, contentHash([id, lastId]) >>> 0);
}

/** Undefined if it is missing or damaged. */
export function readBucket(db: Connection, id: number, lastId: number): Uint8Array | undefined {
  const [checksum, terms] = db.get(BUCKET, id) ?? [];
  return terms && checksum === checksumOf(id, lastId, terms) ? terms : undefined;
}

export function writeBucket(db: Connection, id: number, lastId: number, terms: Uint8Array): void {
  db.run("REPLACE INTO search_buckets VALUES (?, ?, ?)", id, checksumOf(id, lastId, terms), terms);
}

/** From the first id up to, not including, the second. */
export function deleteBuckets(db: Connection, fromId: number, beforeId: number): void {
  db.run("DELETE FROM search_buckets WHERE id >= ? AND id < ?", fromId, beforeId);
}

/**
 * The ids in the range that fit one lookup of each list, the newest first. Undefined if a bucket
 * can't be read. The list that rules the range out is moved to the front, since it will probably
 * rule out the next one too.
 */
export function matchesIn(
  db: Connection,
  firstBucketId: number,
  range: Range,
  lists: (readonly Lookup[])[],
  innerBuckets: InnerBuckets,
): number[] | undefined {
  const [firstId, lastId] = range;
  const read = new Map<number, Uint8Array>();
  let matches: Set<number> | undefined;
  for (const [at, lookups] of lists.entries()) {
    const left = new Set<number>();
    for (const lookup of lookups) {
      for (const bucket of lookup.isInner ? innerBuckets(lookup.term, range) : [lookup.bucket]) {
        const terms = read.get(bucket) ?? readBucket(db, firstBucketId + bucket, lastId);
        if (terms === undefined) return undefined;
        read.set(bucket, terms);
        find(terms, firstId, lookup, (id) => left.add(id), matches);
      }
    }
    if (left.size === 0) {
      lists.unshift(...lists.splice(at, 1));
      return [];
    }
    matches = left;
  }
  return matches && [...matches].sort((x, y) => y - x);
}
