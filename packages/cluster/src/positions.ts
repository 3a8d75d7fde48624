// Positions in a log, and what Log Matching says of them: two logs that share an entry share all
// before it, and entries of one term come from one log.
import type { Entry } from "@parley/raft";
import type { LogPosition } from "./ports.ts";

/** In the order that decides elections (Raft paper, 5.4.1). */
export function isBefore(one: LogPosition, other: LogPosition): boolean {
  return one.term < other.term || (one.term === other.term && one.index < other.index);
}

/** Whether a run of contiguous entries has this one. */
export function holds(run: readonly Entry[], { index, term }: LogPosition): boolean {
  return run[index - (run[0]?.index ?? 0)]?.term === term;
}

/**
 * The salvaged entries that are known to follow `last`. Adjacent indexes prove nothing where the
 * term changes, since the gap may have replaced `last`. `leaderHad` tells whether the leader of a
 * term is known to have had an entry all the same.
 */
export function continuation(
  salvage: readonly (readonly Entry[])[],
  last: LogPosition,
  leaderHad: (term: number, position: LogPosition) => boolean = () => false,
): Entry[] {
  for (const run of salvage) {
    const from = last.index + 1 - (run[0]?.index ?? 0);
    const next = run[from];
    const end = run.at(-1);
    if (next === undefined || end === undefined) continue;
    const follows =
      from > 0 ? holds(run, last) : next.term === last.term || leaderHad(next.term, last);
    if (follows) return [...run.slice(from), ...continuation(salvage, end, leaderHad)];
  }
  return [];
}
