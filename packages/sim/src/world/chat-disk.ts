// A virtual disk with a node's chat files: the real chat state machine on SQLite in memory, and
// what the machine's disk would still have of it after a crash. Applying is durable only at
// checkpoints (`durable_applied`); a process that dies may find its file as of any batch between
// the last checkpoint and the last one applied, because the file is written without a sync for each
// transaction.
import type { DatabaseSync, StatementSync } from "node:sqlite";
import {
  type AppliedBatch,
  type ChatAnswer,
  type ChatQuery,
  type CommittedEntry,
  versionNeeded,
} from "@parley/chat";
import { ChatMachine } from "@parley/chat/machine";
import { ChatReader } from "@parley/chat/reader";
import type { ApplyRequest, ChatStore, ChatStoreState, InstalledCopy } from "@parley/chat/server";
import type { CopyHead, Erasure, Membership } from "@parley/cluster";
import { Command } from "@parley/protocol";
import type { HardState } from "@parley/raft";
import { decodeConfState } from "@parley/store";
import { applyTo, ChatFile } from "./chat-file.ts";
import { CopyDisk, type VirtualCopies } from "./copy-disk.ts";
import type { LogDisk, VirtualLogStore } from "./log-disk.ts";
import type { Prng } from "./prng.ts";
import type { VirtualProcess } from "./process.ts";
import type { Scheduler } from "./scheduler.ts";

export interface ChatDiskOptions {
  readonly applyUsMean: number;
  readonly readUsMean: number;
  /** Entries applied between two checkpoints. */
  readonly checkpointEntries: number;
  /** How fast copies are made and verified. */
  readonly copyBytesPerSecond: number;
}

export interface ChatDiskObserver {
  /** A batch was applied; `hash` is the state's hash after it. */
  onApplied(batch: AppliedBatch, entries: readonly CommittedEntry[], hash: string): void;
  /** The membership that was stored with the entry at that index. */
  onMembership(index: number, membership: Membership): void;
  /** A process found its file as of this index, and had it as of that one before. */
  onReopened(appliedIndex: number, before: number): void;
  /** A copy took the place of the file. */
  onInstalled(appliedIndex: number, hash: string): void;
}

/** The current file, as a process has it open. */
export interface OpenChat {
  readonly generation: number;
  readonly db: DatabaseSync;
  readonly machine: ChatMachine;
  readonly reader: ChatReader;
}

/**
 * The full-text index is brought forward at revisions that this divides: it is behind by any number
 * of them.
 */
const INDEX_EVERY = 16;

export class ChatDisk {
  readonly #scheduler: Scheduler;
  readonly #random: Prng;
  readonly #options: ChatDiskOptions;
  readonly #observer: ChatDiskObserver;
  readonly #log: LogDisk;
  readonly copyDisk: CopyDisk;
  /** By generation. */
  readonly #files = new Map<number, ChatFile>();
  #stalledUntilUs = 0;
  #current: VirtualChatStore | undefined;

  constructor(
    scheduler: Scheduler,
    random: Prng,
    options: ChatDiskOptions,
    log: LogDisk,
    observer: ChatDiskObserver,
  ) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#options = options;
    this.#observer = observer;
    this.#log = log;
    this.copyDisk = new CopyDisk(scheduler, random.branch("copies"), {
      bytesPerSecond: options.copyBytesPerSecond,
      freeBytes: () => log.freeBytes(),
      source: () => this.#committed()?.db,
    });
  }

  /** The chat store of one process, whose program knows state versions up to `stateVersion`. */
  openFor(process: VirtualProcess, log: VirtualLogStore, stateVersion: number): ChatStore {
    const copies = this.copyDisk.openFor(process);
    const store = new VirtualChatStore(this, process, log, copies, stateVersion);
    process.onDeath(() => store.die());
    this.#current = store;
    return store;
  }

  /** What the process that runs now has open. */
  get opened(): OpenChat | undefined {
    return this.#current?.opened;
  }

  /** The same, with nothing that only its own connection sees. */
  #committed(): OpenChat | undefined {
    this.opened?.machine.commit();
    return this.opened;
  }

  /** Nothing is applied or read for this long. */
  stall(durationUs: number): void {
    this.#stalledUntilUs = Math.max(this.#stalledUntilUs, this.#scheduler.nowUs + durationUs);
  }

  /** The file was damaged while the node was down; it is put aside when that is found. */
  damage(): void {
    this.#forget(() => true);
  }

  /** Everything on it is gone. */
  wipe(): void {
    this.#forget(() => true);
    this.copyDisk.wipe();
    this.#current = undefined;
  }

  /** The world ends. */
  close(): void {
    this.#forget(() => true);
  }

  #forgetOthers(): void {
    this.#forget((generation) => generation !== this.#log.generation);
  }

  #forget(isGone: (generation: number) => boolean): void {
    for (const [generation, file] of [...this.#files]) {
      if (!isGone(generation)) continue;
      file.close();
      this.#files.delete(generation);
    }
  }

  // ---- For the store ---------------------------------------------------------------------------

  /** Of the current file. */
  get generation(): number {
    return this.#log.generation;
  }

  get durableApplied(): number {
    return this.#file.durableApplied;
  }

  get #file(): ChatFile {
    const { generation } = this.#log;
    let file = this.#files.get(generation);
    if (file === undefined) {
      file = new ChatFile();
      this.#files.set(generation, file);
    }
    return file;
  }

  /** The file as a new process finds it; those of other generations go. */
  reopen(): DatabaseSync {
    this.#forgetOthers();
    const file = this.#file;
    const before = file.appliedIndex;
    const db = file.openAfterCrash(this.#random);
    this.#observer.onReopened(file.appliedIndex, before);
    return db;
  }

  /** A process has died, or ends with the world, and leaves a file of this generation. */
  leave({ generation, db }: OpenChat): void {
    const file = this.#files.get(generation);
    if (file === undefined) db.close();
    else file.leave(db);
  }

  /** A complete copy stands beside the current file; nothing refers to it yet. */
  prepare(index: number, bytes: Uint8Array): number {
    const generation = this.#log.generation + 1;
    this.#files.set(generation, new ChatFile({ index, bytes }));
    return generation;
  }

  /** What has become the current file. */
  installed(): DatabaseSync {
    const file = this.#file;
    const db = file.open();
    const hash = ChatMachine.open(db).stateHash(0)?.hash ?? "";
    this.#observer.onInstalled(file.appliedIndex, hash);
    this.#forgetOthers();
    return db;
  }

  applied(opened: OpenChat, request: ApplyRequest, batch: AppliedBatch): void {
    const { machine } = opened;
    const { appliedIndex } = batch;
    this.#file.applied(request);
    const hash = machine.stateHash(appliedIndex)?.hash ?? "";
    this.#observer.onApplied(batch, request.entries, hash);
    if (request.confState !== undefined) {
      this.#observer.onMembership(appliedIndex, request.confState);
    }
    if (appliedIndex % INDEX_EVERY === 0) machine.index();
    if (appliedIndex - this.durableApplied > this.#options.checkpointEntries) {
      this.checkpoint(opened);
    }
  }

  checkpoint({ db, machine }: OpenChat): void {
    this.#file.checkpoint(db, machine);
  }

  applyDelayUs(entries: number): number {
    return this.#stallUs() + this.#random.exponential(this.#options.applyUsMean) + 10 * entries;
  }

  readDelayUs(): number {
    return this.#stallUs() + this.#random.exponential(this.#options.readUsMean);
  }

  after(delayUs: number, process: VirtualProcess, action: () => void): void {
    this.#scheduler.after(delayUs, () => process.deliver(action));
  }

  #stallUs(): number {
    return Math.max(0, this.#stalledUntilUs - this.#scheduler.nowUs);
  }
}

/** Asks for the bytes of the file that the database would be. */
const SIZE = "SELECT page_count * page_size AS bytes FROM pragma_page_count(), pragma_page_size()";
const RAISE_BYTES_MAX = 20;

/** The port, for one process. */
class VirtualChatStore implements ChatStore {
  readonly #disk: ChatDisk;
  readonly #process: VirtualProcess;
  readonly #log: VirtualLogStore;
  readonly copies: VirtualCopies;
  readonly #stateVersion: number;
  opened: OpenChat | undefined;
  #size: StatementSync | undefined;
  #bytes = 0;
  /** The applied index that `#bytes` is as of. */
  #measuredAt = -1;
  readonly #queue: {
    readonly request: ApplyRequest;
    readonly resolve: (batch: AppliedBatch) => void;
    readonly reject: (error: unknown) => void;
  }[] = [];
  #applying = false;

  constructor(
    disk: ChatDisk,
    process: VirtualProcess,
    log: VirtualLogStore,
    copies: VirtualCopies,
    stateVersion: number,
  ) {
    this.#stateVersion = stateVersion;
    this.#disk = disk;
    this.#process = process;
    this.#log = log;
    this.copies = copies;
  }

  open(initial: Membership | undefined, logBeginsAfter = 0): Promise<ChatStoreState> {
    return this.#later(() => {
      const state = this.#openOn(this.#disk.reopen());
      const isNew = state.accessCache.appliedIndex === logBeginsAfter;
      if (state.confState !== undefined || initial === undefined || !isNew) return state;
      // In a transaction of its own, as the first thing in a new file.
      this.#applyNow({ entries: [], confState: initial });
      return { ...state, confState: initial };
    });
  }

  async install(head: CopyHead, hardState: HardState | undefined): Promise<InstalledCopy> {
    const { index, term } = head;
    const generation = await this.#later(() => this.#disk.prepare(index, this.copies.take(head)));
    this.#disk.copyDisk.installing();
    const log = await this.#log.install({ generation, position: { index, term }, hardState });
    return await this.#later(() => ({ log, chat: this.#openOn(this.#disk.installed()) }));
  }

  #openOn(db: DatabaseSync): ChatStoreState {
    this.opened?.db.close();
    const machine = ChatMachine.open(db);
    const { generation } = this.#disk;
    this.opened = { generation, db, machine, reader: new ChatReader(db) };
    this.#size = db.prepare(SIZE);
    this.#measuredAt = -1;
    const stored = machine.confState();
    return {
      accessCache: machine.accessSnapshot(),
      confState: stored === undefined ? undefined : decodeConfState(stored),
    };
  }

  get #file(): OpenChat {
    if (this.opened === undefined) throw new Error("the chat file is not open");
    return this.opened;
  }

  checkpoint(): Promise<number> {
    return this.#later(() => {
      if (this.opened !== undefined) this.#disk.checkpoint(this.opened);
      return this.#disk.durableApplied;
    });
  }

  eraseDeleted(): Promise<Erasure> {
    return this.#later(() => (this.opened?.machine.hasDeletedFiles ? "files" : "done"));
  }

  get durableApplied(): number {
    return this.#disk.durableApplied;
  }

  sizeBytes(): Promise<number> {
    return this.#later(() => {
      // Asked for often, and it changes with what is applied alone.
      const { appliedIndex = -1 } = this.opened?.machine ?? {};
      if (appliedIndex !== this.#measuredAt) {
        this.#measuredAt = appliedIndex;
        this.#bytes = Number(this.#size?.get()?.bytes ?? 0);
      }
      return this.#bytes;
    });
  }

  apply(request: ApplyRequest): Promise<AppliedBatch> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ request, resolve, reject });
      if (!this.#applying) this.#applyNext();
    });
  }

  read(query: ChatQuery): Promise<ChatAnswer> {
    return this.#later(() => {
      const { machine, reader } = this.#file;
      machine.commit();
      return reader.read(query);
    });
  }

  stateHash(
    atIndex: number,
  ): Promise<{ readonly appliedIndex: number; readonly hash: string } | undefined> {
    return this.#later(() => this.opened?.machine.stateHash(atIndex));
  }

  async close(): Promise<void> {}

  /** The process is gone; its file stays behind. */
  die(): void {
    if (this.opened !== undefined) this.#disk.leave(this.opened);
    this.opened = undefined;
    this.#size = undefined;
  }

  #applyNext(): void {
    const next = this.#queue.shift();
    if (next === undefined || !this.#process.alive) return;
    this.#applying = true;
    this.#disk.after(this.#disk.applyDelayUs(next.request.entries.length), this.#process, () => {
      try {
        next.resolve(this.#applyNow(next.request));
      } catch (error) {
        next.reject(error);
      }
      this.#applying = false;
      this.#applyNext();
    });
  }

  #applyNow(request: ApplyRequest): AppliedBatch {
    const file = this.#file;
    const batch = applyTo(file.machine, request);
    this.#assertKnown(request);
    this.#disk.applied(file, request, batch);
    return batch;
  }

  /** An older program stops at what it does not know, as ChatMachine does. */
  #assertKnown({ entries }: ApplyRequest): void {
    for (const { index, command } of entries) {
      const version = Math.max(versionNeeded(command), raisedTo(command));
      if (version <= this.#stateVersion) continue;
      throw new Error(
        `entry ${index} needs state version ${version}, the program is too old for it`,
      );
    }
  }

  #later<T>(compute: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!this.#process.alive) return;
      this.#disk.after(this.#disk.readDelayUs(), this.#process, () => {
        try {
          resolve(compute());
        } catch (error) {
          reject(error);
        }
      });
    });
  }
}

/** What an entry raises the state version to; 0 = it does not. */
function raisedTo(command: Uint8Array): number {
  // Decoding every entry again would be felt; only the leader's own command is as short.
  if (command.length === 0 || command.length > RAISE_BYTES_MAX) return 0;
  const { op } = Command.decode(command);
  return op?.$case === "raiseStateVersion" ? op.value.stateVersion : 0;
}
