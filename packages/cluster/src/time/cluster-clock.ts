// Any server's clock may be years off, this one's too. So commands are stamped with the median of
// the voters' clocks, and clients are told the same.

import type { Members } from "../membership/members.ts";
import type { Clock, ClusterPorts, Logger, Timer } from "../ports.ts";

/** A difference in time that an operator should hear of. */
export const DIFFERS_MS = 60_000;
const UNITS = [
  ["days", 86_400_000],
  ["hours", 3_600_000],
  ["minutes", 60_000],
] as const;

interface Needs {
  readonly logger: Logger;
  readonly ports: Pick<ClusterPorts, "clock" | "machine">;
  readonly members: Pick<Members, "raftId" | "membership">;
  /** What a peer's clock says by now, going by its last frame. */
  readonly liveness: { clockOf(peerId: number): number | undefined };
}

export class ClusterClock implements Clock {
  readonly #node: Needs;
  readonly #own: Clock;
  #isOff = false;

  constructor(node: Needs) {
    this.#node = node;
    this.#own = node.ports.clock;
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
    for (const voter of this.#node.members.membership.voters) {
      const ms = this.clockOf(voter);
      if (ms !== undefined) said.push(ms);
    }
    said.sort((a, b) => a - b);
    const middle = said.length / 2;
    const high = said[Math.floor(middle)] ?? this.#own.wallMs();
    if (!Number.isInteger(middle)) return high;
    // Of two medians, the one nearer to the state's date wins.
    const low = said[middle - 1] ?? high;
    const { dateMs } = this.#node.ports.machine;
    return Math.abs(high - dateMs) < Math.abs(low - dateMs) ? high : low;
  }

  clockOf(raftId: number): number | undefined {
    const { members, liveness } = this.#node;
    return raftId === members.raftId ? this.#own.wallMs() : liveness.clockOf(raftId);
  }

  /** Negative if the server's clock is behind; 0 if it is unknown. */
  aheadMs(raftId: number): number {
    const ms = this.clockOf(raftId);
    return ms === undefined ? 0 : Math.round(ms - this.wallMs());
  }

  differs(raftId: number): boolean {
    return Math.abs(this.aheadMs(raftId)) >= DIFFERS_MS;
  }

  /** Such as "3 hours ahead of"; empty if it does not differ. */
  differenceOf(raftId: number): string {
    const ms = this.aheadMs(raftId);
    return this.differs(raftId) ? `${spanText(ms)} ${ms > 0 ? "ahead of" : "behind"}` : "";
  }

  warnIfOff(): void {
    const difference = this.differenceOf(this.#node.members.raftId);
    if ((difference !== "") === this.#isOff) return;
    this.#isOff = !this.#isOff;
    const text = this.#isOff
      ? `this server's clock is ${difference} cluster time; fix whichever is wrong`
      : "this server's clock is back in sync";
    this.#node.logger.warn({ event: "clock" }, text);
  }
}

/** Such as "3 hours", whatever the sign. */
export function spanText(ms: number): string {
  const lengthMs = Math.abs(ms);
  const [unit, unitMs] = UNITS.find(([, one]) => lengthMs >= 2 * one) ?? ["seconds", 1_000];
  return `${Math.round(lengthMs / unitMs)} ${unit}`;
}
