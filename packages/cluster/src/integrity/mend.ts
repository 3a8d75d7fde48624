// Repairs a damaged log from the node's own disk, before the core starts. The log can do without
// what the state has applied, and takes back the salvage that follows.
import { wipedDisk } from "../errors.ts";
import type { ClusterPorts, LogPosition, LogState } from "../ports.ts";
import { continuation, holds, isBefore } from "../positions.ts";
import type { Repairs } from "./repairs.ts";

export interface Mending {
  readonly ports: Pick<ClusterPorts, "logStore" | "store">;
  readonly repairs: Repairs;
  /** The state's position. */
  readonly applied: LogPosition;
  /** No other server votes. */
  readonly isAlone: boolean;
}

/** Afterwards the log reaches the state. Rejects with a WipedDisk if votes may be lost too. */
export async function mendLog(found: LogState, mending: Mending): Promise<LogState> {
  const { ports, applied, isAlone } = mending;
  if (found.doubt === undefined && applied.index <= found.lastIndex) return found;
  const { salvage = [] } = found;
  // A lone voter never replaces entries. Otherwise, what the node has applied was committed by its
  // present term, so that term's leader has it (Leader Completeness).
  const leaderHad = (term: number, last: LogPosition): boolean =>
    isAlone ||
    (term === found.hardState.term && last.index === applied.index && last.term === applied.term);
  let log = found;
  let entries = continuation(salvage, endOf(log), leaderHad);
  if (!holds(entries, applied) && !(await hasApplied(log, mending))) {
    await noteLoss(log, mending);
    await ports.store.checkpoint();
    const first = salvage.find((run) => holds(run, applied))?.[0];
    const { index, term } = first && first.index > log.compactedIndex ? first : applied;
    log = await ports.logStore.skipTo({ index, term });
    entries = continuation(salvage, endOf(log), leaderHad);
  }
  const last = entries.at(-1);
  if (last === undefined) return log;
  await ports.logStore.append({ hardState: undefined, entries });
  return { ...log, lastIndex: last.index, lastTerm: last.term };
}

export function endOf({ lastIndex, lastTerm }: Pick<LogState, "lastIndex" | "lastTerm">) {
  return { index: lastIndex, term: lastTerm };
}

async function hasApplied(log: LogState, { ports, applied }: Mending): Promise<boolean> {
  const { index, term } = applied;
  if (index <= Math.max(log.hardState.commit, log.compactedIndex)) return true;
  if (index > log.lastIndex) return false;
  const found = await ports.logStore.read(index, index + 1, 0);
  return !("damagedIndex" in found) && holds(found, { index, term });
}

/** The state may be the only sign that the log has lost its end. */
async function noteLoss(log: LogState, { ports, repairs, applied, isAlone }: Mending) {
  const { doubt, hardState, lastIndex } = log;
  if (doubt !== undefined && !isBefore(doubt.had, applied)) return;
  if (applied.term > hardState.term && !isAlone) {
    throw wipedDisk(`The log is in term ${hardState.term}, but the state in term ${applied.term}`);
  }
  if (doubt?.tail !== "lost") {
    const found = `the log ends at entry ${lastIndex}, but entry ${applied.index} was applied`;
    repairs.add({ file: "log", found });
  }
  const term = Math.max(hardState.term, applied.term);
  const needed = Math.max(doubt?.needed ?? 0, applied.index);
  await ports.logStore.append({ hardState: { ...hardState, term }, entries: [] });
  await ports.logStore.noteDoubt({ had: applied, needed, term, tail: "lost" });
}
