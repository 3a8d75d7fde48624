import { expect, test } from "vitest";
import { renewed } from "./renewed.ts";

/** Adds so many entries, keeps the newest `kept`, and counts those that were copied meanwhile. */
function churn(additions: number, kept: number) {
  let map = new Map<number, number>();
  let copied = 0;
  for (let id = 1; id <= additions; id++) {
    const next = renewed(map, id);
    if (next !== map) copied += next.size;
    map = next.set(id, id);
    map.delete(id - kept);
  }
  return { keys: [...map.keys()], copied };
}

test("a small map is copied now and then, in its order", () => {
  const { keys, copied } = churn(2_049, 3);
  expect(keys).toEqual([2_047, 2_048, 2_049]);
  expect(copied).toBe(6);
});

test("a long queue costs no more copies than additions", () => {
  expect(churn(20_000, 10_000).copied).toBeLessThanOrEqual(20_000);
});
