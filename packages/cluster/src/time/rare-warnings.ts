// For what may happen thousands of times a second: logs each kind at once, then now and then.
import type { Clock, Logger } from "../ports.ts";

const INTERVAL_MS = 10_000;

export class RareWarnings {
  readonly #logger: Pick<Logger, "warn">;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #told = new Map<string, { readonly atMs: number; unsaid: number }>();

  constructor(logger: Pick<Logger, "warn">, clock: Pick<Clock, "monotonicMs">) {
    this.#logger = logger;
    this.#clock = clock;
  }

  /** There must be few kinds. `unsaid` counts the warnings skipped since the last line. */
  warn(kind: string, fields: object, message: string): void {
    const atMs = this.#clock.monotonicMs();
    const last = this.#told.get(kind);
    if (last !== undefined && atMs - last.atMs < INTERVAL_MS) {
      last.unsaid += 1;
      return;
    }
    this.#told.set(kind, { atMs, unsaid: 0 });
    this.#logger.warn({ ...fields, unsaid: last?.unsaid ?? 0 }, message);
  }
}
