// Use prolongs a sign-in. Each node notes which of the sign-ins that it serves are due, and
// proposes them together a moment later. No request waits for that.

import { NOBODY } from "../actor.ts";
import { commandOf } from "../commands.ts";
import { RENEWALS_MAX } from "../features/sign-ins.ts";
import { RENEWALS_SINCE } from "../state-version.ts";
import type { ServiceParts } from "./context.ts";
import type { Timer } from "./ports.ts";

const GATHER_MS = 1_000;
const QUORUM_MS_MAX = 5_000;

export class Renewals {
  readonly #parts: ServiceParts;
  /** Each stays until its renewal is applied, so a failover loses none. */
  readonly #due = new Set<number>();
  /** Set until the proposal has an outcome. */
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(parts: ServiceParts) {
    this.#parts = parts;
  }

  noteUse(sessionId: number): void {
    if (!this.#isDue(sessionId)) return;
    this.#due.add(sessionId);
    this.#arm();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #isDue(sessionId: number): boolean {
    const { tuning, replica } = this.#parts;
    const { time, stateVersion } = replica.accessCache;
    if (tuning.tokenTtlMs !== 0 || stateVersion < RENEWALS_SINCE) return false;
    const session = replica.accessCache.session(sessionId);
    if (session === undefined || session.expiresAtMs === session.expiresAtMsMax) return false;
    const leftMs = session.expiresAtMs - time.ageMs;
    return leftMs > 0 && leftMs <= tuning.signInIdleMs - tuning.signInRenewalMs;
  }

  #arm(): void {
    if (this.#isClosed || this.#due.size === 0) return;
    this.#timer ??= this.#parts.clock.after(GATHER_MS, () => this.#propose());
  }

  #propose(): void {
    const { tuning, replica, clock } = this.#parts;
    // Another node may have been first.
    for (const id of this.#due) if (!this.#isDue(id)) this.#due.delete(id);
    const sessionIds = [...this.#due].slice(0, RENEWALS_MAX);
    const goOn = () => {
      this.#timer = undefined;
      this.#arm();
    };
    if (sessionIds.length === 0) goOn();
    else {
      const draft = { sessionIds, idleMs: tuning.signInIdleMs, lifeMsMax: tuning.signInMsMax };
      replica.propose(commandOf("renewSessions", draft, NOBODY), {
        deadlineMs: clock.monotonicMs() + QUORUM_MS_MAX,
        onApplied: goOn,
        onFailed: goOn,
      });
    }
  }
}
