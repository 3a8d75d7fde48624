import type { ChatSync, Event, ParleyClient, Room } from "@parley/client/browser";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ReadMarks } from "./read-marks.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const LARGE = 99;
const large = { id: LARGE, memberCount: 2_000, readSeq: 0 };
const rooms = {
  getSnapshot: () => ({ rooms: [{ id: 7, memberCount: 199, readSeq: 0 }, large] }),
} as unknown as ChatSync["rooms"];

/** Records marks as room:thread:seq. They succeed if `isAnswered`. */
function marksOf(isAnswered = () => true) {
  const told: string[] = [];
  const client = {
    call: (_: string, { roomId, seq, threadRootSeq }: Record<string, number>) => {
      told.push(`${roomId}:${threadRootSeq}:${seq}`);
      return isAnswered() ? Promise.resolve({}) : Promise.reject(new Error("no majority"));
    },
  };
  return { marks: new ReadMarks(client as unknown as ParleyClient, rooms), told };
}

test("the first is told at once, then the newest at most once in two seconds; rooms and threads each by themselves", async () => {
  const { marks, told } = marksOf();
  for (const seq of [1, 2, 3, 4]) marks.seen(7, seq);
  marks.seen(7, 9, 2);
  marks.seen(8, 1);
  expect(told).toEqual(["7:0:1", "7:2:9", "8:0:1"]);
  await vi.advanceTimersByTimeAsync(1_999);
  expect(told).toHaveLength(3);
  await vi.advanceTimersByTimeAsync(1);
  expect(told.slice(3)).toEqual(["7:0:4"]);
  // Nothing new was seen: nothing is told.
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toHaveLength(4);
});

test("a page that is about to go tells at once what was seen last, and nothing twice", async () => {
  const { marks, told } = marksOf();
  for (const seq of [1, 2, 3]) marks.seen(7, seq);
  marks.seen(8, 1);
  marks.hurry();
  marks.hurry();
  expect(told).toEqual(["7:0:1", "8:0:1", "7:0:3"]);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toHaveLength(3);
});

test("whoever scrolls back takes nothing back", async () => {
  const { marks, told } = marksOf();
  marks.seen(7, 9);
  await vi.advanceTimersByTimeAsync(5_000);
  marks.seen(7, 3);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(told).toEqual(["7:0:9"]);
});

test("what could not be told is told again until it is", async () => {
  let hasQuorum = false;
  const { marks, told } = marksOf(() => hasQuorum);
  marks.seen(7, 9);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(told).toEqual(["7:0:9", "7:0:9"]);
  hasQuorum = true;
  await vi.advanceTimersByTimeAsync(20_000);
  expect(told).toEqual(["7:0:9", "7:0:9", "7:0:9"]);
});

test("a slow node gets one mark at a time, and a pause of twice its delay", async () => {
  const told: number[] = [];
  const call = (_: string, { seq }: { seq: number }) => {
    told.push(seq);
    return new Promise((resolve) => setTimeout(resolve, 3_000, {}));
  };
  const marks = new ReadMarks({ call } as unknown as ParleyClient, rooms);
  for (let seq = 1; seq <= 10; seq += 1) {
    marks.seen(7, seq);
    await vi.advanceTimersByTimeAsync(1_000);
  }
  expect(told).toEqual([1, 9]);
});

test("2,000 who watch one room send few marks, spread evenly, and none is lost", async () => {
  const pages = Array.from({ length: 2_000 }, () => marksOf());
  const count = () => pages.flatMap(({ told }) => told).length;
  for (const { marks } of pages) marks.watch(LARGE, 0);
  for (let seq = 1; seq <= 5; seq += 1) {
    const before = count();
    for (const { marks } of pages) marks.seen(LARGE, seq);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(count() - before).toBeLessThan(200);
  }
  await vi.advanceTimersByTimeAsync(32_000);
  expect(new Set(pages.map(({ told }) => told.at(-1)))).toEqual(new Set([`${LARGE}:0:5`]));
});

test.each<[string, (marks: ReadMarks, stopWatching: () => void) => unknown]>([
  ["looking away", (_, stopWatching) => stopWatching()],
  ["hiding the page", (marks) => marks.hurry()],
  ["a message that notifies", (marks) => marks.expedite(LARGE, 1)],
  ["marking as unread", (marks) => marks.settle(LARGE, 0)],
])("%s ends the delay in a large room", async (_, act) => {
  const { marks, told } = marksOf();
  const stopWatching = marks.watch(LARGE, 0);
  marks.seen(LARGE, 1);
  expect(told).toEqual([]);
  act(marks, stopWatching);
  expect(told).toEqual([`${LARGE}:0:1`]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(told).toHaveLength(1);
});

test("a smaller room, a thread and a message that notified before it was drawn have no delay", () => {
  const { marks, told } = marksOf();
  marks.watch(7, 0);
  marks.watch(LARGE, 0);
  marks.seen(7, 1);
  marks.seen(LARGE, 3, 2);
  marks.expedite(LARGE, 4);
  marks.seen(LARGE, 4);
  expect(told).toEqual(["7:0:1", `${LARGE}:2:3`, `${LARGE}:0:4`]);
});

test("a page that is closed tells no more", async () => {
  const { marks, told } = marksOf(() => false);
  marks.seen(7, 9);
  marks.close();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toEqual(["7:0:9"]);
});

test("what somebody looks at, or has seen and the servers have not heard of, is not unread here", () => {
  const { marks } = marksOf();
  const thread = { threadRootSeq: 2, readSeq: 3, unreadCount: 1, mentionCount: 0 };
  const room = { id: 7, readSeq: 4, unreadCount: 2, mentionCount: 1, threads: [thread] };
  const seen = (change = {}) => marks.asSeen({ ...room, ...change } as unknown as Room);
  const unreadIn = ({ unreadCount, mentionCount, threads }: Room) =>
    [unreadCount, mentionCount, ...threads.map((one) => one.unreadCount)].join();
  expect(unreadIn(seen())).toBe("2,1,1");
  const before = marks.getSnapshot();
  const stop = marks.watch(7, 0);
  expect(marks.getSnapshot()).not.toBe(before);
  expect(unreadIn(seen())).toBe("0,0,1");
  marks.seen(7, 6);
  stop();
  expect(unreadIn(seen())).toBe("0,0,1");
  // The servers have the mark, so their count is of later messages.
  expect(unreadIn(seen({ readSeq: 6 }))).toBe("2,1,1");
  marks.watch(7, 2);
  expect(unreadIn(seen({ readSeq: 6 }))).toBe("2,1,0");
  const read = { ...room, unreadCount: 0, threads: [] } as unknown as Room;
  expect(marks.asSeen(read)).toBe(read);
});

const threadMarker = (readSeq: number) =>
  ({
    event: { $case: "threadMarker", value: { roomId: 7, thread: { threadRootSeq: 2, readSeq } } },
  }) as Event;

test("half a room that was read leaves its counts to the servers", () => {
  const { marks, told } = marksOf();
  const room = { id: 7, readSeq: 4, unreadCount: 90, threads: [] } as unknown as Room;
  marks.passed(7, 30);
  expect([told, marks.seenTo(7, 0)]).toEqual([["7:0:30"], 30]);
  expect(marks.asSeen(room)).toBe(room);
});

test("what was marked unread counts again, and can be read again", async () => {
  const { marks, told } = marksOf();
  const thread = { threadRootSeq: 2, readSeq: 4, unreadCount: 3 };
  const room = { id: 7, unreadCount: 0, threads: [thread] } as unknown as Room;
  for (const seq of [8, 9]) marks.seen(7, seq, 2);
  await marks.settle(7, 2);
  expect(told).toEqual(["7:2:8", "7:2:9"]);
  for (const readSeq of [9, 4]) marks.apply(threadMarker(readSeq));
  await vi.advanceTimersByTimeAsync(10_000);
  expect(marks.asSeen(room)).toBe(room);
  marks.seen(7, 9, 2);
  expect(told).toEqual(["7:2:8", "7:2:9", "7:2:9"]);
});
