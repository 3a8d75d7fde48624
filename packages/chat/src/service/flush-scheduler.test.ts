import { VirtualClock } from "@parley/sim";
import { expect, test, vi } from "vitest";
import { FlushScheduler, PAUSE_MS_MAX } from "./flush-scheduler.ts";

test.each([
  { listeners: 3, atOnce: 10, inAll: 10 },
  { listeners: 1_000, atOnce: 1, inAll: 2 },
])("ten quick events take $inAll frames to each of $listeners; no reply waits", async (row) => {
  const clock = new VirtualClock();
  const flushScheduler = new FlushScheduler(clock);
  const writer = { flush: vi.fn() };
  const flush = vi.fn();
  const listeners = Array.from({ length: row.listeners }, () => ({ flush }));
  for (let event = 0; event < 10; event += 1) {
    flushScheduler.add(writer);
    for (const listener of listeners) flushScheduler.gather(listener);
    await clock.advance(1);
  }
  expect(writer.flush).toHaveBeenCalledTimes(10);
  expect(flush).toHaveBeenCalledTimes(row.atOnce * row.listeners);
  await clock.advance(PAUSE_MS_MAX);
  expect(flush).toHaveBeenCalledTimes(row.inAll * row.listeners);
});

test.each([
  { writingMs: 0, pauseMs: 10 },
  { writingMs: 30, pauseMs: 70 },
  { writingMs: 600, pauseMs: PAUSE_MS_MAX },
])("writing to 60 that took $writingMs ms is followed by a pause of $pauseMs", async (row) => {
  const clock = new VirtualClock();
  const flush = vi.fn();
  const listeners = Array.from({ length: 60 }, () => ({ flush }));
  const flushScheduler = new FlushScheduler({
    wallMs: () => clock.wallMs(),
    monotonicMs: () => clock.monotonicMs() + (flush.mock.calls.length * row.writingMs) / 60,
    after: (ms, action) => clock.after(ms, action),
  });
  for (const listener of listeners) flushScheduler.gather(listener);
  await clock.advance(0);
  expect(flush).toHaveBeenCalledTimes(60);
  for (const listener of listeners) flushScheduler.gather(listener);
  await clock.advance(row.pauseMs - 1);
  expect(flush).toHaveBeenCalledTimes(60);
  await clock.advance(1);
  expect(flush).toHaveBeenCalledTimes(120);
});
