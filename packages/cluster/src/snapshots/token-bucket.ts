// Lets bytes go at a steady rate. Urgent callers go first, but never starve the others.
import type { MonotonicClock, Timer } from "../ports.ts";

/** Urgent turns in a row at most, so that other transfers do not time out. */
const AHEAD_MAX = 7;

interface Waiting {
  readonly sinceMs: number;
  readonly bytes: number;
  readonly go: () => void;
}

export class TokenBucket {
  readonly #clock: MonotonicClock;
  readonly #bytesPerMs: number;
  readonly #burstMs: number;
  readonly #urgent: Waiting[] = [];
  readonly #others: Waiting[] = [];
  #ahead = 0;
  /** When everything that was let go until now is paid for. */
  #paidMs: number;
  #timer: Timer | undefined;

  constructor(clock: MonotonicClock, bytesPerSecond: number, burstBytes: number) {
    this.#clock = clock;
    this.#bytesPerMs = bytesPerSecond / 1_000;
    this.#burstMs = burstBytes / this.#bytesPerMs;
    this.#paidMs = clock.monotonicMs();
  }

  /** Resolves when `bytes` may go, in the order of the calls among those that are as urgent. */
  take(bytes: number, isUrgent = false): Promise<void> {
    return new Promise((go) => {
      const queue = isUrgent ? this.#urgent : this.#others;
      queue.push({ sinceMs: this.#clock.monotonicMs(), bytes, go });
      this.#serve();
    });
  }

  /** Lets go what may, and chooses anew who is next: somebody more urgent may have come. */
  #serve(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const isOthersTurn = this.#urgent.length === 0 || this.#ahead >= AHEAD_MAX;
    const queue = isOthersTurn && this.#others.length > 0 ? this.#others : this.#urgent;
    const [next] = queue;
    if (next === undefined) return;
    const paidMs = Math.max(next.sinceMs, this.#paidMs) + next.bytes / this.#bytesPerMs;
    const letGo = () => {
      queue.shift();
      this.#paidMs = paidMs;
      this.#ahead = queue === this.#urgent && this.#others.length > 0 ? this.#ahead + 1 : 0;
      next.go();
      this.#serve();
    };
    const waitMs = paidMs - this.#burstMs - this.#clock.monotonicMs();
    if (waitMs <= 0) letGo();
    else this.#timer = this.#clock.after(waitMs, letGo);
  }
}
