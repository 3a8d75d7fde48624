/** Where the entries of a log in segments stand, and how they are read back. */
import type { DamagedEntry, LogPosition } from "@parley/cluster/ports";
import type { Entry } from "@parley/raft";
import { ENTRY_OVERHEAD_BYTES } from "./entry-codec.ts";
import { LogIndex, type LogRuns } from "./log-index.ts";
import { SECTOR_BYTES } from "./log-sectors.ts";
import type { RaftState } from "./raft-state.ts";
import type { OpenedLog } from "./segment-recovery.ts";

/** What the log is without its first entries. */
export type LogCut = Pick<RaftState, "compacted" | "logRest" | "logBegin">;
/** See `readEntries`. */
export type ReadGroups = (
  runs: LogRuns,
  lo: number,
  hi: number,
  bytesMax: number,
) => Promise<Entry[] | DamagedEntry>;

/** Groups that are read at once. */
const READ_GROUPS_MAX = 4_096;

export class StoredEntries {
  last: LogPosition;
  private readonly index: LogIndex;
  /** Of the group that the log's beginning cuts in two. */
  private rest: readonly Entry[];
  private readonly readGroups: ReadGroups;

  constructor({ state, lastIndex, lastTerm, runs }: OpenedLog, readGroups: ReadGroups) {
    this.last = { index: lastIndex, term: lastTerm };
    this.index = new LogIndex(runs);
    this.rest = state.logRest;
    this.readGroups = readGroups;
  }

  /** Bytes that they take on disk. */
  get byteLength(): number {
    let bytes = this.index.sectorCount * SECTOR_BYTES;
    for (const { data } of this.rest) bytes += ENTRY_OVERHEAD_BYTES + data.byteLength;
    return bytes;
  }

  /** They replace the log from the first one's index on. */
  add(entries: readonly Entry[], place: number, sectors: number): void {
    const [first] = entries;
    const last = entries.at(-1);
    if (first === undefined || last === undefined) return;
    this.index.add(first.index, place, sectors);
    this.last = { index: last.index, term: last.term };
  }

  /** Entries lo … hi - 1, which are there: at least one, ending early at about `bytesMax`. */
  async read(lo: number, hi: number, bytesMax: number): Promise<Entry[] | DamagedEntry> {
    const firstOfGroups = this.index.firsts[0] ?? hi;
    if (lo >= firstOfGroups) return await this.inGroups(lo, hi, bytesMax);
    const found: Entry[] = [];
    let left = bytesMax;
    for (const entry of this.rest) {
      if (entry.index < lo || entry.index >= Math.min(hi, firstOfGroups)) continue;
      left -= ENTRY_OVERHEAD_BYTES + entry.data.byteLength;
      if (found.length > 0 && left < 0) return found;
      found.push(entry);
    }
    if (hi <= firstOfGroups || left <= 0) return found;
    const more = await this.inGroups(firstOfGroups, hi, left);
    return "damagedIndex" in more ? found : [...found, ...more];
  }

  private inGroups(lo: number, hi: number, bytesMax: number): Promise<Entry[] | DamagedEntry> {
    const at = this.index.find(lo);
    const end = Math.min(hi, this.index.firsts[at + READ_GROUPS_MAX] ?? hi);
    return this.readGroups(this.index.slice(at, READ_GROUPS_MAX), lo, end, bytesMax);
  }

  /**
   * The log without the entries up to `index`, or up to the next one that can be read, which is `indexMax` at the most; undefined = none can.
   * `end`: the place behind the newest group.
   */
  async without(index: number, indexMax: number, end: number): Promise<LogCut | undefined> {
    const at = this.index.find(index);
    const next = this.index.firsts[at + 1] ?? this.last.index + 1;
    const found = await this.read(index, next, Number.POSITIVE_INFINITY);
    if ("damagedIndex" in found) {
      return next <= indexMax ? await this.without(next, indexMax, end) : undefined;
    }
    const [position, ...logRest] = found;
    if (position === undefined) return undefined;
    const compacted = { index: position.index, term: position.term };
    return { compacted, logRest, logBegin: this.index.places[at + 1] ?? end };
  }

  /** The log is that now. */
  cut({ compacted, logRest, logBegin }: LogCut): void {
    const gone = this.index.places.findIndex((place) => place >= logBegin);
    this.index.drop(gone < 0 ? this.index.places.length : gone);
    this.rest = logRest;
    const isEmpty = this.index.firsts.length === 0 && logRest.length === 0;
    if (isEmpty) this.last = compacted;
  }
}
