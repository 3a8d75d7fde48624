import { setTimeout as pause } from "node:timers/promises";

/** Polling takes CPU time from the servers. */
export const LOOK_AGAIN_MS = 100;

/** Waits for a condition; the bound is generous, for slow machines. */
export async function until(
  condition: () => boolean | Promise<boolean>,
  what: string,
  boundMs = 100_000,
): Promise<void> {
  const deadline = performance.now() + boundMs;
  for (let waitMs = 10; !(await condition()); waitMs = Math.min(2 * waitMs, LOOK_AGAIN_MS)) {
    if (performance.now() > deadline) throw new Error(`waited ${boundMs} ms for ${what}`);
    await pause(waitMs);
  }
}
