// What a virtual disk has synced of a raft log, and how that can be damaged.
import type { LogAge, LogPosition, LogState, LogWrite, NodeIdentity } from "@parley/cluster";
import { EMPTY_HARD_STATE, type Entry, type HardState } from "@parley/raft";
import { type LogInstall, StorageError } from "@parley/store";
import type { Prng } from "./prng.ts";

export type Step =
  | { readonly kind: "identity"; readonly identity: NodeIdentity }
  | { readonly kind: "compact"; readonly index: number; readonly dataFloor: number }
  | { readonly kind: "age"; readonly age: LogAge }
  | { readonly kind: "install"; readonly install: LogInstall }
  | { readonly kind: "write"; readonly write: LogWrite };

export interface Written {
  readonly step: Step;
  /** A witness's state that becomes durable together with the step. */
  readonly witness: Uint8Array | undefined;
}

/** Sees the log as it changes; for the checkers. */
export interface DiskObserver {
  /** A write was handed over (not durable yet). */
  onWrite(write: LogWrite): void;
  /** The write is durable, whether or not anybody has been told. */
  onDurable(write: LogWrite): void;
  /** The log is about to be cut off at its beginning. */
  onCompact(): void;
  /** The identity is durable. */
  onIdentity(identity: NodeIdentity): void;
  /** A copy of the chat file took the log's place up to an index. */
  onInstalled(): void;
  /** The term of a committed entry, of which this disk may never have had a copy. */
  committedTerm(index: number): number;
}

export interface DiskCounts {
  /** Syncs that covered several writes. */
  syncsShared: number;
  /** Entries that took the place of others. */
  entriesReplaced: number;
  truncations: number;
  unsyncedWritesLost: number;
  unsyncedWritesKept: number;
  tornGroups: number;
  /** See `forgetsNewest`. */
  acknowledgedGroupsTorn: number;
}

export class DurableLog {
  readonly #name: string;
  readonly #observer: DiskObserver;
  readonly #counts: DiskCounts;
  identity: NodeIdentity | undefined;
  hardState: HardState = EMPTY_HARD_STATE;
  /** The node has forgotten everything up to here. */
  compacted: LogPosition = { index: 0, term: 0 };
  dataFloor = 0;
  age: LogAge = { index: 0, ageMs: 0 };
  /** Which chat file is current. */
  generation = 1;
  /** What a witness has in the place of a chat file. */
  witness: Uint8Array | undefined;
  /** The newest group was torn, and nobody has vouched for the log in one since. */
  isUnproven = false;
  /** entries[i] is at index i + 1. The compacted ones are kept for the checkers alone. */
  readonly entries: Entry[] = [];
  usedBytes = 0;
  #beforeDamage: readonly Entry[] | undefined;
  /** What the log was before its newest group, if that did nothing but make it longer. */
  #beforeNewest: { readonly length: number } | undefined;
  #isDamaged = false;
  /** The next group is to say that the log is whole. */
  #isProven = false;

  constructor(name: string, observer: DiskObserver, counts: DiskCounts) {
    this.#name = name;
    this.#observer = observer;
    this.#counts = counts;
  }

  /** With what damage took: until the node starts again, what it said of that is on its way. */
  get synced(): readonly Entry[] {
    return this.#beforeDamage ?? this.entries;
  }

  get sizeBytes(): number {
    return sizeOf(this.entries.slice(this.compacted.index));
  }

  recover(): LogState {
    if (this.#isDamaged) {
      const found = `entries from index ${this.entries.length + 1} on are damaged or missing`;
      throw new StorageError("wiped", this.#name, `${this.#name}: ${found}`);
    }
    this.#beforeDamage = undefined;
    this.#beforeNewest = undefined;
    this.#isProven = false;
    return this.state();
  }

  state(): LogState {
    const { identity, hardState, compacted, dataFloor, age, isUnproven, entries } = this;
    return {
      identity,
      hardState,
      compactedIndex: compacted.index,
      compactedTerm: compacted.term,
      lastIndex: entries.length,
      lastTerm: entries.at(-1)?.term ?? 0,
      dataFloor,
      age,
      isUnproven,
    };
  }

  noteProven(): void {
    this.#isProven = true;
  }

  /** Nothing can be read from some entry on. Returns the last index left, if anything was lost. */
  damage(random: Prng): number | undefined {
    const { entries, compacted, hardState } = this;
    const kept = entries.length - compacted.index;
    if (kept === 0) return undefined;
    this.#isDamaged = true;
    this.#beforeDamage = [...entries];
    entries.length = compacted.index + random.int(kept);
    // A commit index is lost together with its entries.
    this.hardState = { ...hardState, commit: Math.min(hardState.commit, entries.length) };
    return entries.length;
  }

  /** Tears the newest group, unless the node knows it to be committed: it may have applied it. */
  forgetNewest(): void {
    const before = this.#beforeNewest;
    const { entries, hardState } = this;
    if (before === undefined || hardState.commit > before.length) return;
    this.#beforeDamage = [...entries];
    entries.length = before.length;
    this.isUnproven = true;
    this.#counts.acknowledgedGroupsTorn += 1;
  }

  write(group: readonly Written[]): void {
    const { length } = this.entries;
    const isOnlyLonger = group.every(
      ({ step }) => step.kind === "write" && (step.write.entries[0]?.index ?? length + 1) > length,
    );
    const before = isOnlyLonger ? { length } : undefined;
    for (const written of group) this.#apply(written);
    // A change of the commit index alone is no group.
    if (before?.length !== this.entries.length) this.#beforeNewest = before;
    if (this.#isProven) this.isUnproven = false;
  }

  #apply({ step, witness }: Written): void {
    this.usedBytes += stepBytes(step);
    if (witness !== undefined) this.witness = witness;
    switch (step.kind) {
      case "identity":
        this.identity = step.identity;
        this.#observer.onIdentity(step.identity);
        return;
      case "compact":
        this.#compact(step.index, step.dataFloor);
        return;
      case "age":
        this.age = step.age;
        return;
      case "install":
        this.#install(step.install);
        return;
    }
    const { hardState, entries } = step.write;
    const first = entries[0];
    if (first !== undefined) {
      if (first.index > this.entries.length + 1) {
        throw new Error(`${this.#name}: a hole in the log before index ${first.index}`);
      }
      this.#counts.entriesReplaced += this.entries.length - (first.index - 1);
      this.entries.length = first.index - 1;
      this.entries.push(...entries);
    }
    if (hardState !== undefined) this.hardState = hardState;
    this.#observer.onDurable(step.write);
  }

  #compact(index: number, dataFloor: number): void {
    this.dataFloor = Math.max(this.dataFloor, dataFloor);
    const entry = this.entries[index - 1];
    if (entry === undefined) throw new Error(`${this.#name}: compacts to ${index}, past its end`);
    if (index <= this.compacted.index) return;
    this.usedBytes -= sizeOf(this.entries.slice(this.compacted.index, index));
    this.compacted = { index, term: entry.term };
    this.#counts.truncations += 1;
  }

  #install({ generation, position, hardState, witness }: LogInstall): void {
    if (witness !== undefined) this.witness = witness;
    const { index, term } = position;
    if (index < this.compacted.index) throw new Error(`${this.#name}: a copy leaves a gap`);
    const own = this.entries[index - 1];
    const continues = own?.term === term;
    this.usedBytes -= sizeOf(this.entries.slice(this.compacted.index, index));
    if (!continues) this.entries.length = Math.min(this.entries.length, index);
    for (let at = 1; at <= index; at++) {
      const committed = this.#observer.committedTerm(at);
      if (this.entries[at - 1]?.term === committed) continue;
      const data = new Uint8Array(0);
      this.entries[at - 1] = { type: "EntryNormal", term: committed, index: at, data };
    }
    this.compacted = position;
    this.generation = generation;
    const known = hardState ?? this.hardState;
    this.hardState = { ...known, commit: Math.max(known.commit, index) };
    this.#observer.onInstalled();
  }
}

export function stepBytes(step: Step): number {
  return step.kind === "write" ? 64 + sizeOf(step.write.entries) : 512;
}

function sizeOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entry.data.length + 32;
  return bytes;
}
