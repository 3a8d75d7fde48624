/**
 * What the core needs to read of durable state. Reads are synchronous, so an implementation keeps
 * what the core may ask for in memory (see `MemoryStorage`); writing is the application's business
 * and happens between two Ready structs.
 */
import type { ConfState, Entry, HardState, Index, NodeId, Snapshot, Term } from "./types.ts";

/** The position is below the first index: a snapshot has taken its place. */
export type Compacted = "compacted";
/**
 * The position is past the last index, or stored but not loaded. The latter is allowed only below
 * the applied index, which only lagging followers need. The leader retries on each heartbeat
 * response and on `retryAppends`.
 */
export type Unavailable = "unavailable";

export interface Storage {
  /**
   * The hard state last stored and the membership as of the *applied* index, read once on start.
   * `confState` must be the one that `applyConfChange` (or the snapshot) returned last.
   */
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /**
   * Entries of [lo, hi), fewer if they exceed `maxSize` bytes as `entrySize` counts them, but at
   * least one. `lo` is at least 1 and below `hi`; the array belongs to the caller.
   */
  entries(lo: Index, hi: Index, maxSize: number): readonly Entry[] | Compacted | Unavailable;
  /** The term of an entry in [firstIndex - 1, lastIndex]. */
  term(index: Index): Term | Compacted | Unavailable;
  /** Index of the first entry that `entries` can return; 1 for a log that never was compacted. */
  firstIndex(): Index;
  /** Index of the last stored entry (of the snapshot, if there is none after it). */
  lastIndex(): Index;
  /**
   * The newest snapshot, for a follower that the log can no longer catch up. A witness must keep
   * the entries after `indexMax`, so its snapshot may not go past that. Return "unavailable" while
   * one is being made; the core asks again.
   */
  snapshot(to: NodeId, indexMax: Index): Snapshot | Unavailable;
}
