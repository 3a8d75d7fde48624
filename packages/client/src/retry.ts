// Which errors deserve another attempt, and after how long.
import type { ParleyError, Reason } from "@parley/protocol";
import type { Random } from "./ports.ts";
import { TIMING } from "./timing.ts";

/** The write may be in a log despite the error. */
export const INCONCLUSIVE: ReadonlySet<Reason> = new Set([
  "OUTCOME_UNKNOWN",
  "SHUTTING_DOWN",
  "DEADLINE_EXCEEDED",
  "CANCELLED",
]);

/** Try another node. One that confirms no write may reach the leader, yet have a hung disk. */
export const NODE_FAULTS: ReadonlySet<Reason> = new Set([
  "SHUTTING_DOWN",
  "NOT_READY",
  "WITNESS",
  "OUTCOME_UNKNOWN",
]);

const TRANSIENT: ReadonlySet<Reason> = new Set([
  ...INCONCLUSIVE,
  ...NODE_FAULTS,
  "NOT_LEADER",
  "NO_QUORUM",
  "BEHIND",
  "RATE_LIMITED",
  "OVERLOADED",
  "DISK_FULL",
  "WITNESS_LOG_FULL",
  "CREDENTIALS_CHANGED",
]);

export function isTransient(error: ParleyError): boolean {
  return TRANSIENT.has(error.reason) || error.retryAfterMs > 0;
}

/**
 * Exponential backoff with jitter, so that requests refused together do not return together.
 * The node's delay is only a minimum: it does not know how many others will retry.
 */
export function retryDelayMs(error: ParleyError, attempts: number, random: Random): number {
  const doublingMs = Math.min(TIMING.retryMsMax, TIMING.retryMsMin * 2 ** Math.min(attempts, 10));
  const baseMs = Math.max(error.retryAfterMs, doublingMs);
  return baseMs + random.int(Math.ceil(baseMs / 4) + 1);
}
