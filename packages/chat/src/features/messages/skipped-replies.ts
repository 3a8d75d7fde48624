// When somebody begins to follow a thread, their read position jumps over its earlier replies. The
// inbox must not take those for seen (P17), so a follow keeps their ranges, as JSON or "" for none.

type Range = readonly [afterSeq: number, lastSeq: number];

const RANGES_MAX = 16;

const decode = (skipped: string): Range[] => (skipped === "" ? [] : JSON.parse(skipped));

function encode(ranges: readonly Range[]): string {
  const kept = ranges.filter(([afterSeq, lastSeq]) => afterSeq < lastSeq);
  return kept.length === 0 ? "" : JSON.stringify(kept);
}

export function isSkipped(skipped: string, seq: number): boolean {
  return decode(skipped).some(([afterSeq, lastSeq]) => seq > afterSeq && seq <= lastSeq);
}

/** The ranges after the read position has moved, in either direction, without any reading. */
export function skippedAfterJump(skipped: string, fromSeq: number, toSeq: number): string {
  const ranges = decode(skipped);
  if (toSeq <= fromSeq)
    return encode(ranges.map(([afterSeq, lastSeq]) => [afterSeq, Math.min(lastSeq, toSeq)]));
  ranges.push([fromSeq, toSeq]);
  const [first, second] = ranges;
  // Joining the oldest two may bring back a row that was read, but it loses none.
  if (first && second && ranges.length > RANGES_MAX) ranges.splice(0, 2, [first[0], second[1]]);
  return encode(ranges);
}
