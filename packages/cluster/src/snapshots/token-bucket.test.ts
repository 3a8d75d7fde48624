// How fast snapshots leave: no faster than they may, all together, and not in bursts after a pause.

import { VirtualClock } from "@parley/sim";
import { expect, test } from "vitest";
import { TokenBucket } from "./token-bucket.ts";

const BYTES_PER_SECOND = 10_000;
const PIECE = 1_000;

/** Takes pieces one after the other; when each of them was let go, in ms from now. */
async function takeInTurn(
  clock: VirtualClock,
  bucket: TokenBucket,
  pieces: number,
): Promise<number[]> {
  const startedMs = clock.monotonicMs();
  const goneMs: number[] = [];
  for (let at = 0; at < pieces; at += 1) {
    await clock.finish(bucket.take(PIECE));
    goneMs.push(clock.monotonicMs() - startedMs);
  }
  return goneMs;
}

test("bytes go at the rate that was said, and one helping at once", async () => {
  const clock = new VirtualClock();
  const bucket = new TokenBucket(clock, BYTES_PER_SECOND, PIECE);
  expect(await takeInTurn(clock, bucket, 5)).toEqual([0, 100, 200, 300, 400]);
});

test("those who take at the same time share the rate, in the order in which they came", async () => {
  const clock = new VirtualClock();
  const bucket = new TokenBucket(clock, BYTES_PER_SECOND, PIECE);
  const gone: string[] = [];
  const take = async (who: string, bytes: number) => {
    await bucket.take(bytes);
    gone.push(`${who} ${clock.monotonicMs() - 1_000}`);
  };
  const all = [take("a", PIECE), take("b", PIECE), take("c", 3 * PIECE), take("d", PIECE)];
  await clock.finish(Promise.all(all));
  expect(gone).toEqual(["a 0", "b 100", "c 400", "d 500"]);
});

test("a pause gives no more than one helping", async () => {
  const clock = new VirtualClock();
  const bucket = new TokenBucket(clock, BYTES_PER_SECOND, PIECE);
  await takeInTurn(clock, bucket, 3);
  await clock.advance(60_000);
  expect(await takeInTurn(clock, bucket, 4)).toEqual([0, 100, 200, 300]);
});

test("more than a helping goes when it is paid for", async () => {
  const clock = new VirtualClock();
  const bucket = new TokenBucket(clock, BYTES_PER_SECOND, PIECE);
  const taken = bucket.take(10 * PIECE);
  await clock.finish(taken);
  expect(clock.monotonicMs() - 1_000).toBe(900);
});

test("who is urgent has nearly all of the rate, however many others there are, and these still get on", async () => {
  const clock = new VirtualClock();
  const bucket = new TokenBucket(clock, BYTES_PER_SECOND, PIECE);
  const gone = { learner: 0, other: 0, voter: 0 };
  const send = async (who: keyof typeof gone) => {
    while (clock.monotonicMs() - 1_000 < 8_000) {
      await bucket.take(PIECE, who === "voter");
      gone[who] += 1;
    }
  };
  await clock.finish(Promise.all([send("learner"), send("other"), send("voter")]));
  expect(gone.voter).toBeGreaterThanOrEqual(69);
  expect(gone.learner).toBeGreaterThanOrEqual(5);
  expect(gone.other).toBeGreaterThanOrEqual(5);
});
