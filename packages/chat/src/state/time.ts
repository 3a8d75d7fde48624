// Replicated time. Commands carry the time that the servers agree on, but clocks can be set by
// years. So there are two times. The date is what people see, and follows the clocks both ways.
// The age counts how long the chat has run, and things expire by it.
import { STATE_VERSION_0_2_0_EARLY } from "../releases/0.2.0.ts";

/** Both in milliseconds; they are equal until a clock is set. */
export interface ChatTime {
  /** Since the Unix epoch. */
  readonly dateMs: number;
  /** Never goes back. */
  readonly ageMs: number;
}

/** A longer step means a clock was set or the chat was off. Leaders stamp more often than this. */
const STEP_MS_MAX = 24 * 60 * 60 * 1000;
/** Smaller steps back are ignored, since two leaders' clocks always differ a little. */
const BACK_MS_MIN = 2_000;

export function timeAfter(time: ChatTime, stampMs: number, stateVersion: number): ChatTime {
  const { dateMs, ageMs } = time;
  if (stateVersion < STATE_VERSION_0_2_0_EARLY) return timeOf(Math.max(ageMs, stampMs), 0);
  const stepMs = stampMs - dateMs;
  if (stepMs <= -BACK_MS_MIN || stepMs > STEP_MS_MAX) return { dateMs: stampMs, ageMs };
  const passedMs = Math.max(0, stepMs);
  return { dateMs: dateMs + passedMs, ageMs: ageMs + passedMs };
}

/** The date at which the chat will have this age, for people. */
export function dateAtAge(time: ChatTime, ageMs: number): number {
  // 0 would mean "never".
  return Math.max(1, ageMs + dateShift(time));
}

/** Stored with the age. It is 0 until a clock is set. */
export function dateShift({ dateMs, ageMs }: ChatTime): number {
  return dateMs - ageMs;
}

export function timeOf(ageMs: number, shiftMs: number): ChatTime {
  return { ageMs, dateMs: ageMs + shiftMs };
}
