/**
 * Runs the log's work in the order of the calls. Writes that wait together share a turn (group
 * commit). The first failure answers everything after it (P1).
 */
import type { LogWrite } from "@parley/cluster/ports";
import { StorageError } from "../errors.ts";

/** Bounds how long a group's first write waits for the others. */
const GROUP_BYTES_MAX = 8 * 1024 * 1024;

interface Turn {
  /** More may join until the turn begins. Empty = this turn is no write. */
  readonly writes: LogWrite[];
  bytes: number;
  readonly work: (writes: readonly LogWrite[]) => Promise<unknown>;
  readonly done: PromiseWithResolvers<unknown>;
}

export class LogQueue {
  private readonly path: string;
  private readonly write: Turn["work"];
  private readonly waiting: Turn[] = [];
  private isBusy = false;
  private isEnded = false;
  private failure: StorageError | undefined;

  constructor(path: string, write: Turn["work"]) {
    this.path = path;
    this.write = write;
  }

  get isOpen(): boolean {
    return this.failure === undefined && !this.isEnded;
  }

  get isIdle(): boolean {
    return this.isOpen && !this.isBusy;
  }

  fail(error: StorageError): StorageError {
    this.failure ??= error;
    return this.failure;
  }

  append(write: LogWrite): Promise<void> {
    let bytes = 0;
    for (const { data } of write.entries) bytes += data.byteLength;
    const newest = this.waiting.at(-1);
    if (newest === undefined || newest.writes.length === 0 || newest.bytes >= GROUP_BYTES_MAX) {
      return this.enqueue(this.write, [write], bytes);
    }
    newest.writes.push(write);
    newest.bytes += bytes;
    return newest.done.promise as Promise<void>;
  }

  run<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.enqueue(work, [], 0);
  }

  /** Runs `work` as the last turn, unless the log has failed. */
  end(work: () => Promise<void>): Promise<void> {
    const done = this.isOpen ? this.run(work) : Promise.resolve();
    this.isEnded = true;
    return done;
  }

  private enqueue<Result>(work: Turn["work"], writes: LogWrite[], bytes: number): Promise<Result> {
    if (!this.isOpen) return Promise.reject(this.failure ?? StorageError.closed(this.path));
    const done = Promise.withResolvers<unknown>();
    this.waiting.push({ writes, bytes, work, done });
    // Not at once, so that the other writes of this tick join the group.
    if (!this.isBusy) queueMicrotask(() => this.drain());
    this.isBusy = true;
    return done.promise as Promise<Result>;
  }

  private async drain(): Promise<void> {
    for (let turn = this.waiting.shift(); turn !== undefined; turn = this.waiting.shift()) {
      try {
        if (this.failure !== undefined) throw this.failure;
        turn.done.resolve(await turn.work(turn.writes));
      } catch (cause) {
        const error = StorageError.from(cause, this.path, "writing the log");
        const isHarmless = error.kind === "invalid" && turn.writes.length === 0;
        turn.done.reject(isHarmless ? error : this.fail(error));
      }
    }
    this.isBusy = false;
  }
}
