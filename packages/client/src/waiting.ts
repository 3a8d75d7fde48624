// Ways to wait: for a time, for events, for one result.
import { ParleyError } from "@parley/protocol";
import type { Clock, Timer } from "./ports.ts";
import { TIMING } from "./timing.ts";

/** A timer that can be set again and again, and is pending at most once. */
export class Alarm {
  readonly #clock: Clock;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isSet(): boolean {
    return this.#timer !== undefined;
  }

  set(delayMs: number, action: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#clock.after(delayMs, () => {
      this.#timer = undefined;
      action();
    });
  }

  /** For a node's deadline. A client that was stalled reads its answers before it blames one. */
  setPatiently(delayMs: number, action: () => void): void {
    const dueMs = this.#clock.monotonicMs() + delayMs;
    this.set(delayMs, () => {
      const lateMs = this.#clock.monotonicMs() - dueMs;
      if (lateMs < TIMING.stalledMs) action();
      else this.set(TIMING.stalledMs, action);
    });
  }

  setIfIdle(delayMs: number, action: () => void): void {
    if (!this.isSet) this.set(delayMs, action);
  }

  cancel(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}

/** Returns a trigger. All its calls in one turn run `action` once, in a microtask. */
export function coalesced(action: () => void): () => void {
  let isQueued = false;
  const run = () => {
    isQueued = false;
    action();
  };
  return () => {
    // Node's queueMicrotask costs several times as much.
    if (!isQueued) void Promise.resolve().then(run);
    isQueued = true;
  };
}

export type Listener<T> = (value: T) => void;

export class Listeners<T> extends Set<Listener<T>> {
  /** Returns a function that removes the listener. */
  listen(listener: Listener<T>): () => void {
    this.add(listener);
    return () => void this.delete(listener);
  }

  emit(value: T): void {
    for (const listener of this) listener(value);
  }
}

export interface Resolvers<T> {
  promise: Promise<T>;
  resolve(value: T): void;
  reject(error: unknown): void;
}

/** `Promise.withResolvers`, which Node 20 and older browsers lack. */
export function withResolvers<T>(): Resolvers<T> {
  const parts = {} as Resolvers<T>;
  parts.promise = new Promise((resolve, reject) => {
    parts.resolve = resolve;
    parts.reject = reject;
  });
  return parts;
}

/** A promise that listens to `signal` until it is settled. */
export class Deferred<T> {
  readonly promise: Promise<T>;
  readonly #resolve: (value: T) => void;
  readonly #reject: (error: ParleyError) => void;
  readonly #stopListening: (() => void) | undefined;

  constructor(signal: AbortSignal | undefined, onAbort: () => void) {
    const { promise, resolve, reject } = withResolvers<T>();
    this.promise = promise;
    this.#resolve = resolve;
    this.#reject = reject;
    signal?.addEventListener("abort", onAbort, { once: true });
    this.#stopListening = signal && (() => signal.removeEventListener("abort", onAbort));
  }

  settle(outcome: T | ParleyError): void {
    this.#stopListening?.();
    if (outcome instanceof ParleyError) this.#reject(outcome);
    else this.#resolve(outcome);
  }
}
