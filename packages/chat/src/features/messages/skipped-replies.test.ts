import { expect, test } from "vitest";
import { isSkipped, skippedAfterJump } from "./skipped-replies.ts";

test.each([
  ["", 0, 0, ""],
  ["", 5, 2, ""],
  ["[[0,3]]", 5, 8, "[[0,3],[5,8]]"],
  ["[[0,3],[5,8]]", 9, 2, "[[0,2]]"],
])("%j, after a jump from %i to %i, is %j", (skipped, fromSeq, toSeq, expected) => {
  expect(skippedAfterJump(skipped, fromSeq, toSeq)).toBe(expected);
});

test("P11, P17: the ranges are bounded, and lose no reply", () => {
  const seqs = Array.from({ length: 100 }, (_, at) => 2 * at + 2);
  const skipped = seqs.reduce((before, seq) => skippedAfterJump(before, seq - 1, seq), "");
  expect(JSON.parse(skipped)).toHaveLength(16);
  expect([1, ...seqs, 199].filter((seq) => isSkipped(skipped, seq))).toEqual(seqs);
});
