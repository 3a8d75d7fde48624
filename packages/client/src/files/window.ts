// How many bytes of a transfer are under way at once. They share the connection with the chat and
// its signs of life, so a slow line must get no more than it carries in about a second.
import { platformClock } from "../platform.ts";

const GROW_BELOW_MS = 400;
const SHRINK_ABOVE_MS = 1_200;

export class Window {
  bytes: number;
  readonly #least: number;
  readonly #most: number;
  readonly #nowMs: () => number;

  constructor(least: number, most: number, nowMs = platformClock.monotonicMs) {
    this.bytes = least;
    this.#least = least;
    this.#most = most;
    this.#nowMs = nowMs;
  }

  /** Waits for the requests of one window, and learns from how long they take. */
  async round<T>(requests: readonly Promise<T>[]): Promise<T[]> {
    const startMs = this.#nowMs();
    const answers = await Promise.all(requests);
    const tookMs = this.#nowMs() - startMs;
    if (tookMs < GROW_BELOW_MS) this.bytes = Math.min(this.#most, this.bytes * 2);
    if (tookMs > SHRINK_ABOVE_MS) this.bytes = Math.max(this.#least, this.bytes / 2);
    return answers;
  }
}

/** Cuts a range into parts of at most `step` bytes. */
export function partsOf(from: number, to: number, step: number): [from: number, to: number][] {
  return Array.from({ length: Math.ceil((to - from) / step) }, (_, at) => [
    from + at * step,
    Math.min(to, from + (at + 1) * step),
  ]);
}
