// A virtual disk with a raft log on it. It keeps every promise of the log store's port and gives
// nothing more: what was synced survives; what was being written is there as a whole, not at all,
// or torn; what waited behind it is gone.
import type { Entry } from "@parley/raft";
import { StorageError } from "@parley/store";
import {
  type DiskCounts,
  type DiskObserver,
  DurableLog,
  type Step,
  stepBytes,
  type Written,
} from "./durable-log.ts";
import { VirtualLogStore } from "./log-store.ts";
import type { Prng } from "./prng.ts";
import type { VirtualProcess } from "./process.ts";
import type { Scheduler } from "./scheduler.ts";

export interface DiskOptions {
  readonly syncUsMin: number;
  readonly syncUsMean: number;
  readonly readUsMean: number;
  readonly capacityBytes: number;
  /**
   * A crash may also take the newest group, although it was acknowledged: the one exception to P9.
   */
  readonly forgetsNewest: boolean;
}

interface PendingStep extends Written {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

const STALL_CHECK_US = 50_000;

export class LogDisk {
  readonly name: string;
  durable: DurableLog;
  readonly #scheduler: Scheduler;
  readonly #random: Prng;
  readonly #options: DiskOptions;
  #pending: PendingStep[] = [];
  /** How many of the pending steps the running sync covers. */
  #syncing = 0;
  #stalledUntilUs = 0;
  /** Set while somebody else fills the disk. */
  #freeBytesLimit: number | undefined;
  #failNextSync: "io" | "disk-full" | undefined;
  #open: VirtualLogStore | undefined;
  readonly #observer: DiskObserver;
  readonly counts: DiskCounts = {
    syncsShared: 0,
    entriesReplaced: 0,
    truncations: 0,
    unsyncedWritesLost: 0,
    unsyncedWritesKept: 0,
    tornGroups: 0,
    acknowledgedGroupsTorn: 0,
  };

  constructor(
    name: string,
    scheduler: Scheduler,
    random: Prng,
    options: DiskOptions,
    observer: DiskObserver,
  ) {
    this.name = name;
    this.#scheduler = scheduler;
    this.#random = random;
    this.#options = options;
    this.#observer = observer;
    this.durable = new DurableLog(name, observer, this.counts);
  }

  /** Everything on it is gone; nobody may be using it. */
  wipe(): void {
    this.durable = new DurableLog(this.name, this.#observer, this.counts);
  }

  /** Neither stalled nor short of space. */
  get isHealthy(): boolean {
    return this.#stalledUntilUs <= this.#scheduler.nowUs && this.#freeBytesLimit === undefined;
  }

  /** The log store of one process. */
  openFor(process: VirtualProcess): VirtualLogStore {
    const store = new VirtualLogStore(this, process);
    this.#open = store;
    process.onDeath(() => this.#crash(store));
    return store;
  }

  /** No sync completes for this long. */
  stall(durationUs: number): void {
    this.#stalledUntilUs = Math.max(this.#stalledUntilUs, this.#scheduler.nowUs + durationUs);
  }

  /** Syncs complete again, soon. */
  endStall(): void {
    this.#stalledUntilUs = Math.min(this.#stalledUntilUs, this.#scheduler.nowUs);
  }

  /** Leaves this many bytes; undefined = as many as the disk has. */
  fill(freeBytes: number | undefined): void {
    this.#freeBytesLimit = freeBytes;
  }

  /** The next sync fails; whether its writes survive is open. */
  failNextSync(kind: "io" | "disk-full"): void {
    this.#failNextSync = kind;
  }

  /** While the node is down. Returns the last index that is left, if anything was lost. */
  flipByte(): number | undefined {
    return this.durable.damage(this.#random);
  }

  // ---- For the store ---------------------------------------------------------------------------

  isOpen(store: VirtualLogStore): boolean {
    return this.#open === store;
  }

  submit(step: Step, witness: Uint8Array | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      if (step.kind === "write") this.#observer.onWrite(step.write);
      if (step.kind === "compact") this.#observer.onCompact();
      this.#pending.push({ step, witness, resolve, reject });
      if (this.#syncing === 0) this.#startSync();
    });
  }

  /** As written so far, durable or not: what a read sees. */
  entriesBetween(lo: number, hi: number, bytesMax: number): Entry[] {
    if (lo <= this.durable.compacted.index) {
      throw new StorageError("invalid", this.name, `${this.name}: entry ${lo} is compacted`);
    }
    const view = new Map<number, Entry>();
    let last = this.durable.entries.length;
    for (const { step } of this.#pending) {
      if (step.kind !== "write") continue;
      for (const entry of step.write.entries) {
        view.set(entry.index, entry);
        last = entry.index;
      }
    }
    const found: Entry[] = [];
    let bytes = 0;
    for (let index = lo; index < hi && index <= last; index++) {
      const entry = view.get(index) ?? this.durable.entries[index - 1];
      if (entry === undefined) break;
      bytes += entry.data.length;
      if (found.length > 0 && bytes > bytesMax) break;
      found.push(entry);
    }
    return found;
  }

  freeBytes(): number {
    const free = Math.max(0, this.#options.capacityBytes - this.durable.usedBytes);
    return Math.min(free, this.#freeBytesLimit ?? free);
  }

  readDelayUs(): number {
    return this.#random.exponential(this.#options.readUsMean);
  }

  after(delayUs: number, process: VirtualProcess, action: () => void): void {
    this.#unstalled(() => {
      this.#scheduler.after(delayUs, () => process.deliver(action));
    });
  }

  /** A stall may end sooner than it was to. */
  #unstalled(action: () => void): void {
    const stalledUs = this.#stalledUntilUs - this.#scheduler.nowUs;
    if (stalledUs <= 0) action();
    else this.#scheduler.after(Math.min(stalledUs, STALL_CHECK_US), () => this.#unstalled(action));
  }

  // ---- Syncing ---------------------------------------------------------------------------------

  #startSync(): void {
    const store = this.#open;
    if (this.#pending.length === 0 || store === undefined) return;
    this.#syncing = this.#pending.length;
    const mean = this.#options.syncUsMean - this.#options.syncUsMin;
    const durationUs = this.#options.syncUsMin + this.#random.exponential(mean);
    this.#scheduler.after(durationUs, () => this.#unstalled(() => this.#syncDue(store)));
  }

  #syncDue(store: VirtualLogStore): void {
    if (this.#open !== store) return;
    const group = this.#pending.splice(0, this.#syncing);
    const failure = this.#failureOf(group);
    if (failure !== undefined) {
      this.#fail(store, group, failure);
      return;
    }
    this.durable.write(group);
    if (group.length > 1) this.counts.syncsShared += 1;
    store.process.deliver(() => {
      for (const { resolve } of group) resolve();
      // A stopped process starts no new sync.
      this.#syncing = 0;
      if (this.#open === store) this.#startSync();
    });
  }

  #failureOf(group: readonly PendingStep[]): StorageError | undefined {
    let kind = this.#failNextSync;
    this.#failNextSync = undefined;
    let bytes = 0;
    for (const { step } of group) bytes += stepBytes(step);
    if (this.freeBytes() < bytes) kind = "disk-full";
    if (kind === undefined) return undefined;
    return new StorageError(kind, this.name, `${this.name}: ${kind}`);
  }

  #fail(store: VirtualLogStore, group: readonly PendingStep[], error: StorageError): void {
    if (this.#random.chance(0.5)) this.durable.write(group);
    const all = [...group, ...this.#pending];
    this.#pending = [];
    this.#open = undefined;
    this.#syncing = 0;
    store.broken = error;
    store.process.deliver(() => {
      for (const { reject } of all) reject(error);
    });
  }

  #crash(store: VirtualLogStore): void {
    if (this.#open !== store) return;
    this.#open = undefined;
    const pending = this.#pending;
    const group = pending.slice(0, this.#syncing);
    this.#pending = [];
    this.#syncing = 0;
    if (group.length === 0) {
      if (this.#options.forgetsNewest && this.#random.chance(0.7)) this.durable.forgetNewest();
      return;
    }
    const fate = this.#random.pick(["whole", "torn", "gone"] as const);
    if (fate === "whole") this.durable.write(group);
    if (fate === "torn") {
      this.durable.isUnproven = true;
      this.counts.tornGroups += 1;
    }
    const kept = fate === "whole" ? group.length : 0;
    this.counts.unsyncedWritesKept += kept;
    this.counts.unsyncedWritesLost += pending.length - kept;
  }
}
