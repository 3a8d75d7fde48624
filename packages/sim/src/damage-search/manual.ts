// What docs/reference/damaged-disks.md promises for a state of the disks. It goes by what was
// written and what was damaged, and knows nothing of what a server makes of that.
import type { LogPosition } from "@parley/cluster";
import type { DamagedServer } from "./damage.ts";
import type { LogEntry, Write } from "./recording.ts";
import type { State } from "./states.ts";

/** The manual's sentences that let a cluster wait, or lose something. A test looks for them. */
export const EXCUSES = {
  "an entry is unreadable":
    "the cluster goes on within seconds if **each entry that a majority of the voters may have stored is still readable.**",
  "most ends are unknown":
    "So the cluster waits if a majority of the voters don't know where their logs ended, even if no entry is known to be missing.",
  "members are changing":
    "a majority of voters whose logs were no more up to date than the log that can be put together",
  "a loss left no trace":
    "Writes that were not noted yet were cut off, or overwritten with zeros. That looks like a crash before or during them.",
} as const;

/** Those that let a waiting cluster say something else than the first missing entry. */
export const OTHER_WORDS = {
  removed:
    'If the damage hides the end of a removal, the removed server still counts as a voter, and `status` says "won\'t vote until it hears from" it, with that number.',
  stateless:
    'A server that has lost its chat file and the start of its log has no status. If the cluster waits for what that server lacks, its log says "the state file is lost" instead. A lone server exits, and asks for a backup.',
  deposed:
    "If those servers have all dropped the newer leader's first entry from their logs, the former leader may name a later entry than the first missing one.",
} as const;

/** The one that lets a loss reach back before the write that vanished. */
export const EARLIER_LOSS =
  "That includes an earlier entry that was committed only together with the lost write. Without that write, the server may vote for a log that has another entry in its place.";

export type Excuse = keyof typeof EXCUSES;

export interface Expectation {
  /** Undefined = the cluster must repair itself. */
  readonly excuse: Excuse | undefined;
  /** What a waiting cluster may name. Each branch of the logs has its own first entry. */
  readonly firstMissing: readonly number[];
  /** The servers of which each sentence of OTHER_WORDS speaks. */
  readonly otherWords: Readonly<Record<keyof typeof OTHER_WORDS, readonly number[]>>;
  /** For each server that has lost writes without a trace, the first entry in them. */
  readonly tracelessFrom: ReadonlyMap<number, number>;
  /** The acknowledged entries from the first of those on, unless a peer can bring them in time. */
  readonly losable: readonly number[];
  /** The earlier entries of which EARLIER_LOSS speaks. */
  readonly replaceable: readonly number[];
  readonly areAcknowledgedReadable: boolean;
  readonly isLone: boolean;
}

/** A voter, as the manual sees it. */
interface Voter {
  readonly entries: readonly LogEntry[];
  readonly term: number;
  readonly knowsEnd: boolean;
  /** What it can read in its log, and what its chat file has applied. */
  readonly inLog: readonly LogPosition[];
  readonly applied: readonly LogPosition[];
  /** Undamaged, but in the part of the log that it may give up. */
  readonly givenUp: readonly LogPosition[];
}

/** The `late` servers start only after the others' wait after a power cut. */
export function expectationFor(state: State, late: readonly number[] = []): Expectation {
  const { electorates, ledger, removed } = state.recording;
  const waits = electorates.map((ids) => reasonToWait(state, ids)).filter((wait) => !!wait);
  const tracelessFrom = tracelessLosses(state);
  const voters = state.servers.map((server) => toVoter(server, state));
  const firstMissing = [...new Set(waits.flatMap((wait) => wait.firstMissing))];
  const lacksMissingEntry = (server: DamagedServer): boolean =>
    server.isChatLost && logBeginsAfter(server) >= Math.min(...firstMissing);
  return {
    excuse: tracelessFrom.size > 0 ? "a loss left no trace" : waits[0]?.excuse,
    firstMissing,
    otherWords: {
      removed: areMembersChanging(state.servers) ? removed : [],
      stateless: state.servers.filter(lacksMissingEntry).map(({ id }) => id),
      deposed: state.servers
        .filter((server) => isDeposedUnawares(server, state))
        .map(({ id }) => id),
    },
    tracelessFrom,
    losable: [...tracelessFrom].flatMap(([id, from]) => losableEntries(id, from, state, late)),
    replaceable: state.servers.flatMap((server) => {
      const lostFrom = tracelessFrom.get(server.id);
      return lostFrom === undefined ? [] : replaceableEntries(server, lostFrom, state, late);
    }),
    areAcknowledgedReadable: ledger.acknowledged.every((entry) => isReadable(entry, voters)),
    isLone: voters.length === 1,
  };
}

// ---- When the disks allow a repair -------------------------------------------------------------

function reasonToWait(
  state: State,
  ids: readonly number[],
): { readonly excuse: Excuse; readonly firstMissing: readonly number[] } | undefined {
  const servers = state.servers.filter(({ id }) => ids.includes(id));
  const voters = servers.map((server) => toVoter(server, state));
  const isMajority = (holds: (voter: Voter) => boolean): boolean =>
    voters.filter(holds).length > voters.length / 2;

  const isMissing = (entry: LogPosition): boolean =>
    !isReadable(entry, voters) && isMajority((voter) => mayHaveStored(voter, entry));
  const isGone = (entry: LogPosition): boolean =>
    !voters.some(({ givenUp }) => includes(givenUp, entry));
  // Entries that a server may give up can be missing or not, so the first lies in a range.
  const firstMissing = voters.flatMap(({ entries }) => {
    const missing = entries.filter(isMissing);
    const last = missing.find(isGone)?.index ?? Number.POSITIVE_INFINITY;
    return missing.map(({ index }) => index).filter((index) => index <= last);
  });
  const best = bestReadableLog(voters);
  const areEndsUnknown = isMajority(({ knowsEnd }) => !knowsEnd);
  if (areEndsUnknown) firstMissing.push(best.length + 1);
  if (firstMissing.length > 0) {
    const excuse = areEndsUnknown ? "most ends are unknown" : "an entry is unreadable";
    return { excuse, firstMissing };
  }

  const wasNoMoreUpToDate = ({ knowsEnd, term, entries }: Voter): boolean =>
    (knowsEnd || term < (best.at(-1)?.term ?? 0)) && compareLogs(entries, best) <= 0;
  // "That majority must include the server that can put that log together." What only a chat file
  // holds is of use to its own server alone.
  const canPutTogether = ({ applied }: Voter): boolean =>
    best.slice(applied.length).every((entry) => voters.some(({ inLog }) => includes(inLog, entry)));
  const isEnough =
    isMajority(wasNoMoreUpToDate) && voters.filter(wasNoMoreUpToDate).some(canPutTogether);
  if (isEnough || !areMembersChanging(servers)) return undefined;
  return { excuse: "members are changing", firstMissing: [best.length + 1] };
}

function mayHaveStored({ entries, knowsEnd, term }: Voter, entry: LogPosition): boolean {
  return includes(entries, entry) || (!knowsEnd && entry.term <= term);
}

function isReadable(entry: LogPosition, voters: readonly Voter[]): boolean {
  return voters.some(({ inLog, applied }) => includes(inLog, entry) || includes(applied, entry));
}

/** The most up-to-date log that can be put together. */
function bestReadableLog(voters: readonly Voter[]): readonly LogPosition[] {
  const logs = voters.map(({ entries }) => {
    const hole = entries.findIndex((entry) => !isReadable(entry, voters));
    return hole < 0 ? entries : entries.slice(0, hole);
  });
  return logs.sort(compareLogs).at(-1) ?? [];
}

/** A change is under way "until every voter's chat file has applied its last" entry. */
function areMembersChanging(servers: readonly DamagedServer[]): boolean {
  const appliedByAll = Math.min(...servers.map(({ chatIndex }) => chatIndex));
  return servers.some(({ log }) =>
    log.entries.some(({ index, isChangeOfMembers }) => isChangeOfMembers && index > appliedByAll),
  );
}

/** It has a stale entry where a newer term starts, and no log still has that start. */
function isDeposedUnawares({ log }: DamagedServer, { servers, recording }: State): boolean {
  const { acknowledged } = recording.ledger;
  const start = acknowledged.find(
    ({ index, term }) => term > (log.entries[index - 1]?.term ?? term),
  );
  if (start === undefined) return false;
  const newer = servers.filter((server) => includes(server.log.entries, start));
  return newer.every((server) => logBeginsAfter(server) >= start.index);
}

// ---- One server --------------------------------------------------------------------------------

function toVoter(server: DamagedServer, { recording }: State): Voter {
  const { log, machine, chatIndex } = server;
  const undamaged = log.writes.filter((write) => !isDamaged(server, write));
  const inLog = [...log.rest, ...undamaged.flatMap(({ entries }) => entries)];
  const keptAfter = givenUpTo(server);
  return {
    entries: log.entries,
    term: log.term,
    knowsEnd: recording.ending === "stop" || knowsEndAfterCrash(server),
    inLog: inLog.filter(({ index }) => index > keptAfter),
    applied: machine.chat.entries.slice(0, chatIndex),
    givenUp: inLog.filter(({ index }) => index <= keptAfter),
  };
}

function logBeginsAfter(server: DamagedServer): number {
  return Math.max(server.log.compactedIndex, givenUpTo(server));
}

/** After damage to what its chat file has synced: "the first readable entry after the damage". */
function givenUpTo(server: DamagedServer): number {
  const { writes, appliedForGood } = server.log;
  let upTo = 0;
  let isBehindDamage = false;
  for (const write of writes) {
    const isHit = isDamaged(server, write);
    isBehindDamage ||= isHit;
    for (const { index } of write.entries) {
      if (isBehindDamage && index <= appliedForGood) upTo = index;
      isBehindDamage = isHit;
    }
  }
  return upTo;
}

/** The manual's list, but for its last case: a write that looks unfinished counts as vanished. */
function knowsEndAfterCrash(server: DamagedServer): boolean {
  const { log, blows, missingSegments, chatIndex } = server;
  const visible = log.writes.slice(0, log.writes.length - vanishedWrites(server).length);
  const lastNoted = visible.findLastIndex(({ isNoted }) => isNoted);
  const lastReadable = visible.findLastIndex(
    (write) => write.entries.length > 0 && !isDamaged(server, write),
  );
  const hidesEnd = (write: Write, at: number): boolean =>
    at === lastNoted ? blows.get(write) === "zero" : !write.isNoted && isDamaged(server, write);
  const lastVisibleIndex = visible.flatMap(({ entries }) => entries).at(-1)?.index;
  return !(
    missingSegments.includes(log.segments.at(-1) ?? "") ||
    visible.some((write, at) => at > lastReadable && hidesEnd(write, at)) ||
    chatIndex > (lastVisibleIndex ?? log.entries.length)
  );
}

function isDamaged({ blows, missingSegments }: DamagedServer, write: Write): boolean {
  return blows.has(write) || missingSegments.includes(write.segment);
}

// ---- What the disks can't tell -----------------------------------------------------------------

/** The last writes of a log, if they were not noted and are zeros now. */
function vanishedWrites({ log, blows }: DamagedServer): readonly Write[] {
  const last = log.writes.findLastIndex((write) => write.isNoted || blows.get(write) !== "zero");
  return log.writes.slice(last + 1);
}

/** A write that never left its server is no loss: a crash may as well have come before it. */
function tracelessLosses({ servers, recording }: State): Map<number, number> {
  const losses = new Map<number, number>();
  for (const server of servers) {
    const isShared = (entry: LogPosition): boolean =>
      includes(recording.ledger.acknowledged, entry) ||
      servers.some((other) => other !== server && includes(other.log.entries, entry));
    const lost = vanishedWrites(server).flatMap(({ entries }) => entries);
    const first = lost.find(isShared);
    if (first !== undefined && knowsEndAfterCrash(server)) losses.set(server.id, first.index);
  }
  return losses;
}

/** "The wait after a power cut gives peers time to turn up." A killed server does not wait. */
function losableEntries(
  id: number,
  lostFrom: number,
  state: State,
  late: readonly number[],
): number[] {
  const { ending, ledger } = state.recording;
  const logs = ending === "power cut" ? bestLogsFor(id, state, late) : [[]];
  return ledger.acknowledged
    .filter((entry) => entry.index >= lostFrom && logs.some((log) => !includes(log, entry)))
    .map(({ index }) => index);
}

/** The best log of the servers that turn up during this one's wait, and that of all servers. */
function bestLogsFor(
  id: number,
  state: State,
  late: readonly number[],
): (readonly LogPosition[])[] {
  const inTime = state.servers.filter((other) => late.includes(id) || !late.includes(other.id));
  return [inTime, state.servers].map((running) =>
    bestReadableLog(running.map((server) => toVoter(server, state))),
  );
}

/**
 * What the server still has, but a more up-to-date log lacks. By Raft's rules, there is such a log
 * only if nothing before `lostFrom` has committed the entry. A loss needs that "none of that
 * helps", so that log must also be the best that the running servers can put together: either all
 * of them, or those that turn up during this server's wait.
 */
function replaceableEntries(
  { id, log }: DamagedServer,
  lostFrom: number,
  state: State,
  late: readonly number[],
): number[] {
  const kept = log.entries.slice(0, lostFrom - 1);
  const rivals = bestLogsFor(id, state, late).filter((best) => compareLogs(best, kept) > 0);
  return kept
    .filter((entry) => rivals.some((rival) => !includes(rival, entry)))
    .map(({ index }) => index);
}

// ---- Positions ---------------------------------------------------------------------------------

function includes(entries: readonly LogPosition[], { index, term }: LogPosition): boolean {
  return entries.some((entry) => entry.index === index && entry.term === term);
}

/** Above 0 if `a` is more up to date. */
function compareLogs(a: readonly LogPosition[], b: readonly LogPosition[]): number {
  return (a.at(-1)?.term ?? 0) - (b.at(-1)?.term ?? 0) || a.length - b.length;
}
