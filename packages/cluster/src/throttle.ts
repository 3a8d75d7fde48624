// Work that nobody waits for is done at most once in a few milliseconds. On a quiet node that is
// at once. On a busy one it piles up meanwhile, and one wake-up serves many messages.
import type { Clock, Timer } from "./ports.ts";

export const THROTTLE_MS = 10;

export class Throttle {
  readonly #clock: Clock;
  readonly #askAgain: () => void;
  #dueMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(clock: Clock, askAgain: () => void) {
    this.#clock = clock;
    this.#askAgain = askAgain;
  }

  /** Whether to do the work now. If not, `askAgain` is called in time. */
  allows(): boolean {
    if (this.#timer !== undefined) return false;
    const now = this.#clock.monotonicMs();
    if (now >= this.#dueMs) {
      this.#dueMs = now + THROTTLE_MS;
      return true;
    }
    this.#timer = this.#clock.after(Math.ceil(this.#dueMs - now), () => {
      this.#timer = undefined;
      this.#dueMs = Number.NEGATIVE_INFINITY;
      this.#askAgain();
    });
    return false;
  }
}
