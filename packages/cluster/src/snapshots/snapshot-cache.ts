// The snapshots that this node keeps for others: made on demand, shared, and removed when idle.
import { ParleyError } from "@parley/protocol";
import type { RawNode, Snapshot, Unavailable } from "@parley/raft";
import type { ClusterTuning } from "../config.ts";
import { detailOf } from "../errors.ts";
import { uuidV4 } from "../ids.ts";
import type { Members } from "../membership/members.ts";
import { memberIds } from "../membership/membership.ts";
import type { ClusterPorts, Logger, MonotonicClock } from "../ports.ts";
import type { Driver } from "../replication/driver.ts";
import type { LogCache } from "../replication/log-cache.ts";
import type { SnapshotHead, SnapshotStore } from "../state-machine.ts";

/** Snapshots on disk at once; one more is not made before one of them has gone (P11). */
const SNAPSHOTS_MAX = 3;
/** After a failure (a full disk, mostly) none is made for this long. */
const PAUSE_MS = 5_000;
/** An older snapshot is not sent, because too much log would have to follow it. */
const FRESH_MS_MAX = 10 * 60_000;

interface CachedSnapshot {
  readonly head: SnapshotHead;
  readonly madeMs: number;
  usedMs: number;
  /** Transfers that read it now. */
  readers: number;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

interface Needs {
  readonly tuning: ClusterTuning;
  readonly clock: MonotonicClock;
  readonly logger: Logger;
  readonly ports: Pick<ClusterPorts, "clock" | "random" | "logger" | "store" | "logStore">;
  readonly raft: Pick<RawNode, "applied">;
  readonly driver: Pick<Driver, "retryAppends">;
  readonly cache: Pick<LogCache, "compactedIndex">;
  readonly members: Pick<Members, "membership">;
}

export class SnapshotCache {
  readonly #node: Needs;
  readonly #onDamaged: (error: Error) => void;
  #cached: CachedSnapshot[] = [];
  #making: Promise<SnapshotHead> | undefined;
  /** The log must continue what is being made. */
  #makingFrom = Number.POSITIVE_INFINITY;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  made = 0;

  /** `onDamaged`: the state itself is damaged, so no snapshot can be made. */
  constructor(node: Needs, onDamaged: (error: Error) => void) {
    this.#node = node;
    this.#onDamaged = onDamaged;
  }

  get store(): Pick<SnapshotStore, "read"> {
    return this.#node.ports.store.snapshots;
  }

  /** The age is that of the oldest snapshot. */
  get usage(): { count: number; bytes: number; ageMs: number } {
    const now = this.#node.clock.monotonicMs();
    let bytes = 0;
    for (const { head } of this.#cached) bytes += head.bytes;
    const oldest = this.#cached[0];
    const ageMs = oldest === undefined ? 0 : Math.round(now - oldest.madeMs);
    return { count: this.#cached.length, bytes, ageMs };
  }

  /** The newest snapshot that the log continues, or "unavailable" while one is being made. */
  snapshot(): Snapshot | Unavailable {
    const cached = this.#usable();
    if (cached === undefined) {
      if (this.#making === undefined && this.#node.clock.monotonicMs() >= this.#pausedUntilMs) {
        this.#make().then(
          () => this.#node.driver.retryAppends(),
          () => {},
        );
      }
      return "unavailable";
    }
    const { snapshotId, index, term, confState } = cached.head;
    return { index, term, confState, data: encoder.encode(snapshotId) };
  }

  /** The head of the snapshot that the core was given as this snapshot, if it is still here. */
  headOf(snapshot: Snapshot): SnapshotHead | undefined {
    const snapshotId = decoder.decode(snapshot.data);
    return this.#cached.find(({ head }) => head.snapshotId === snapshotId)?.head;
  }

  /** A snapshot as of at least `minIndex`, for a peer or a backup. */
  async take(minIndex: number): Promise<SnapshotHead> {
    const cached = this.#usable();
    if (cached !== undefined && cached.head.index >= minIndex) return cached.head;
    if (this.#making !== undefined) await this.#making.catch(() => {});
    const next = this.#usable();
    return next !== undefined && next.head.index >= minIndex ? next.head : await this.#make();
  }

  /** It is being read: it stays, and so does the log behind it. */
  hold(head: SnapshotHead): void {
    const cached = this.#cached.find((one) => one.head === head);
    if (cached !== undefined) cached.readers += 1;
  }

  release(head: SnapshotHead): void {
    const cached = this.#cached.find((one) => one.head === head);
    if (cached === undefined) return;
    cached.readers -= 1;
    cached.usedMs = this.#node.clock.monotonicMs();
  }

  /** It was found to be damaged: nobody gets it any more. */
  drop(head: SnapshotHead): void {
    this.#remove(({ head: one }) => one === head);
  }

  /** The first entry that a receiver of one of these snapshots needs; infinite if there is none. */
  get neededFrom(): number {
    let lowest = this.#makingFrom;
    for (const { head, readers, usedMs } of this.#cached) {
      // Whoever has just got it has not caught up yet.
      const isAwaited =
        readers > 0 || this.#node.clock.monotonicMs() - usedMs < this.#node.tuning.copyIdleMs;
      if (isAwaited) lowest = Math.min(lowest, head.index + 1);
    }
    return lowest;
  }

  get largestBytes(): number {
    return Math.max(0, ...this.#cached.map(({ head }) => head.bytes));
  }

  tidy(): void {
    const now = this.#node.clock.monotonicMs();
    const { copyIdleMs } = this.#node.tuning;
    this.#remove(({ readers, usedMs }) => readers === 0 && now - usedMs >= copyIdleMs);
  }

  #usable(): CachedSnapshot | undefined {
    const now = this.#node.clock.monotonicMs();
    const newest = this.#cached.at(-1);
    if (newest === undefined || now - newest.madeMs > FRESH_MS_MAX) return undefined;
    if (newest.head.index < this.#node.cache.compactedIndex) return undefined;
    // A server that was added since would not find itself in the snapshot, and would refuse it.
    const held = memberIds(newest.head.confState);
    const members = [...memberIds(this.#node.members.membership)];
    return members.every((raftId) => held.has(raftId)) ? newest : undefined;
  }

  #make(): Promise<SnapshotHead> {
    this.#making ??= this.#makeNow().finally(() => {
      this.#making = undefined;
      this.#makingFrom = Number.POSITIVE_INFINITY;
    });
    return this.#making;
  }

  async #makeNow(): Promise<SnapshotHead> {
    const { clock, random, store, logger } = this.#node.ports;
    const startedMs = clock.monotonicMs();
    this.#makingFrom = this.#node.raft.applied + 1;
    try {
      if (this.#cached.length >= SNAPSHOTS_MAX) this.#remove(({ readers }) => readers === 0);
      if (this.#cached.length >= SNAPSHOTS_MAX) throw new Error("too many snapshots are in use");
      await this.#checkRoom();
      const head = await store.snapshots.make(uuidV4(random));
      const madeMs = clock.monotonicMs();
      this.#cached.push({ head, madeMs, usedMs: madeMs, readers: 0 });
      this.made += 1;
      const { index, bytes } = head;
      logger.info({ index, bytes, ms: Math.round(madeMs - startedMs) }, "created a snapshot");
      return head;
    } catch (error) {
      this.#pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
      const detail = detailOf(error);
      logger.error({ detail }, "failed to create a snapshot; will retry");
      const isDamage = error instanceof Error && "kind" in error && error.kind === "corrupt";
      if (isDamage) this.#onDamaged(error);
      throw error;
    }
  }

  /** The disk's reserve is for the log. */
  async #checkRoom(): Promise<void> {
    const { logStore, store } = this.#node.ports;
    const [free, bytes] = await Promise.all([logStore.freeBytes(), store.sizeBytes()]);
    if (free - bytes >= this.#node.tuning.diskReserveBytes) return;
    throw new ParleyError(
      "DISK_FULL",
      `a snapshot needs up to ${bytes} bytes, but the disk has only ${free} left: free up space on this server, or use another one`,
    );
  }

  #remove(which: (cached: CachedSnapshot) => boolean): void {
    const gone = this.#cached.filter(which);
    if (gone.length === 0) return;
    this.#cached = this.#cached.filter((one) => !gone.includes(one));
    for (const { head } of gone) {
      this.#node.ports.store.snapshots.remove(head.snapshotId).catch((error: unknown) => {
        this.#node.logger.warn({ error }, "can't remove a snapshot; the next start will");
      });
    }
  }
}
