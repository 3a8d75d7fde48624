// Which second node is dialled beside the first, and when to look again: because the first is slow to
// answer, or for one that meets a goal. One after another is tried; then the search pauses.
import type { Welcome } from "@parley/protocol";
import type { AddressBook } from "./address-book.ts";
import type { Clock, Random, Timer } from "./ports.ts";
import { TIMING } from "./timing.ts";

/** A better node is wanted, and this is what makes one better. */
export interface Goal {
  readonly kind: "quorum" | "revision" | "leader";
  accepts(welcome: Welcome): boolean;
}

export interface HedgingOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly book: AddressBook;
  /** The node could not be reached, or does not meet the goal. */
  readonly onUnfit: (address: string) => void;
  /** The pause is over, and the goal not met: `next` has all nodes again. */
  readonly onDue: () => void;
}

export class Hedging {
  readonly #options: HedgingOptions;
  #goal: Goal | undefined;
  readonly #tried = new Set<string>();
  /** Ends the pause of a search that has a goal. */
  #timer: Timer | undefined;
  /** A slow node is no reason for a second one before this (monotonic). */
  #hedgeNotBeforeMs = 0;
  #hedgePauseMs: number = TIMING.hedgePauseMsMin;

  constructor(options: HedgingOptions) {
    this.#options = options;
  }

  /** Undefined = any node that answers sooner than the first will do. */
  get goal(): Goal | undefined {
    return this.#goal;
  }

  /** Begins anew with this goal. False = it is the goal already, or there is another one, which goes before a wish for the leader. */
  aim(goal: Goal): boolean {
    if (this.#goal?.kind === goal.kind) return false;
    if (this.#goal !== undefined && goal.kind === "leader") return false;
    this.dropGoal();
    this.#goal = goal;
    return true;
  }

  /** It is met or no longer matters. */
  dropGoal(): void {
    this.#goal = undefined;
    this.#tried.clear();
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Whether a second node may be dialled only because the first is slow. */
  mayHedge(): boolean {
    const sinceMs = this.#options.clock.monotonicMs() - this.#hedgeNotBeforeMs;
    if (sinceMs > TIMING.hedgeForgetMs) this.#hedgePauseMs = TIMING.hedgePauseMsMin;
    return sinceMs >= 0;
  }

  /** The address to dial beside `first`; undefined = all were tried, and the search pauses. */
  next(first: string): string | undefined {
    const { book, clock } = this.#options;
    const except = new Set([first, ...this.#tried]);
    const candidate = book.choose(clock.monotonicMs(), { avoid: first, except });
    if (candidate === undefined) {
      if (this.#goal === undefined) this.#tried.clear();
      this.#pause();
      return undefined;
    }
    if (candidate.waitMs === 0) return candidate.address;
    // It failed a moment ago; it is looked at again in the next search.
    this.unfit(candidate.address);
    return this.next(first);
  }

  /** It is not tried again in this search. */
  unfit(address: string): void {
    this.#tried.add(address);
    this.#options.onUnfit(address);
  }

  /** The second node did not answer sooner: the next time another one is asked. */
  inVain(address: string): void {
    this.#tried.add(address);
    this.#pause();
  }

  /** The second node answered sooner, and takes the first one's place. */
  won(): void {
    this.#tried.clear();
    this.#hedgePauseMs = TIMING.hedgePauseMsMin;
  }

  #pause(): void {
    const { clock, random } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#hedgeNotBeforeMs = nowMs + this.#hedgePauseMs / 2 + random.int(this.#hedgePauseMs);
    this.#hedgePauseMs = Math.min(TIMING.hedgePauseMsMax, this.#hedgePauseMs * 2);
    if (this.#goal === undefined || this.#timer !== undefined) return;
    const pauseMs = TIMING.seekPauseMs / 2 + random.int(TIMING.seekPauseMs);
    this.#timer = clock.after(pauseMs, () => {
      this.#timer = undefined;
      this.#tried.clear();
      this.#options.onDue();
    });
  }
}
