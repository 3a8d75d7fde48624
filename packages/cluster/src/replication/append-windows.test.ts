import type { Entry } from "@parley/raft";
import { expect, test } from "vitest";
import { APPEND_WINDOW, AppendWindows } from "./append-windows.ts";

const { step, max } = APPEND_WINDOW;
const entries = [{ data: new Uint8Array(step) } as Entry];

/** The window after twenty rounds, over a line of 100 ms that needs `stepMs` for each message. */
function windowAfterCatchingUp(stepMs: number) {
  let nowMs = 0;
  const windows = new AppendWindows({ monotonicMs: () => nowMs });
  let bytes = step;
  for (let round = 0, index = 0; round < 20; round += 1) {
    const count = bytes / step;
    for (let at = 0; at < count; at += 1) windows.sent({ to: 2, index: index + at, entries });
    index += count;
    nowMs += 100 + count * stepMs;
    bytes = windows.acknowledged({ from: 2, index });
  }
  return { windows, bytes };
}

test("a follower's window opens on a wide line, and stays small on a thin one", () => {
  expect(windowAfterCatchingUp(1).bytes).toBe(max);
  expect(windowAfterCatchingUp(100).bytes).toBeLessThanOrEqual(4 * step);
  expect(windowAfterCatchingUp(1_000).bytes).toBe(step);
});

test("entries that are sent again start with a small window", () => {
  const { windows } = windowAfterCatchingUp(1);
  for (const index of [5_000, 5_001, 5_000]) windows.sent({ to: 2, index, entries });
  expect(windows.acknowledged({ from: 2, index: 5_001 })).toBe(2 * step);
});
