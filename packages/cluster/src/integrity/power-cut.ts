// An honest disk loses nothing in a power cut, but one whose write cache lies does. So a node then
// gives a server with a longer log time to turn up. This only delays its vote, because that server
// may never come back (P6).
import type { LogReach } from "@parley/protocol";
import type { Logger, LogPosition } from "../ports.ts";
import { endOf, isBefore } from "../positions.ts";

export const POWER_CUT_DELAY_MS = 5_000;

export class PowerCutDelay {
  readonly #logger: Logger;
  readonly #met = new Set<number>();
  #waitedMs = 0;
  #hasWarned = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** The delay begins again with each new peer, since that one may complete a majority. */
  meet(raftId: number): void {
    if (!this.#met.has(raftId)) this.#waitedMs = 0;
    this.#met.add(raftId);
  }

  /** `mayVote` is false if the node's claim keeps it waiting in any case. */
  tick(elapsedMs: number, mayVote: boolean): void {
    if (this.#met.size > 0) this.#waitedMs += elapsedMs;
    if (!this.#isOver || !mayVote || this.#hasWarned) return;
    this.#hasWarned = true;
    const text =
      "after a power cut, no peer has shown that this log has its last writes: voting without " +
      "proof. If the disk ignores syncs, acknowledged writes may be lost";
    this.#logger.warn({ event: "unproven" }, text);
  }

  /**
   * `otherVoters` is undefined if this node doesn't know them. `claimed` are the ends that logs had
   * before any damage. They count too, since a repair may yet restore those logs.
   */
  allows(
    candidate: LogPosition,
    otherVoters: readonly number[] | undefined,
    reaches: ReadonlyMap<number, LogReach>,
    claimed: readonly LogPosition[],
  ): boolean {
    const hasHeardAll = otherVoters?.every((raftId) => tellsEnd(reaches.get(raftId))) ?? false;
    const ends = [...reaches.values().map(endOf), ...claimed];
    const isNewest = ends.every((end) => !isBefore(candidate, end));
    return this.#isOver || (hasHeardAll && isNewest);
  }

  get #isOver(): boolean {
    return this.#waitedMs >= POWER_CUT_DELAY_MS;
  }
}

/** The hello of a damaged log shows only the part before the damage. Its claim has the end. */
function tellsEnd(reach: LogReach | undefined): boolean {
  return reach !== undefined && (!reach.doubt?.needed || reach.claim !== undefined);
}
