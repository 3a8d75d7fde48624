// How old the log's entries are: what people have deleted stands there until they go. No date is asked for, as a machine's clock may be wrong; what
// counts is how long this node has run since it noted where the log ended. One such mark is enough: once it is as old as entries
// may be, they go up to it, and the next one is made at the log's end.
import type { Clock, LogAge, LogStore } from "../ports.ts";

/** How often in that time the age is noted for the next start. */
const NOTES = 10;

export class LogAging {
  readonly #clock: Clock;
  readonly #logStore: LogStore;
  readonly #periodMs: number;
  readonly #onFailed: (error: unknown) => void;
  #index: number;
  #sinceMs: number;
  #notedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    { index, ageMs }: LogAge,
    periodMs: number,
    ports: { readonly clock: Clock; readonly logStore: LogStore },
    onFailed: (error: unknown) => void,
  ) {
    this.#clock = ports.clock;
    this.#logStore = ports.logStore;
    this.#periodMs = periodMs;
    this.#onFailed = onFailed;
    this.#index = index;
    this.#sinceMs = ports.clock.monotonicMs() - ageMs;
  }

  /** Up to where entries are to go; undefined = none is old enough. */
  get dueIndex(): number | undefined {
    return this.#ageMs >= this.#periodMs ? this.#index : undefined;
  }

  /** They have been waited with for a third as long again. What came right after a mark waits for two of them, and is to go in time as well. */
  get isOverdue(): boolean {
    return this.#ageMs >= (4 / 3) * this.#periodMs;
  }

  /** What was due is gone, and the log ends at `index`. */
  restart(index: number): void {
    this.#index = index;
    this.#sinceMs = this.#clock.monotonicMs();
    this.#note();
  }

  /** To be called now and then. */
  check(): void {
    if (this.#clock.monotonicMs() >= this.#notedUntilMs) this.#note();
  }

  /** As it will be when it is noted again: a restart makes entries a little older, and never keeps them. */
  #note(): void {
    const stepMs = this.#periodMs / NOTES;
    this.#notedUntilMs = this.#clock.monotonicMs() + stepMs;
    const ageMs = Math.round(this.#ageMs + stepMs);
    this.#logStore.noteAge({ index: this.#index, ageMs }).catch(this.#onFailed);
  }

  get #ageMs(): number {
    return this.#clock.monotonicMs() - this.#sinceMs;
  }
}
