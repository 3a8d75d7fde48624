/** Snapshots of the chat file behind their port. The work is done in `worker.ts`. */
import { statSync } from "node:fs";
import { crc32 } from "node:zlib";
import type { SnapshotHead, SnapshotPiece, SnapshotStore } from "@parley/cluster/ports";
import { wholeBuffer } from "../../bytes.ts";
import { StorageError } from "../../errors.ts";
import { incomingPath } from "../../files.ts";
import { Thread } from "../../thread.ts";
import type { SnapshotApi, SnapshotOptions } from "./worker.ts";

const WORKER = new URL("./worker.ts", import.meta.url);

/** Runs `read` on the current chat file, and keeps checkpoints from waiting for it. */
type LongRead = (read: (chatFile: string) => Promise<SnapshotHead>) => Promise<SnapshotHead>;

export class SnapshotFiles implements SnapshotStore {
  private readonly options: SnapshotOptions;
  private readonly longRead: LongRead;
  /** Most nodes never need the thread. */
  private started: Thread<SnapshotApi> | undefined;
  private lastSeenMs: number | undefined;

  constructor(options: SnapshotOptions, longRead: LongRead) {
    this.options = options;
    this.longRead = longRead;
    this.lastSeenMs = this.incomingChangedMs();
  }

  make(snapshotId: string): Promise<SnapshotHead> {
    return this.longRead(async (chatFile) => {
      const made = await this.thread.call("make", snapshotId, chatFile);
      if (typeof made === "string") throw StorageError.at("corrupt", chatFile, made);
      return made;
    });
  }

  async read(snapshotId: string, offset: number, length: number): Promise<SnapshotPiece> {
    const bytes = new Uint8Array(await this.thread.call("read", snapshotId, offset, length));
    return { bytes, crc32: crc32(bytes) };
  }

  remove(snapshotId: string): Promise<void> {
    return this.thread.call("remove", snapshotId);
  }

  receive(head: SnapshotHead): Promise<number> {
    return this.thread.call("receive", head);
  }

  write(offset: number, { bytes, crc32 }: SnapshotPiece): Promise<void> {
    return this.thread.call("write", offset, { bytes: wholeBuffer(bytes), crc32 });
  }

  finish(head: SnapshotHead): Promise<void> {
    return this.thread.call("finish", head);
  }

  moveTo(head: SnapshotHead, target: string): Promise<void> {
    return this.thread.call("move", head, target);
  }

  discard(): Promise<void> {
    return this.thread.call("discard");
  }

  /** Drops an incoming snapshot that has not grown since the last call, or since the start. */
  async discardAbandoned(): Promise<void> {
    const changedMs = this.incomingChangedMs();
    if (changedMs !== undefined && changedMs === this.lastSeenMs) await this.discard();
    this.lastSeenMs = changedMs;
  }

  async close(): Promise<void> {
    await this.started?.close();
  }

  private get thread(): Thread<SnapshotApi> {
    this.started ??= new Thread(WORKER, this.options, `${this.options.dbPath}-copy`);
    return this.started;
  }

  private incomingChangedMs(): number | undefined {
    return statSync(incomingPath(this.options.dbPath), { throwIfNoEntry: false })?.mtimeMs;
  }
}
