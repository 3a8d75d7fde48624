// What has lately gone wrong with each app, for those who manage it. It stays out of the log, which
// a broken app would fill.
import { type AppFailure, dropOldest } from "@parley/protocol";

const BOTS_MAX = 1_000;
const PER_BOT_MAX = 20;
const TEXT_LENGTH_MAX = 200;
/** The same failure is noted no more often. */
const GAP_MS = 1_000;

export class AppFailures {
  /** By bot, oldest first, and each only once. */
  readonly #failures = new Map<number, Map<string, AppFailure>>();

  /** Returns it as it is kept, unless it is no news. */
  note(botId: number, given: AppFailure): AppFailure | undefined {
    const cut = (text: string) => text.slice(0, TEXT_LENGTH_MAX).toWellFormed();
    const failure = { what: cut(given.what), error: cut(given.error), atMs: given.atMs };
    const key = `${failure.what} ${failure.error}`;
    const own = this.#failures.get(botId) ?? new Map<string, AppFailure>();
    if (failure.atMs - (own.get(key)?.atMs ?? 0) < GAP_MS) return undefined;
    own.delete(key);
    dropOldest(own.set(key, failure), PER_BOT_MAX);
    dropOldest(this.#failures.set(botId, own), BOTS_MAX);
    return failure;
  }

  /** Newest first. */
  of(botId: number): AppFailure[] {
    return [...(this.#failures.get(botId)?.values() ?? [])].reverse();
  }
}
