import { type Entry, NO_BYTES } from "@parley/raft";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { LogPosition, TermStart } from "./ports.ts";
import { missingEntriesIn, TermStarts, withStartsOf } from "./term-starts.ts";

const START = { index: 0, term: 0 };
const at = (index: number, term: number): LogPosition => ({ index, term });
/** Entries from `first` on, with these terms. */
const run = (first: number, ...terms: number[]): Entry[] =>
  terms.map((term, offset) => ({
    type: "EntryNormal",
    index: first + offset,
    term,
    data: NO_BYTES,
  }));

// Term 2 and term 4 both begin behind entry 2 of term 1. Term 5 continues term 2.
const STARTS = new TermStarts([
  { term: 1, after: START },
  { term: 2, after: at(2, 1) },
  { term: 4, after: at(2, 1) },
  { term: 5, after: at(4, 2) },
]);

test("a log's end tells how far it reaches in each term", () => {
  const reaches = [1, 2, 3, 4, 5, 6].map((term) => STARTS.lastIndexIn(term, at(6, 5)));
  expect(reaches).toEqual([2, 4, 0, 0, 6, 0]);
});

test("below a term whose start is unknown, a log may reach anywhere", () => {
  expect(STARTS.lastIndexIn(6, at(9, 7))).toBe(Number.POSITIVE_INFINITY);
});

test.each([
  ["a shorter log", at(3, 2), run(4, 2, 5, 5)],
  ["a log that ends where a term does", at(4, 2), run(5, 5, 5)],
  ["a log with more of an old term", at(7, 2), run(5, 5, 5)],
  ["a log of another branch", at(3, 4), run(3, 2, 2, 5, 5)],
])("%s gets what it lacks, from any runs", (_, last, expected) => {
  const missing = STARTS.missing(last, [at(3, 4), at(6, 5), at(9, 7)]);
  const runs = [run(3, 4), run(6, 5), run(3, 2, 2, 2), run(5, 5)];
  expect(missing && missingEntriesIn(runs, missing)).toEqual(expected);
});

test("a log lacks nothing of less up-to-date ones", () => {
  expect(STARTS.missing(at(3, 4), [at(9, 2), at(3, 4)])).toBeUndefined();
});

test("after any writes, the starts give the term of every entry", async () => {
  const write = fc.record({ dropped: fc.nat(4), lengths: fc.array(fc.nat(2), { maxLength: 3 }) });
  await fc.assert(
    fc.property(fc.array(write), (writes) => {
      let log: Entry[] = [];
      let known: readonly TermStart[] = [];
      let term = 0;
      for (const { dropped, lengths } of writes) {
        const kept = log.slice(0, Math.max(0, log.length - dropped));
        const terms = lengths.flatMap((length) => Array<number>(length).fill(++term));
        if (terms.length === 0) continue;
        const entries = run(kept.length + 1, ...terms);
        known = withStartsOf(entries, { first: START, last: log.at(-1) ?? START }, known);
        log = [...kept, ...entries];
      }
      const missing = new TermStarts(known).missing(START, log.slice(-1));
      expect(missing === undefined ? [] : missingEntriesIn([log], missing)).toEqual(log);
    }),
  );
});
