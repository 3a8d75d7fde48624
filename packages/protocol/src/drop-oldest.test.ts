import { expect, test } from "vitest";
import { dropOldest } from "./drop-oldest.ts";

test.each([
  [4, [3, 1, 2]],
  [3, [3, 1, 2]],
  [1, [2]],
  [0, []],
])("P11: a bound of %i keeps the newest keys", (sizeMax, left) => {
  const kept = new Set([3, 1, 2]);
  dropOldest(kept, sizeMax);
  expect([...kept]).toEqual(left);
});
