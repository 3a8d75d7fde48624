import { type Entry, NO_BYTES } from "@parley/raft";
import { expect, test } from "vitest";
import type { LogPosition } from "./ports.ts";
import { continuation } from "./positions.ts";

/** Entries from `first` on, with these terms. */
const run = (first: number, ...terms: number[]): Entry[] =>
  terms.map((term, at) => ({ type: "EntryNormal", index: first + at, term, data: NO_BYTES }));
const END = { index: 4, term: 1 };

test.each([
  ["that has the log's last entry", [run(4, 1, 2)], run(5, 2)],
  ["that goes on in the same term", [run(5, 1, 2), run(7, 2)], run(5, 1, 2, 2)],
  ["that has another entry in its place", [run(4, 2, 2)], []],
  ["that goes on in another term", [run(5, 2)], []],
  ["behind a gap", [run(6, 1)], []],
])("what a log takes of salvage %s", (_, salvage, taken) => {
  expect(continuation(salvage, END)).toEqual(taken);
});

test("it takes what goes on in another term, if that term's leader had its last entry", () => {
  const leaderHad = (term: number, { index }: LogPosition) => term === 2 && index === END.index;
  expect(continuation([run(5, 2), run(6, 3)], END, leaderHad)).toEqual(run(5, 2));
});
