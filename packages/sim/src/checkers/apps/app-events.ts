// What an app is owed, modelled from the log: an event for each message and reaction in its bot's
// rooms since it first connected. It gets each at least once, and first tries go in order. With the
// strict order, none is handled before the one before it. None is given up without its retries.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { Event, LIMITS } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Checker, Report } from "../../observer.ts";
import { type AppliedCommand, FirstApplied } from "../shared/first-applied.ts";

export const APP_AT_LEAST_ONCE = "apps: at least once";
export const APP_IN_ORDER = "apps: in order";
export const APP_FEW_REPEATS = "apps: few repeats";
export const APP_RETRIED = "apps: retried before it is given up";

const TRIES = 4;

type Numbered = { readonly number: number; readonly revision: number };

export class AppEvents implements Checker {
  readonly property = APP_AT_LEAST_ONCE;
  /** The bot is in these before its app connects, and stays. */
  readonly roomIds = new Set<number>();
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  /** By revision, the chat's age at which the event began to wait. */
  readonly #open = new Map<number, number>();
  readonly #caused = new Set<number>();
  /** By number, the revision of each event that the app has acknowledged. */
  readonly #handled = new Map<number, number>();
  /** By revision, how often the event was offered. */
  readonly #tries = new Map<number, number>();
  readonly #revisions = new Map<number, number>();
  /** By revision, the index at which the log learned that. */
  readonly #recordedAt = new Map<number, number>();
  /** By id, the room of each of the bot's scheduled posts. */
  readonly #scheduled = new Map<number, number>();
  #isListening = false;

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  get someOpen(): number | undefined {
    return this.#open.keys().next().value;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const entry of this.#first.of(batch, entries)) {
      if (entry.applied.outcome.kind === "ok") this.#follow(entry);
    }
  }

  /** An event that the app will always ignore is owed no more. */
  onOffered({ number, revision }: Numbered, isIgnored: boolean): void {
    const untried = this.#open.keys().find((one) => !this.#tries.has(one)) ?? revision;
    if (untried < revision) {
      this.#say(
        APP_IN_ORDER,
        `the event of revision ${revision} is tried before that of ${untried}`,
      );
    }
    this.#tries.set(revision, (this.#tries.get(revision) ?? 0) + 1);
    this.#revisions.set(number, revision);
    if (!isIgnored) return;
    this.#open.delete(revision);
    this.#coverage.add("app-events-ignored");
  }

  /** The app has acknowledged an event, on a link that it opened at the revision `since`. */
  onHandled({ number, revision }: Numbered, since: number, isStrict: boolean): void {
    const what = `the event of revision ${revision}`;
    const skipped = this.someOpen ?? revision;
    if (!this.#caused.has(revision)) this.#say(APP_AT_LEAST_ONCE, `nothing has caused ${what}`);
    if (isStrict && skipped < revision)
      this.#say(APP_IN_ORDER, `${what} overtakes that of ${skipped}`);
    if ((this.#recordedAt.get(revision) ?? since) < since) {
      this.#say(APP_FEW_REPEATS, `${what} is repeated, though the cursor had passed it`);
    }
    this.#coverage.add(this.#handled.has(number) ? "app-events-repeated" : "app-events");
    this.#open.delete(revision);
    this.#handled.set(number, revision);
  }

  #follow({ command: { op }, applied, ageMs }: AppliedCommand): void {
    // When the clocks leap ahead, the backlog's bound may drop what waits.
    for (const [revision, sinceMs] of this.#open) {
      if (ageMs - sinceMs > LIMITS.appBacklogMsMax) this.#open.delete(revision);
    }
    if (op?.$case === "connectApp") this.#isListening = true;
    else if (op?.$case === "acknowledgeAppEvents") {
      for (const [number, revision] of this.#handled) {
        const isNamed = number <= op.value.number || op.value.settled.includes(number);
        if (isNamed && !this.#recordedAt.has(revision))
          this.#recordedAt.set(revision, applied.index);
      }
      for (const number of op.value.ignored) this.#giveUp(this.#revisions.get(number) ?? 0);
    } else if (op?.$case === "schedulePost") this.#scheduled.set(applied.index, op.value.roomId);
    else if (
      op?.$case === "fireLater" ||
      op?.$case === "send" ||
      op?.$case === "post" ||
      (op?.$case === "updatePost" && !op.value.partial) ||
      op?.$case === "react"
    ) {
      const roomId = op.$case === "fireLater" ? this.#scheduled.get(op.value.id) : op.value.roomId;
      if (!this.#isListening || !this.roomIds.has(roomId ?? 0)) return;
      // A retry tells nobody anything.
      const told = applied.deliveries.map(({ event }) => Event.decode(event).event?.$case);
      if (!told.includes("message") && !told.includes("messageChanged")) return;
      this.#open.set(applied.index, ageMs);
      this.#caused.add(applied.index);
    }
  }

  #giveUp(revision: number): void {
    const tries = this.#tries.get(revision) ?? 0;
    if (tries < TRIES)
      this.#say(APP_RETRIED, `the event of revision ${revision} had ${tries} tries`);
    this.#open.delete(revision);
  }

  #say(property: string, detail: string): void {
    this.#report({ property, detail });
  }
}
