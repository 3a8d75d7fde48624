// Counts the terms that nobody needed (P7). A leader that runs is never deposed, and one that is
// gone is replaced in one term, nine times in ten. A term that a leader asks for is a transfer.
import type { Checker, ObservedRaftMessage, Report } from "../../observer.ts";

const NO_NEEDLESS_ELECTION = "no needless election";
const REPEATED_SHARE_MAX = 0.1;

export class NeedlessElections implements Checker {
  readonly property = NO_NEEDLESS_ELECTION;
  /** The raft id of the newest leader that has been heard. */
  leaderId = 0;
  transfers = 0;
  readonly #report: Report;
  #term = 0;
  #transferTerm = 0;
  #elections = 0;
  readonly #electionsByFailover: number[] = [];

  constructor(report: Report) {
    this.#report = report;
  }

  onRaftMessageSent({ type, from, term }: ObservedRaftMessage): void {
    if (type === "MsgTimeoutNow") this.#transferTerm = term + 1;
    if (type === "MsgApp" && term === this.#term) this.leaderId = from;
    if (type !== "MsgVote" || term <= this.#term) return;
    this.#term = term;
    if (term === this.#transferTerm) this.transfers += 1;
    else this.#elections += 1;
  }

  startCounting(): void {
    this.#elections = 0;
    this.transfers = 0;
  }

  /** The leader has run, and been within reach, since `startCounting`. */
  checkCalm(): void {
    if (this.#elections > 0) this.#fail(`${this.#elections} elections beside a living leader`);
    if (this.transfers > 1) this.#fail(`the leader moved ${this.transfers} times`);
  }

  /** One leader has gone since `startCounting`. Returns the number of needless elections. */
  countFailover(): number {
    this.#electionsByFailover.push(this.#elections);
    return Math.max(0, this.#elections - 1);
  }

  checkFailovers(): void {
    const all = this.#electionsByFailover;
    const repeated = all.filter((elections) => elections > 1);
    if (repeated.length > REPEATED_SHARE_MAX * all.length) {
      this.#fail(`the failovers took ${all.join(", ")} terms`);
    }
  }

  #fail(detail: string): void {
    this.#report({ property: this.property, detail });
  }
}
