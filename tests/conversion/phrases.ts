// What people write, and mean to the letter.
import * as fc from "fast-check";
import { SEED } from "../harness/soak.ts";

export const WORDS: readonly string[] = [
  "yes",
  "no",
  "only on Friday",
  "März",
  "Review",
  "注意",
  "正文です",
  "да",
  "room 12",
];

/** A parser may take their signs for marks, but they are not plainly marks. */
export const PATHS: readonly string[] = [
  String.raw`C:\Users\a\.ssh`,
  String.raw`\\srv\share\_old`,
  String.raw`D:\logs\2024\#7`,
  "__init__.py",
];

export const SIGNED: readonly string[] = [
  "3. März",
  "25. December",
  "1984. What a year",
  "4) maybe",
  "24.12.2026",
  "2026-01-04",
  "10:30",
  "4.1 Payment",
  "-5 °C",
  "+49 30 1234",
  "- 3 EUR",
  "+ 5 %",
  "$5 or $10",
  "#42",
  "2*3*4",
  "5 * 3 = 15",
  "~20 min",
  "a < b > c",
  "x -> y",
  "a | b",
  "snake_case_name",
  "MAX_RETRIES",
  "std::thread::spawn",
  "<br>",
  "<div>",
  "List<String>",
  "<b>no</b>",
  "R&D",
  "&amp;",
  "&lt;p&gt;",
  "&#35;",
  "a[0]",
  "[1]",
  "(see 2)",
  "「A」",
  "注意：",
  "👍",
  "pia@example.org",
  "https://example.org/a_b_c?d=1&e=2",
];

export const word: fc.Arbitrary<string> = fc.constantFrom(...WORDS);
export const phrase: fc.Arbitrary<string> = fc.constantFrom(...WORDS, ...PATHS, ...SIGNED);

/** The numbers of a list: counted, repeated, or any, as in dates and answers to questions. */
export const numbers: fc.Arbitrary<number[]> = fc.oneof(
  fc
    .tuple(fc.constantFrom(1, 1, 0, 7, 99), fc.constantFrom(0, 1), fc.integer({ min: 1, max: 4 }))
    .map(([first, step, length]) => Array.from({ length }, (_, at) => first + step * at)),
  some(fc.constantFrom(1, 2, 3, 5, 17, 25, 2026), 4),
);

export function some<T>(item: fc.Arbitrary<T>, maxLength: number): fc.Arbitrary<T[]> {
  return fc.array(item, { minLength: 1, maxLength });
}

/** Two or three rows of equal length. */
export function grids<T>(cell: fc.Arbitrary<T>, columnsMin: number): fc.Arbitrary<T[][]> {
  return fc.integer({ min: columnsMin, max: 3 }).chain((columns) => {
    const row = fc.array(cell, { minLength: columns, maxLength: columns });
    return fc.array(row, { minLength: 2, maxLength: 3 });
  });
}

/** The same cases in every run. The soak draws new ones. */
export function draw<T>(cases: fc.Arbitrary<T>, count: number): Promise<T[]> {
  return fc.sample(cases, { seed: SEED, numRuns: count });
}
