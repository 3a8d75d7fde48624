// Search finds hits by descending id, which is by date only among the messages that were written
// here, and within each run of imported ones. So each of these is searched by itself, and merged.
import type { SearchHit } from "@parley/protocol";
import type { IdRange } from "../shared/import-store.ts";

const RADIX = 36;

export interface Found {
  readonly hits: SearchHit[];
  /** 0 = there are no more. */
  readonly nextBeforeId: number;
}

const dateOf = (hit: SearchHit | undefined): number => hit?.message?.sentAtMs ?? -1;

/** `position` and `next` say for each range where it goes on. Empty = at the start, or nowhere. */
export function mergedByDate(
  ranges: readonly IdRange[],
  position: string,
  size: number,
  find: (range: IdRange, at: number) => Found,
): { hits: SearchHit[]; next: string } {
  const ends = position === "" ? undefined : position.split(",");
  const lists = ranges.map(([fromId, endId], at): Found => {
    const beforeId = ends ? Number.parseInt(ends[at] ?? "0", RADIX) : endId;
    return beforeId > fromId ? find([fromId, beforeId], at) : { hits: [], nextBeforeId: 0 };
  });
  const hits: SearchHit[] = [];
  // A list whose page has run out may have newer hits than all the others.
  const isStalled = (list: Found) => list.hits.length === 0 && list.nextBeforeId > 0;
  while (hits.length < size && !lists.some(isStalled)) {
    const newest = lists.reduce((x, y) => (dateOf(y.hits[0]) > dateOf(x.hits[0]) ? y : x));
    const hit = newest.hits.shift();
    if (hit === undefined) break;
    hits.push(hit);
  }
  const next = lists.map(({ hits: [left], nextBeforeId }) =>
    left?.message ? left.message.id + 1 : nextBeforeId,
  );
  return {
    // Two small imports may share a run.
    hits: hits.sort((x, y) => dateOf(y) - dateOf(x)),
    next: next.some(Boolean) ? next.map((id) => id.toString(RADIX)).join() : "",
  };
}
