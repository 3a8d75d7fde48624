import { expect, test } from "vitest";
import { hasBurstEnded } from "./spare-memory.ts";

test.for([
  ["at rest after an upload", 150, 4_000, true],
  ["at rest after a few reads", 0, 20, false],
  ["under a light load that varies", 400, 700, false],
  ["still busy after a storm", 3_000, 15_000, false],
] as const)("a thread %s", ([, usedMs, peakMs, hasEnded]) => {
  expect(hasBurstEnded(usedMs, peakMs)).toBe(hasEnded);
});
