// What a virtual disk has of a raft log, for the checkers. It follows the writes that the log
// acknowledges, and is read anew from the sectors whenever a process has died.
import type { LogPosition, LogWrite, NodeIdentity } from "@parley/cluster";
import { isBefore } from "@parley/cluster/positions";
import { EMPTY_HARD_STATE, type Entry, type HardState, NO_BYTES } from "@parley/raft";
import type { SurvivingLog } from "@parley/store/segments";

/** Sees the log as it changes; for the checkers. */
export interface DiskObserver {
  /** A write was handed over (not durable yet). */
  onWrite(write: LogWrite): void;
  /** The log is about to be cut off at its beginning. */
  onCompact(): void;
  /** The identity is durable. */
  onIdentity(identity: NodeIdentity): void;
  /** The log begins anew at a position that the chat file has. */
  onInstalled(): void;
  /** The term of a committed entry, of which this disk may never have had a copy. */
  committedTerm(index: number): number;
  /** The log has lost something that it acknowledged, although the disk kept its word. */
  onBroken(detail: string): void;
}

export interface LogImage {
  readonly hardState: HardState;
  readonly entries: readonly Entry[];
}

export function endOf(entries: readonly Entry[]): LogPosition {
  return { index: entries.length, term: entries.at(-1)?.term ?? 0 };
}

export class DurableLog implements LogImage {
  readonly #observer: DiskObserver;
  identity: NodeIdentity | undefined;
  hardState: HardState = EMPTY_HARD_STATE;
  /** The commit index that is sure to outlive a crash. A newer one may wait for the next entry. */
  syncedCommit = 0;
  /** The node has forgotten everything up to here. */
  compacted: LogPosition = { index: 0, term: 0 };
  /** Which chat file is current. */
  generation = 1;
  /** entries[i] is at index i + 1. The compacted ones are kept for the checkers alone. */
  entries: Entry[] = [];
  /** What the log was before a fault took from it, until it has made up for that. */
  forgotten: LogImage | undefined;

  constructor(observer: DiskObserver) {
    this.#observer = observer;
  }

  /** With what a fault took: others may still count on it. */
  get synced(): readonly Entry[] {
    const before = this.forgotten?.entries;
    return before !== undefined && before.length > this.entries.length ? before : this.entries;
  }

  /** Returns how many entries were replaced. */
  write({ hardState, entries }: LogWrite): number {
    const kept = (entries[0]?.index ?? this.entries.length + 1) - 1;
    const replaced = this.entries.length - kept;
    this.entries.length = kept;
    for (const entry of entries) this.entries.push(entry);
    this.hardState = hardState ?? this.hardState;
    if (entries.length > 0) this.syncedCommit = this.hardState.commit;
    if (!this.isBehind(this.forgotten)) this.forgotten = undefined;
    return replaced;
  }

  isBehind(other: LogImage | undefined): boolean {
    if (other === undefined) return false;
    const isOlder = this.hardState.term < other.hardState.term;
    return isOlder || isBefore(endOf(this.entries), endOf(other.entries));
  }

  identify(identity: NodeIdentity | undefined): void {
    const isNew = identity?.bootstrap !== undefined && this.identity?.bootstrap === undefined;
    this.identity = identity;
    if (isNew) this.#observer.onIdentity(identity);
  }

  /** The log begins after `compacted`, and has nothing after `lastIndex`. */
  restart(compacted: LogPosition, lastIndex: number, hardState: HardState): void {
    this.entries = this.entries.slice(0, lastIndex);
    for (let index = this.compacted.index + 1; index <= compacted.index; index++) {
      const term = this.#observer.committedTerm(index) || compacted.term;
      if (this.entries[index - 1]?.term === term) continue;
      this.entries[index - 1] = { type: "EntryNormal", term, index, data: NO_BYTES };
    }
    this.compacted = compacted;
    this.hardState = hardState;
    this.syncedCommit = hardState.commit;
    if (!this.isBehind(this.forgotten)) this.forgotten = undefined;
  }

  /** Takes over what a start would find. */
  read({ state, last, readFrom }: SurvivingLog): void {
    const { compacted, hardState, chatGeneration, identity } = state;
    const { forgotten } = this;
    this.restart(compacted, compacted.index, hardState);
    while (this.entries.length < last.index) {
      const found = readFrom(this.entries.length + 1);
      if ("damagedIndex" in found) throw new Error(found.found);
      for (const entry of found) this.entries.push(entry);
    }
    this.forgotten = this.isBehind(forgotten) ? forgotten : undefined;
    this.generation = chatGeneration;
    this.identify(identity);
  }
}
