// Lets imported messages into the log. Between distant nodes an account's fixed share would leave
// apply idle for most of each round trip. So this share grows, until a commit takes twice as long
// as without a queue. That is also how long other messages then wait.
import { CongestionWindow, type InFlight } from "@parley/protocol";
import { FairQueue, type Job } from "./fair-queue.ts";
import type { Clock } from "./ports.ts";

/** Enough for the largest request. */
const SHARES_MAX = 4;

export class ImportQueue extends FairQueue {
  readonly #clock: Clock;
  readonly #window: CongestionWindow;
  readonly #inFlight = new Map<Job, InFlight>();

  constructor(clock: Clock, shareMin: number) {
    super(clock, shareMin);
    this.#clock = clock;
    this.#window = new CongestionWindow({ step: shareMin, max: SHARES_MAX * shareMin, queueMs: 0 });
  }

  started(job: Job): void {
    this.#inFlight.set(job, this.#window.sent(job.cost, this.#clock.monotonicMs()));
  }

  /** Call it before `finish`. */
  ended(job: Job, outcome: "applied" | "failed"): void {
    const window = this.#window;
    const sent = this.#inFlight.get(job) as InFlight;
    this.#inFlight.delete(job);
    if (outcome === "failed") window.lost(sent);
    else window.acknowledged(sent, this.#clock.monotonicMs(), window.baseMs);
    this.share = window.size;
  }
}
