import type { Message } from "@parley/client/browser";
import { expect, test } from "vitest";
import { isMissed } from "./reading.ts";

const ME = 1;
const NOW_MS = 1_000_000;

/** As `author:age in seconds`, numbered from 1. */
function arrived(isLooking: boolean, seenTo: number, ...messages: readonly string[]): boolean {
  const all = messages.map((text, at) => {
    const [authorId = 0, age = 0] = text.split(":").map(Number);
    return { seq: at + 1, authorId, sentAtMs: NOW_MS - age * 1_000 } as Message;
  });
  return isMissed({ messages: all, seenTo, ownId: ME, isLooking, nowMs: NOW_MS });
}

test("missed is what others write while nobody looks, and what arrives late; not what one sees come, nor one's own", () => {
  expect(arrived(true, 1, "2:60", "2:0")).toBe(false);
  expect(arrived(false, 1, "2:60", "2:0")).toBe(true);
  expect(arrived(false, 2, "2:60", "2:0")).toBe(false);
  expect(arrived(false, 1, "2:60", "1:0")).toBe(false);
  // The device wakes from sleep.
  expect(arrived(true, 1, "2:9000", "2:3600", "2:0")).toBe(true);
  // After a failover.
  expect(arrived(true, 1, "2:60", "2:5")).toBe(false);
  // The user has not reached the end yet, so the line from opening the room applies.
  expect(arrived(false, Number.POSITIVE_INFINITY, "2:60", "2:0")).toBe(false);
});
