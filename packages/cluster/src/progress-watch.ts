// Whether this node keeps up with its leader. One that waits for a copy of the chat file applies nothing for as long
// as that takes, while the others go on.
import type { Clock } from "./ports.ts";

/** A node that has applied nothing for this long, though there is something to apply, is stuck. */
const STUCK_MS = 500;

/** No more than this counts between two looks: a process that was held up itself had no chance to apply anything. */
const LOOK_MS_MAX = 100;

export class ProgressWatch {
  readonly #clock: Clock;
  #applied = -1;
  #lookedMs: number;
  #stillMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lookedMs = clock.monotonicMs();
  }

  get isStuck(): boolean {
    return this.#stillMs >= STUCK_MS;
  }

  /** To be called now and then; true when it has just been found to be stuck. */
  look(applied: number, committed: number): boolean {
    const was = this.isStuck;
    const now = this.#clock.monotonicMs();
    const isStill = applied === this.#applied && committed > applied;
    this.#stillMs = isStill ? this.#stillMs + Math.min(now - this.#lookedMs, LOOK_MS_MAX) : 0;
    this.#applied = applied;
    this.#lookedMs = now;
    return this.isStuck && !was;
  }
}
