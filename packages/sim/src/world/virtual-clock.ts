// A clock that stands still until a test moves it. Between two timers everything that was resolved
// gets to run, as it would on a real loop.
import type { Clock, Timer } from "@parley/cluster";
import { Scheduler } from "./scheduler.ts";

/** Lets all promise reactions run that are due. */
export function drain(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

export class VirtualClock implements Clock {
  readonly #scheduler = new Scheduler();

  monotonicMs(): number {
    return 1_000 + this.#scheduler.nowUs / 1_000;
  }

  wallMs(): number {
    return 1_790_000_000_000 + this.monotonicMs();
  }

  after(delayMs: number, action: () => void): Timer {
    return this.#scheduler.after(delayMs * 1_000, action);
  }

  /** Timers that are still to fire. */
  get armed(): number {
    return this.#scheduler.pending;
  }

  /** Moves time on by `ms`, doing what is due in order. */
  async advance(ms: number): Promise<void> {
    const untilUs = Math.ceil(this.#scheduler.nowUs + ms * 1_000);
    await drain();
    while (this.#scheduler.runNext(untilUs)) await drain();
  }

  /** Moves time on, a step at a time, until the condition holds; fails after a virtual minute. */
  async until(condition: () => boolean): Promise<void> {
    const latestMs = this.monotonicMs() + 60_000;
    await drain();
    while (!condition()) {
      if (this.monotonicMs() > latestMs)
        throw new Error("the condition did not come true in a minute");
      await this.advance(1);
    }
  }

  /** Runs until the promise is settled and gives its result. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    let settled = false;
    promise.then(
      () => {
        settled = true;
      },
      () => {
        settled = true;
      },
    );
    await this.until(() => settled);
    return promise;
  }
}
