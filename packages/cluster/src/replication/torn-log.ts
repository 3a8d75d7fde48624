// A disk whose newest writes were torn when the power went, and may have been acknowledged before (P9). Until it is known what they
// can have been, this node helps nobody to lead who may lack them: it gives no vote, and asks for none. Others tell it by their hellos how far their logs
// reach.
//
// It is known once a leader has brought this log up to date, or once voters that are a majority without this one have spoken: what was
// acknowledged stands in one of their logs, so whoever has no shorter log than they all may win. All this takes PROOF_MS at the most: the only
// server that has the longest log may never come back, and the cluster must go on without it (P6).
import type { LogReach } from "@parley/protocol";
import type { ConfState, RawNode } from "@parley/raft";
import type { NodePorts } from "../ports.ts";

const PROOF_MS = 5_000;

interface LogEnd {
  readonly term: number;
  readonly index: number;
}

export class TornLog {
  readonly #ports: Pick<NodePorts, "clock" | "logger" | "logStore">;
  readonly #untilMs: number;
  /** Where the logs of others end, by raft id. */
  readonly #ends = new Map<number, LogEnd>();
  #isOver = false;

  constructor(ports: Pick<NodePorts, "clock" | "logger" | "logStore">) {
    this.#ports = ports;
    this.#untilMs = ports.clock.monotonicMs() + PROOF_MS;
    ports.logger.warn(
      { event: "torn" },
      "the power went while the log was written: this server helps nobody to lead until the others have told that nothing acknowledged was lost",
    );
  }

  introduced(raftId: number, { lastTerm, lastIndex }: LogReach): void {
    this.#ends.set(raftId, { term: lastTerm, index: lastIndex });
  }

  /** To be called now and then; `lastTerm`: of this log. */
  look({ lead, term, id }: Pick<RawNode, "lead" | "term" | "id">, lastTerm: number): void {
    // Whoever leads has all that was decided. So has a log with an entry of its leader's term; and what it had acknowledged in this term, the
    // leader's hello has told.
    if (lead === id || (this.#ends.has(lead) && lastTerm === term)) this.#end();
  }

  /** Whether a server whose log ends there may be helped to lead, this one included. */
  allows(candidate: LogEnd, self: number, { voters, votersOutgoing }: ConfState): boolean {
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
    if (this.#ports.clock.monotonicMs() < this.#untilMs) return false;
    this.#ports.logger.warn(
      { event: "unproven" },
      "the newest writes of the log were torn, and the servers that are here can't tell whether they had been acknowledged: this one votes without proof",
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

function isBefore(one: LogEnd, other: LogEnd): boolean {
  return one.term < other.term || (one.term === other.term && one.index < other.index);
}
