/**
 * What changes the log, one after the other in the order of the calls. Writes that wait for the same thing share a turn: group commit. The first
 * failure is the answer to everything after it (P1).
 */
import type { LogWrite } from "@parley/cluster/ports";
import { StorageError } from "./errors.ts";

/** A group ends at about this many bytes, so that its first writes don't wait for all the others. */
const GROUP_BYTES_MAX = 8 * 1024 * 1024;

interface Turn {
  /** More may come to them until the turn begins; empty = it is something else's. */
  readonly writes: LogWrite[];
  bytes: number;
  readonly work: () => Promise<void>;
  readonly done: PromiseWithResolvers<void>;
}

export class LogTurns {
  private readonly path: string;
  private readonly write: (writes: readonly LogWrite[]) => Promise<void>;
  private readonly waiting: Turn[] = [];
  private isOver = false;
  private failure: StorageError | undefined;
  /** Something has its turn, or waits for one. */
  isBusy = false;

  /** `write` makes one group of what it is given. */
  constructor(path: string, write: (writes: readonly LogWrite[]) => Promise<void>) {
    this.path = path;
    this.write = write;
  }

  /** Why nothing is taken in any more; undefined = it is. */
  get refusal(): StorageError | undefined {
    if (this.failure !== undefined || !this.isOver) return this.failure;
    return new StorageError("closed", this.path, `${this.path} is closed`);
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
      const writes = [write];
      return this.take(() => this.write(writes), writes, bytes);
    }
    newest.writes.push(write);
    newest.bytes += bytes;
    return newest.done.promise;
  }

  take(work: () => Promise<void>, writes: LogWrite[] = [], bytes = 0): Promise<void> {
    const { refusal } = this;
    if (refusal !== undefined) return Promise.reject(refusal);
    const turn = { writes, bytes, work, done: Promise.withResolvers<void>() };
    this.waiting.push(turn);
    if (!this.isBusy) {
      this.isBusy = true;
      // What else comes now shares a group with it.
      queueMicrotask(() => this.workOff());
    }
    return turn.done.promise;
  }

  /** Takes the last turn, after what was asked before: nothing is taken in any more. */
  end(work: () => Promise<void>): Promise<void> {
    const done = this.failure === undefined ? this.take(work) : Promise.resolve();
    this.isOver = true;
    return done;
  }

  private async workOff(): Promise<void> {
    for (let turn = this.waiting.shift(); turn !== undefined; turn = this.waiting.shift()) {
      try {
        if (this.failure !== undefined) throw this.failure;
        await turn.work();
        turn.done.resolve();
      } catch (cause) {
        const error = StorageError.from(cause, this.path, "writing the log");
        // What makes no sense and is no write harms nobody but the one who asked.
        const isHarmless = error.kind === "invalid" && turn.writes.length === 0;
        turn.done.reject(isHarmless ? error : this.fail(error));
      }
    }
    this.isBusy = false;
  }
}
