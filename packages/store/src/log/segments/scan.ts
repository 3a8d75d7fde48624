/** Reads a whole log to find out whether it has lost anything (P9). DESIGN.md has the cases. */
import type { LogPosition } from "@parley/cluster/ports";
import type { Entry, HardState } from "@parley/raft";
import { segmentNumbers } from "../../files.ts";
import {
  endOf,
  type Group,
  groupAt,
  type IdentityStage,
  identityStage,
  nextBeginning,
  placeOf,
  type Segment,
  sectorOf,
  segmentOf,
} from "../codec.ts";
import type { RaftState } from "../raft-state.ts";
import { readSegment } from "./files.ts";
import { LogIndex } from "./log-index.ts";

export class LogScan {
  /** The raft file's state, updated by the groups. */
  readonly state: RaftState;
  index = new LogIndex();
  last: LogPosition;
  /** The place after the last whole group. */
  end: number;
  /** That group's entries. */
  newest: readonly Entry[] = [];
  /** A torn group may have been acknowledged, and no peer has vouched for this log since. */
  isUnproven = false;
  /** Damage that the log can do without, in words. */
  spared: string | undefined;
  /** What acknowledged data is missing, in words. The scan ends there. */
  loss: string | undefined;
  private identity: IdentityStage = 0;
  /** What follows the last whole group. */
  private remains: "none" | "torn" | "damaged" = "none";
  /** A group is missing, and no entries have followed yet. */
  private isBroken = false;

  constructor(dbPath: string, saved: RaftState) {
    this.state = { ...saved };
    const { index, term } = saved.logRest.at(-1) ?? saved.compacted;
    this.last = { index, term };
    this.end = saved.logBegin;
    for (const number of segmentNumbers(dbPath)) {
      if (number >= segmentOf(saved.logBegin)) this.read(readSegment(dbPath, number));
    }
    this.finish();
  }

  private read(segment: Segment): void {
    const { logBegin } = this.state;
    let sector = segment.number === segmentOf(logBegin) ? sectorOf(logBegin) : 1;
    while (sector < endOf(segment) && this.loss === undefined) {
      const found = groupAt(segment, sector);
      if (found.kind === "none") return;
      if (found.kind === "whole") {
        this.take(found.group, placeOf(segment.number, sector), found.end - sector);
        sector = found.end;
      } else {
        this.remains = found.kind;
        sector = nextBeginning(segment, sector + 1);
      }
    }
  }

  private take(group: Group, place: number, sectors: number): void {
    // `after` skips whatever an earlier process left torn.
    if (place !== this.end && group.after !== this.end) this.isBroken = true;
    this.remains = "none";
    const { hardState, identity, isUnproven, entries } = group;
    const [first] = entries;
    const last = entries.at(-1);
    if (first !== undefined && last !== undefined) {
      if (this.isBroken) this.spare(first);
      else if (first.index > this.last.index + 1) this.missFrom(this.last.index + 1);
      if (this.loss !== undefined) return;
      this.index.add(Math.max(first.index, this.state.compacted.index + 1), place, sectors);
      this.last = { index: last.index, term: last.term };
    }
    this.end = place + sectors;
    this.state.hardState = newer(this.state.hardState, hardState);
    this.identity = identity;
    this.isUnproven = isUnproven;
    this.newest = entries;
  }

  /** Everything before `next` is durably applied, or the log is not whole. */
  private spare(next: Entry): void {
    if (next.index > this.state.durableApplied) {
      this.missFrom(Math.min(this.last.index + 1, next.index));
      return;
    }
    this.spared = `entries before index ${next.index} are damaged or missing`;
    this.isBroken = false;
    this.state.compacted = { index: next.index, term: next.term };
    this.state.logRest = [];
    this.index = new LogIndex();
  }

  private missFrom(index: number): void {
    this.loss = `entries from index ${index} on are damaged or missing`;
  }

  private finish(): void {
    const { state, last } = this;
    if (this.isBroken || this.remains === "damaged") this.missFrom(last.index + 1);
    if (identityStage(state.identity) < this.identity) {
      this.loss ??= "the node's identity is missing";
    }
    if (this.end < state.logEnd.place) {
      this.loss ??= `the log ends at index ${last.index}, but index ${state.logEnd.index} was acknowledged`;
    }
    const firstInGroups = this.index.firsts[0] ?? Number.POSITIVE_INFINITY;
    state.logRest = state.logRest.filter((entry) => entry.index < firstInGroups);
    this.isUnproven ||= this.remains === "torn";
  }
}

/** The raft file may have a commit index that no group has yet. */
function newer(known: HardState, group: HardState): HardState {
  if (group.term < known.term) return known;
  return { ...group, commit: Math.max(group.commit, known.commit) };
}
