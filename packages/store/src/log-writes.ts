/** Several writes as one group: whether they continue the log, and what they come to. */
import type { LogPosition, LogWrite } from "@parley/cluster/ports";
import type { Entry, HardState } from "@parley/raft";
import { StorageError } from "./errors.ts";

/** The log that the writes come to. */
export interface LogTail {
  readonly path: string;
  readonly hardState: HardState;
  readonly compacted: LogPosition;
  readonly lastIndex: number;
}

/**
 * Asserts the contract of the port: throws a StorageError `invalid`. Returns the lowest index that is written; infinity = no entry is.
 */
export function checkWrites(writes: readonly LogWrite[], log: LogTail): number {
  let { lastIndex } = log;
  let { term } = log.hardState;
  let lowest = Number.POSITIVE_INFINITY;
  for (const { hardState, entries } of writes) {
    if (hardState !== undefined) {
      if (hardState.term < term) refuse(log, `term ${hardState.term} follows ${term}`);
      term = hardState.term;
    }
    const [first] = entries;
    if (first === undefined) continue;
    const { index: compacted } = log.compacted;
    if (first.index <= compacted) {
      refuse(log, `entry ${first.index} is compacted: the log begins after ${compacted}`);
    }
    if (first.index > lastIndex + 1) {
      refuse(log, `entry ${first.index} does not continue a log that ends at ${lastIndex}`);
    }
    let next = first.index;
    for (const { index } of entries) {
      if (index !== next) refuse(log, "entries are not contiguous");
      next += 1;
    }
    lowest = Math.min(lowest, first.index);
    lastIndex = next - 1;
  }
  return lowest;
}

function refuse({ path }: LogTail, what: string): never {
  throw new StorageError("invalid", path, `${path}: ${what}`);
}

/** The one run of entries that replaces the log from its first index on, after all writes in their order. */
export function mergedEntries(writes: readonly LogWrite[]): readonly Entry[] {
  const [only] = writes;
  if (only !== undefined && writes.length === 1) return only.entries;
  const merged: Entry[] = [];
  for (const { entries } of writes) {
    const [first] = entries;
    const [start] = merged;
    if (first !== undefined && start !== undefined) {
      merged.length = Math.max(0, first.index - start.index);
    }
    for (const entry of entries) merged.push(entry);
  }
  return merged;
}

/** Whether a hard state says more than the commit index: a term or a vote must never be lost. */
export function isPromise(known: HardState, next: HardState | undefined): boolean {
  return next !== undefined && (next.term !== known.term || next.vote !== known.vote);
}
