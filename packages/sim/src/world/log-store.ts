// The log store of one process, on a disk that outlives it.
import type {
  DamagedEntry,
  LogAge,
  LogPosition,
  LogState,
  LogStore,
  LogWrite,
  NodeIdentity,
} from "@parley/cluster";
import type { Entry } from "@parley/raft";
import type { LogInstall } from "@parley/store";
import type { Step } from "./durable-log.ts";
import type { LogDisk } from "./log-disk.ts";
import type { VirtualProcess } from "./process.ts";

export class VirtualLogStore implements LogStore {
  readonly process: VirtualProcess;
  readonly #disk: LogDisk;
  broken: Error | undefined;
  /** As of when the log was opened. */
  witnessState: Uint8Array | undefined;
  /** Goes to disk along with the next step. */
  #witnessUnwritten: Uint8Array | undefined;

  constructor(disk: LogDisk, process: VirtualProcess) {
    this.#disk = disk;
    this.process = process;
  }

  open(): Promise<LogState> {
    return this.#later(() => {
      this.witnessState = this.#disk.durable.witness;
      return this.#disk.durable.recover();
    });
  }

  get chatGeneration(): number {
    return this.#disk.durable.generation;
  }

  async noteWitness(_index: number, state: Uint8Array): Promise<void> {
    this.#witnessUnwritten = state;
  }

  setIdentity(identity: NodeIdentity): Promise<void> {
    return this.#submit({ kind: "identity", identity });
  }

  append(write: LogWrite): Promise<void> {
    return this.#submit({ kind: "write", write });
  }

  read(lo: number, hi: number, bytesMax: number): Promise<readonly Entry[] | DamagedEntry> {
    return this.#later(() => this.#disk.entriesBetween(lo, hi, bytesMax));
  }

  async compact(index: number, dataFloor = 0): Promise<LogPosition> {
    await this.#submit({ kind: "compact", index, dataFloor });
    return this.#disk.durable.compacted;
  }

  noteAge(age: LogAge): Promise<void> {
    return this.#submit({ kind: "age", age });
  }

  /** For the chat store: the pointer and the log's reset, in one step. */
  async install(install: LogInstall): Promise<LogState> {
    await this.#submit({ kind: "install", install });
    return this.#disk.durable.state();
  }

  noteProven(): void {
    this.#disk.durable.noteProven();
  }

  async noteStateVersion(_version: number): Promise<void> {}

  sizeBytes(): Promise<number> {
    return this.#later(() => this.#disk.durable.sizeBytes);
  }

  freeBytes(): Promise<number> {
    return this.#later(() => this.#disk.freeBytes());
  }

  async close(): Promise<void> {}

  #submit(step: Step): Promise<void> {
    if (this.broken !== undefined) return Promise.reject(this.broken);
    // A dead process's calls reach nobody, and are never answered.
    if (!this.process.alive || !this.#disk.isOpen(this)) return new Promise(() => {});
    const witness = this.#witnessUnwritten;
    this.#witnessUnwritten = undefined;
    return this.#disk.submit(step, witness);
  }

  #later<T>(compute: () => T): Promise<T> {
    if (this.broken !== undefined) return Promise.reject(this.broken);
    return new Promise((resolve, reject) => {
      if (!this.process.alive) return;
      this.#disk.after(this.#disk.readDelayUs(), this.process, () => {
        try {
          resolve(compute());
        } catch (error) {
          reject(error);
        }
      });
    });
  }
}
