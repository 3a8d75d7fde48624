// Each message draws a read mark from everybody who sees it, and nobody waits for those. So the
// marks of quiet sessions are proposed together, and share a sync and a transaction.
import type { Clock, Timer } from "./ports.ts";

export const HELD_MS_MAX = 250;

export interface MarkHolder {
  releaseMarks(): void;
}

export class MarkBatches {
  readonly #clock: Clock;
  readonly #holders = new Set<MarkHolder>();
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Nodes whose clocks agree release at the same moment, and so share rounds too. */
  add(holder: MarkHolder): void {
    this.#holders.add(holder);
    this.#timer ??= this.#clock.after(HELD_MS_MAX - (this.#clock.wallMs() % HELD_MS_MAX), () => {
      this.#timer = undefined;
      for (const one of this.#holders) one.releaseMarks();
      this.#holders.clear();
    });
  }
}
