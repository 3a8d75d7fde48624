import { type Event, messageOf, Poll } from "@parley/protocol";
import { expect, test } from "vitest";
import type { ParleyClient } from "../../client.ts";
import { Listeners } from "../../waiting.ts";
import { OwnVotes } from "./polls.ts";

const MESSAGE = { id: 7, roomId: 1, seq: 1, poll: messageOf(Poll, { multiple: true }) };

/** The test answers the calls, in any order. */
function scene() {
  const calls: { request: object; resolve(answer: object): void; reject(cause: Error): void }[] =
    [];
  const call = (_: string, request: object) =>
    new Promise((resolve, reject) => calls.push({ request, resolve, reject }));
  const events = new Listeners<readonly Event[]>();
  const resets = new Listeners<void>();
  const votes = new OwnVotes(
    { call: call as ParleyClient["call"] },
    { onEvents: (one) => events.listen(one), onReset: (one) => resets.listen(one) },
  );
  const hear = (revision: number, options: number[]) =>
    events.emit([{ revision, event: { $case: "ownVote", value: { messageId: 7, options } } }]);
  return { calls, votes, hear, resets };
}

test("quick votes show at once and add up, and only the newest one's failure is told", async () => {
  const { calls, votes, hear } = scene();
  hear(10, [3]);
  const [first, second, third] = [1, 2, 3].map((option) => votes.toggle(MESSAGE, option));
  expect(votes.of(7)).toEqual([1, 2]);
  expect(calls[2]?.request).toMatchObject({ options: [1, 2], baseRevision: 10 });
  calls[1]?.resolve({ revision: 11 });
  calls[0]?.reject(new Error("overtaken"));
  await Promise.all([first, second]);
  expect(votes.isPending(7)).toBe(true);
  calls[2]?.reject(new Error("closed"));
  await expect(third).rejects.toThrow("closed");
  expect(votes.of(7)).toEqual([1, 2, 3]);
});

test("an overtaken vote is no failure, even if the newer one was answered first", async () => {
  const { calls, votes, hear } = scene();
  hear(10, []);
  const [first, second] = [1, 2].map((option) => votes.toggle(MESSAGE, option));
  calls[1]?.resolve({ revision: 11 });
  await second;
  calls[0]?.reject(new Error("overtaken"));
  await first;
  expect(votes.of(7)).toEqual([1, 2]);
});

test("after a reset, a vote builds on the newest choice of another device (P4)", async () => {
  const { calls, votes, hear, resets } = scene();
  hear(5, [4]);
  resets.emit();
  void votes.toggle(MESSAGE, 1);
  hear(12, [3]);
  calls[0]?.resolve({ ownOptions: [2], revision: 11 });
  await expect.poll(() => calls[1]?.request).toMatchObject({ options: [1, 3], baseRevision: 12 });
});
