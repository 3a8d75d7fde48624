import * as fc from "fast-check";
import { expect, test } from "vitest";
import { completed, extended, forkOf, type History, SPANS_MAX } from "./history.ts";

/** The term of each entry of a log, from how much each one's rises. */
function termsFrom(first: number, rises: readonly number[], step: number): number[] {
  let term = first;
  return rises.map((rise) => (term += rise * step));
}

const rises = fc.array(fc.constantFrom(0, 0, 0, 1), { minLength: 1, maxLength: 30 });
const of = (terms: readonly number[], known: History = [], last = terms.length) =>
  extended(known, last, (index) => terms[index - 1] ?? 0);

test("a log never differs from its own beginning, in whatever steps either was learned", async () => {
  await fc.assert(
    fc.property(rises, fc.nat(), fc.nat(), (all, one, other) => {
      const terms = termsFrom(1, all, 1);
      const beginning = of(terms, [], one % terms.length);
      const whole = of(terms, of(terms, [], other % terms.length));
      expect(whole).toEqual(of(terms));
      expect([forkOf(beginning, whole), forkOf(whole, beginning)]).toEqual([undefined, undefined]);
    }),
  );
});

test("a fork is found at its first entry", async () => {
  await fc.assert(
    fc.property(rises, rises, rises, fc.boolean(), (common, ours, theirs, isOursNew) => {
      const shared = termsFrom(2, common, 2);
      const last = shared.at(-1) ?? 0;
      // A term has one leader, so the new terms of one side are even, and of the other odd.
      const own = [...shared, ...termsFrom(isOursNew ? last + 2 : last, ours, 2)];
      const other = [...shared, ...termsFrom(last + 1, theirs, 2)];
      expect(forkOf(of(own), of(other))).toBe(shared.length + 1);
    }),
  );
});

test("two leaders of one term differ by their nonces", () => {
  const ledBy = (nonce: number) => [...of([1, 1]), { term: 2, first: 3, last: 5, nonce }];
  expect([7, 0, 8].map((nonce) => forkOf(ledBy(7), ledBy(nonce)))).toEqual([
    undefined,
    undefined,
    3,
  ]);
});

test("after a snapshot, a leader fills in what came before, but only if it has that log", () => {
  const snapshot = [{ term: 2, first: 4, last: 4, nonce: 0 }];
  expect(completed(snapshot, of([1, 1, 2, 2, 2, 3]))).toEqual(of([1, 1, 2, 2]));
  expect(completed(snapshot, of([1, 1, 2, 3, 3, 3]))).toEqual(snapshot);
});

test("P11: only the newest terms are kept", () => {
  const history = of(Array.from({ length: 2 * SPANS_MAX }, (_, at) => at + 1));
  expect([history.length, history.at(-1)?.term]).toEqual([SPANS_MAX, 2 * SPANS_MAX]);
});
