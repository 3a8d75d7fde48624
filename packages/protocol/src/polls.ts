import type { Poll } from "./generated/messages.ts";

/** `nowMs` is the servers' time. No event tells that a closing time has passed. */
export function isPollClosed({ closed, closesAtMs }: Poll, nowMs: number): boolean {
  return closed || (closesAtMs > 0 && closesAtMs <= nowMs);
}
