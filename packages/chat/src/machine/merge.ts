// Merging many sorted sources by revision, with a binary heap: a subscriber may be in thousands of
// rooms, and a page takes only the first few events of them all.
import type { Pending, Source } from "../state/catch-up.ts";

interface Head {
  readonly pending: Pending;
  readonly source: Source;
  readonly order: number;
}

function compare(x: Head, y: Head): number {
  const [a, b] = [x.pending, y.pending];
  return a.revision - b.revision || x.order - y.order;
}

/** All events of all sources in ascending (revision, order of sources). Lazy. */
export function* merge(sources: readonly Source[]): Generator<Pending, void, undefined> {
  const heap: Head[] = [];
  for (const [order, source] of sources.entries()) {
    const pending = source.next().value;
    if (pending !== undefined) heap.push({ pending, source, order });
  }
  // A sorted array is a heap.
  heap.sort(compare);
  for (let head = heap[0]; head !== undefined; head = heap[0]) {
    yield head.pending;
    const pending = head.source.next().value;
    const next = pending === undefined ? heap.pop() : { ...head, pending };
    if (next !== undefined && heap.length > 0) siftDown(heap, 0, next);
  }
}

/** Fills the vacant place `at` with `head`, or with a child that comes before it. */
function siftDown(heap: Head[], at: number, head: Head): void {
  const [left, right] = [heap[2 * at + 1], heap[2 * at + 2]];
  const child = left && right && compare(right, left) < 0 ? right : left;
  heap[at] = child && compare(child, head) < 0 ? child : head;
  if (heap[at] !== head) siftDown(heap, 2 * at + (child === left ? 1 : 2), head);
}
