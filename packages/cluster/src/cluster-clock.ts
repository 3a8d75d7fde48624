// What the servers' clocks say together. Any one of them may be years off, so a node believes none, its own neither: what it stamps
// commands with, and tells clients, is the median of the voters'.
import type { AccessCache, ChatTime } from "@parley/chat";
import type { Members } from "./membership/members.ts";
import type { PeerLiveness } from "./peers/peer-liveness.ts";
import type { Clock, Timer } from "./ports.ts";

const DIFFERS_MS = 60_000;
const UNITS = [
  ["days", 86_400_000],
  ["hours", 3_600_000],
  ["minutes", 60_000],
] as const;

export class ClusterClock implements Clock {
  readonly #own: Clock;
  readonly #members: Members;
  readonly #liveness: PeerLiveness;
  readonly #accessCache: AccessCache;

  /** `own`: this machine's. */
  constructor(own: Clock, members: Members, liveness: PeerLiveness, accessCache: AccessCache) {
    this.#own = own;
    this.#members = members;
    this.#liveness = liveness;
    this.#accessCache = accessCache;
  }

  monotonicMs(): number {
    return this.#own.monotonicMs();
  }

  after(delayMs: number, action: () => void): Timer {
    return this.#own.after(delayMs, action);
  }

  wallMs(): number {
    return Math.floor(this.#median());
  }

  #median(): number {
    const said: number[] = [];
    for (const voter of this.#members.membership.voters) {
      const ms = this.clockOf(voter);
      if (ms !== undefined) said.push(ms);
    }
    said.sort((a, b) => a - b);
    const middle = said.length / 2;
    const high = said[Math.floor(middle)] ?? this.#own.wallMs();
    if (!Number.isInteger(middle)) return high;
    // Of two that disagree, the one that fits what the chat had so far.
    const low = said[middle - 1] ?? high;
    const { dateMs } = this.#accessCache.time;
    return Math.abs(high - dateMs) < Math.abs(low - dateMs) ? high : low;
  }

  /** By how much a server's clock is ahead of that; below 0 = behind, 0 also where it is not known. */
  aheadMs(raftId: number): number {
    const ms = this.clockOf(raftId);
    return ms === undefined ? 0 : Math.round(ms - this.wallMs());
  }

  /** Whether somebody should look after a server's clock. */
  differs(raftId: number): boolean {
    return Math.abs(this.aheadMs(raftId)) >= DIFFERS_MS;
  }

  /** Such as "3 hours ahead of"; empty while it does not differ. */
  differenceOf(raftId: number): string {
    if (!this.differs(raftId)) return "";
    const aheadMs = this.aheadMs(raftId);
    return `${spanText(aheadMs)} ${aheadMs > 0 ? "ahead of" : "behind"}`;
  }

  /** What a server's own clock says; undefined = not known. */
  clockOf(raftId: number): number | undefined {
    return raftId === this.#members.raftId ? this.#own.wallMs() : this.#liveness.clockOf(raftId);
  }
}

/** How long that is, forward or back: "3 hours". */
function spanText(ms: number): string {
  const lengthMs = Math.abs(ms);
  const [unit, unitMs] = UNITS.find(([, one]) => lengthMs >= 2 * one) ?? ["seconds", 1_000];
  return `${Math.round(lengthMs / unitMs)} ${unit}`;
}

/** What there is to say when the chat's time did not just pass; undefined = nothing. */
export function timeLeap(before: ChatTime, after: ChatTime): string | undefined {
  const byMs = after.dateMs - before.dateMs - (after.ageMs - before.ageMs);
  if (before.dateMs === 0 || Math.abs(byMs) < DIFFERS_MS) return undefined;
  return byMs > 0
    ? `the chat's time went ${spanText(byMs)} forward: it was off, or a clock was set`
    : `the chat's time went ${spanText(byMs)} back: a clock was set`;
}
