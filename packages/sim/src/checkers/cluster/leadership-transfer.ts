// Leadership transfer (thesis, 3.10): the target is told to campaign only once it has the whole
// log. Otherwise the election fails or stalls, which a transfer is meant to avoid (P7).
import type { LogWrite } from "@parley/cluster";
import type { Entry } from "@parley/raft";
import type { Checker, ObservedRaftMessage, Report } from "../../observer.ts";
import { WrittenLogs } from "./written-logs.ts";

const PROPERTY = "leadership transfer";

type Acknowledgement = Pick<ObservedRaftMessage, "term" | "index">;

export class LeadershipTransfer implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #logs = new WrittenLogs();
  readonly #wiped = new Set<number>();
  /** The highest index that each node has acknowledged, in the last term in which it did. */
  readonly #acknowledged = new Map<number, Acknowledgement>();
  /** Those of them that a lying disk has lost since. */
  readonly #forgotten = new Map<number, Acknowledgement>();

  constructor(report: Report) {
    this.#report = report;
  }

  onRaftMessageSent({ type, from, to, term, index, reject }: ObservedRaftMessage): void {
    if (type === "MsgAppResp" && !reject) {
      const before = this.#acknowledged.get(from);
      if (before?.term !== term || before.index < index)
        this.#acknowledged.set(from, { term, index });
    }
    // The leader cannot know of a fresh wipe, and that id stays silent anyway (P9).
    if (type !== "MsgTimeoutNow" || this.#wiped.has(to)) return;
    // Before the message leaves, a deposed leader may already have stored its successor's entries.
    let last = this.#logs.lastIndex(from);
    while ((this.#logs.termAt(from, last) ?? 0) > term) last -= 1;
    if (this.#logs.termAt(to, last) === this.#logs.termAt(from, last)) return;
    // Nor can it know that a disk has lost what was acknowledged. The voters refuse that log.
    const forgotten = this.#forgotten.get(to);
    if (forgotten?.term === term && forgotten.index >= last) return;
    this.#report({
      property: PROPERTY,
      detail: `r${from} tells r${to} to take over in term ${term}, whose log ends at ${this.#logs.lastIndex(to)} and lacks ${last}`,
    });
  }

  onWiped(nodeId: number): void {
    this.#wiped.add(nodeId);
  }

  onLogWrite(nodeId: number, write: LogWrite): void {
    this.#logs.write(nodeId, write);
  }

  onInstalled(nodeId: number, log: readonly Entry[]): void {
    this.#logs.replace(nodeId, log);
  }

  onRestart(nodeId: number, log: readonly Entry[]): void {
    const acknowledged = this.#acknowledged.get(nodeId);
    if (acknowledged && acknowledged.index > log.length) this.#forgotten.set(nodeId, acknowledged);
    this.#logs.replace(nodeId, log);
  }
}
