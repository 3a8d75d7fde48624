import { expect, test } from "vitest";
import { hasBurstEnded } from "./spare-memory.ts";

test.for([
  ["at rest after an upload", 150, 250, 4_000, true],
  ["at rest after a few reads", 0, 200, 20, false],
  ["under a light load that varies", 400, 900, 700, false],
  ["still busy after a storm", 3_000, 6_000, 15_000, false],
  ["with little to do in a busy process", 600, 4_000, 2_000, false],
] as const)("a thread %s", ([, threadMs, processMs, peakMs, hasEnded]) => {
  expect(hasBurstEnded({ threadMs, processMs }, peakMs)).toBe(hasEnded);
});
