import type { Message } from "@parley/client/browser";
import { expect, test } from "vitest";
import { isMissed, isUnreadAbove } from "./unseen.ts";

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

/** `loaded` has a letter for each message from 11 on: by Others, Mine, Deleted, or a Reply. */
function isAbove(loaded: string, topSeq: number, readSeq: number, unreadCount: number, readTo = 0) {
  const messages = [...loaded].map((kind, at) => {
    const [authorId, threadRootSeq] = [kind === "M" ? ME : 2, kind === "R" ? 3 : 0];
    return { seq: 11 + at, authorId, threadRootSeq, deleted: kind === "D" } as Message;
  });
  return isUnreadAbove({
    view: { messages, hasOlder: true },
    threadRootSeq: 0,
    ownId: ME,
    marker: { readSeq, unreadCount },
    readTo: readTo || readSeq,
    topSeq,
  });
}

test("only what counts as unread stands between the marker and the screen", () => {
  expect(isAbove("OOOO", 12, 11, 3)).toBe(false);
  expect(isAbove("OOOO", 13, 11, 3)).toBe(true);
  // The servers have not heard yet that 12 was seen.
  expect(isAbove("OOOO", 13, 11, 3, 12)).toBe(false);
  expect(isAbove("OMDRO", 15, 11, 1)).toBe(false);
});

test("of what is not loaded, the count tells whether any is unread", () => {
  expect(isAbove("OO", 11, 4, 2)).toBe(false);
  expect(isAbove("OO", 11, 4, 3)).toBe(true);
});
