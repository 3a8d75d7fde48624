import { expect, test } from "vitest";
import { CongestionWindow, type InFlight } from "./congestion-window.ts";
import { PieceSender, Pipeline } from "./transfers.ts";

const CHUNK = 65_536;

/** Sends 1,000 chunks over a line that needs `chunkMs` for each, and queues the others. */
function overLine(
  roundTripMs: (count: number) => number,
  chunkMs: number,
  window = new CongestionWindow({ step: CHUNK, max: 32 * CHUNK, queueMs: 0 }),
) {
  const inFlight: { sent: InFlight; dueMs: number }[] = [];
  let nowMs = 0;
  let freeAtMs = 0;
  let queueMsMax = 0;
  for (let count = 0; count < 1_000; count += 1) {
    while (inFlight.length * CHUNK < window.size) {
      queueMsMax = Math.max(queueMsMax, freeAtMs - nowMs);
      freeAtMs = Math.max(freeAtMs, nowMs) + chunkMs;
      inFlight.push({ sent: window.sent(CHUNK, nowMs), dueMs: freeAtMs + roundTripMs(count) });
    }
    const { sent, dueMs } = inFlight.shift() as (typeof inFlight)[0];
    nowMs = Math.max(nowMs, dueMs);
    window.acknowledged(sent, nowMs);
  }
  return { perSecond: 1e6 / nowMs, queueMsMax, size: window.size / CHUNK };
}

test.each([
  // Round trip, time for a chunk, the least chunks a second, the longest queue.
  [200, 1, 120, 50],
  [600, 1, 40, 50],
  [200, 20, 46, 100],
  [200, 500, 1.6, 500],
  [200, 2_000, 0.45, 0],
])(
  "at %i ms and %i ms a chunk, the window fills the line and little more",
  (ms, chunkMs, rate, queueMs) => {
    const { perSecond, queueMsMax } = overLine(() => ms, chunkMs);
    expect(perSecond).toBeGreaterThan(rate);
    expect(queueMsMax).toBeLessThanOrEqual(queueMs);
  },
);

test("the window opens again after the route has become longer", () => {
  expect(overLine((count) => (count < 100 ? 5 : 400), 1).size).toBe(32);
});

test.each([5, 50, 100])("at 2 Mbit/s and %i ms, answers come before a client hedges", (ms) => {
  const { window } = new Pipeline(CHUNK, 32 * CHUNK, () => 0);
  const { perSecond, queueMsMax } = overLine(() => ms, 262, window);
  expect(queueMsMax + 262 + ms).toBeLessThan(700);
  expect(perSecond).toBeGreaterThan(3.7);
});

test("an upload through a distant follower fills its window", () => {
  const { window } = new Pipeline(CHUNK, 32 * CHUNK, () => 0);
  expect(overLine(() => 200, 1, window).perSecond).toBeGreaterThan(120);
});

test("a bucket that takes 420 ms for a MiB gets more than one piece at once", async () => {
  let nowMs = 0;
  const pipeline = new Pipeline<void>(CHUNK, 128 * CHUNK, () => nowMs);
  for (let count = 0; count < 20; count += 1) {
    const bytes = Math.min(pipeline.window.size, 16 * CHUNK);
    pipeline.push(bytes, Promise.resolve());
    nowMs += 100 + (20 * bytes) / CHUNK;
    await pipeline.shift();
  }
  expect(pipeline.window.size).toBeGreaterThan(16 * CHUNK);
});

async function upload(isLost: (count: number) => boolean) {
  const seen = { received: 0, sent: 0, aheadMax: 0 };
  const sender = new PieceSender({
    received: 0,
    windowBytesMax: 8 * CHUNK,
    nowMs: () => 0,
    async send({ offset, data }) {
      if (!isLost(seen.sent++) && offset === seen.received) seen.received += data.length;
      const { received } = seen;
      await new Promise(setImmediate);
      return { received };
    },
  });
  for (let at = 0; at < 100; at += 1) {
    seen.aheadMax = Math.max(seen.aheadMax, at + 1 - sender.received / CHUNK);
    await sender.add({ offset: at * CHUNK, data: new Uint8Array(CHUNK) });
  }
  await sender.flush();
  return seen;
}

test("P11: a lost piece costs one window, and no more than that is ever held", async () => {
  expect(await upload(() => false)).toEqual({ received: 100 * CHUNK, sent: 100, aheadMax: 8 });
  expect(await upload((n) => n === 50)).toEqual({ received: 100 * CHUNK, sent: 108, aheadMax: 8 });
  expect(await upload((n) => n % 3 === 2)).toMatchObject({ received: 100 * CHUNK });
  await expect(upload((n) => n > 50)).rejects.toThrow("no progress");
});
