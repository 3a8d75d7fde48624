// Each message draws a read mark from everybody who sees it, and nobody waits for those. So the
// marks of quiet sessions are proposed together, and share a sync and a transaction.
import type { Clock, Timer } from "./ports.ts";
import type { SessionRegistry } from "./session-registry.ts";

export const HELD_MS_MAX = 250;
/** Clients pause for longer after a slow answer, so an overloaded node gets fewer marks. */
const OVERLOADED_HELD_MS_MAX = 2_000;

type Load = Pick<SessionRegistry, "isOverloaded" | "takeoverMs">;

export interface MarkHolder {
  releaseMarks(): void;
}

export class MarkBatches {
  readonly #clock: Clock;
  readonly #load: Load;
  readonly #holders = new Set<MarkHolder>();
  #timer: Timer | undefined;

  constructor(clock: Clock, load: Load) {
    this.#clock = clock;
    this.#load = load;
  }

  /** Nodes whose clocks agree release at the same moment, and so share rounds too. */
  add(holder: MarkHolder): void {
    this.#holders.add(holder);
    if (this.#timer !== undefined) return;
    // A client in a crowd waits for half of `takeoverMs` before it tries another node.
    const { isOverloaded, takeoverMs = 0 } = this.#load;
    const heldMs =
      isOverloaded && takeoverMs > 2 * OVERLOADED_HELD_MS_MAX
        ? OVERLOADED_HELD_MS_MAX
        : HELD_MS_MAX;
    this.#timer = this.#clock.after(heldMs - (this.#clock.wallMs() % heldMs), () => {
      this.#timer = undefined;
      for (const one of this.#holders) one.releaseMarks();
      this.#holders.clear();
    });
  }
}
