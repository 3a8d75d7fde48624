// A power cut tore the newest writes, and they may have been acknowledged (P9). This node must not
// help elect anybody who lacks them, so at first it neither votes nor campaigns.
//
// The doubt ends when a leader has updated this log. Or a majority without this node says in its
// hellos where its logs end: one of them has all that was committed, so a candidate that is behind
// none may win. The wait is bounded, since the longest log may never come back (P6).
import type { LogReach } from "@parley/protocol";
import type { ConfState, RawNode } from "@parley/raft";
import type { ClusterPorts, LogPosition } from "../ports.ts";

const PROOF_MS = 5_000;

export class TornLog {
  readonly #ports: ClusterPorts;
  #untilMs: number;
  #hasHeardMajority = false;
  /** Where the logs of others end, by raft id. */
  readonly #ends = new Map<number, LogPosition>();
  #isOver = false;

  constructor(ports: ClusterPorts) {
    this.#ports = ports;
    this.#untilMs = ports.clock.monotonicMs() + PROOF_MS;
    ports.logger.warn(
      { event: "torn" },
      "power was lost during a log write: this server won't vote until its peers confirm that nothing acknowledged was lost",
    );
  }

  introduced(raftId: number, { lastTerm, lastIndex }: LogReach): void {
    this.#ends.set(raftId, { term: lastTerm, index: lastIndex });
  }

  look({ lead, term, id }: Pick<RawNode, "lead" | "term" | "id">, lastTerm: number): void {
    // A leader has every committed entry, and so has a log with an entry of the leader's term. The
    // leader's hello said what this node had acknowledged in that term.
    if (lead === id || (this.#ends.has(lead) && lastTerm === term)) this.#end();
  }

  /** Whether a server whose log ends there may be helped to lead, this one included. */
  allows(candidate: LogPosition, self: number, { voters, votersOutgoing }: ConfState): boolean {
    if (this.#isOver) return true;
    const halves = [voters, votersOutgoing].filter((half) => half.length > 0);
    const isKnown =
      halves.length > 0 &&
      halves.every((half) => {
        const told = half.filter((id) => id !== self && this.#ends.has(id));
        return told.length > half.length / 2;
      });
    const isBehind = [...this.#ends.values()].some((end) => isBefore(candidate, end));
    if (isKnown && !isBehind) return true;
    const nowMs = this.#ports.clock.monotonicMs();
    // The longest log may have come just in time. It gets a whole wait to win.
    if (isKnown && !this.#hasHeardMajority) this.#untilMs = nowMs + PROOF_MS;
    this.#hasHeardMajority ||= isKnown;
    if (nowMs < this.#untilMs) return false;
    this.#ports.logger.warn(
      { event: "unproven" },
      "the last log writes were torn, and the reachable servers can't tell whether they were acknowledged: voting without proof",
    );
    this.#end();
    return true;
  }

  #end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#ports.logStore.noteProven();
  }
}

function isBefore(one: LogPosition, other: LogPosition): boolean {
  return one.term < other.term || (one.term === other.term && one.index < other.index);
}
