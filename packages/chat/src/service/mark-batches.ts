// Each message draws a read mark from everybody who sees it, and nobody waits for those. So the
// marks of quiet sessions are proposed together, and share a sync and a transaction.
import type { Clock, Timer } from "./ports.ts";
import type { SessionRegistry } from "./session-registry.ts";

export const HELD_MS_MAX = 250;
/** Clients pause for longer after a slow answer, so an overloaded node gets fewer marks. */
const OVERLOADED_HELD_MS_MAX = 2_000;
/** A send queues behind the marks before it, so a large batch is proposed in slices. */
export const SLICE_SESSIONS = 32;
export const SLICE_EVERY_MS = 25;
/** Beyond so many slices they grow, since a mark must come before its message is pushed. */
const SLICES_MAX = 24;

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
        ? OVERLOADED_HELD_MS_MAX - SLICES_MAX * SLICE_EVERY_MS
        : HELD_MS_MAX;
    this.#timer = this.#clock.after(heldMs - (this.#clock.wallMs() % heldMs), () => {
      this.#timer = undefined;
      const batch = [...this.#holders];
      this.#holders.clear();
      this.#release(batch, Math.max(SLICE_SESSIONS, Math.ceil(batch.length / SLICES_MAX)));
    });
  }

  #release(batch: MarkHolder[], sliceSize: number): void {
    for (const holder of batch.splice(0, sliceSize)) holder.releaseMarks();
    if (batch.length > 0) this.#clock.after(SLICE_EVERY_MS, () => this.#release(batch, sliceSize));
  }
}
