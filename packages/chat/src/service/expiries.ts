// Time passes in the state only with a command. So when something ends in an idle chat that people
// must be told of, the leader proposes one that does nothing else. Those are statuses, and sign-ins
// with a push subscription.
import { raiseStateVersionCommand } from "../commands.ts";
import { SUBSCRIBED } from "../features/push.ts";
import { timeAfter } from "../state/time.ts";
import type { ServiceParts } from "./context.ts";
import type { Timer } from "./ports.ts";

/** Clocks can be set, so it looks often instead of waiting for the end. */
const LOOK_MS = 1_000;
const PROPOSE_MS_MAX = 10_000;

type Parts = Pick<ServiceParts, "replica" | "clock" | "nodeId">;

export class Expiries {
  readonly #parts: Parts;
  #timer: Timer | undefined;
  #isProposing = false;
  #isClosed = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    const watch = () => this.#watch();
    parts.replica.onApplied({ onBatchEnd: watch, onJump: watch });
    watch();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  /** A chat with neither runs no timer. */
  #watch(): void {
    const { replica, clock } = this.#parts;
    const { statusEnds } = replica.accessCache;
    const pushSessions = SUBSCRIBED.in(replica.accessCache);
    if (this.#timer || this.#isClosed || statusEnds.size + pushSessions.size === 0) return;
    this.#timer = clock.after(LOOK_MS, () => {
      this.#timer = undefined;
      if (!this.#isProposing && this.#isDue()) this.#propose();
      this.#watch();
    });
  }

  #isDue(): boolean {
    const { replica, clock, nodeId } = this.#parts;
    if (replica.view().leaderId !== nodeId) return false;
    const nowMs = clock.wallMs();
    const { accessCache } = replica;
    if ([...accessCache.statusEnds.values()].some((untilMs) => untilMs <= nowMs)) return true;
    const { time, stateVersion } = accessCache;
    const { ageMs } = timeAfter(time, nowMs, stateVersion);
    return [...SUBSCRIBED.in(accessCache).keys()].some((id) => {
      const expiresAtMs = accessCache.session(id)?.expiresAtMs ?? 0;
      return time.ageMs < expiresAtMs && expiresAtMs <= ageMs;
    });
  }

  #propose(): void {
    const { replica, clock } = this.#parts;
    const done = () => {
      this.#isProposing = false;
    };
    this.#isProposing = true;
    replica.propose(raiseStateVersionCommand(replica.accessCache.stateVersion), {
      deadlineMs: clock.monotonicMs() + PROPOSE_MS_MAX,
      onApplied: done,
      onFailed: done,
    });
  }
}
