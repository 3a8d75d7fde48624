/**
 * A snapshot on its way in. A file beside it has its head and how much of it is durable, so the
 * transfer resumes where it broke off, even after a restart.
 */
import {
  closeSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { crc32 } from "node:zlib";
import type { SnapshotHead, SnapshotPiece } from "@parley/cluster/ports";
import { ByteReader, ByteWriter } from "../../bytes.ts";
import { encodeConfiguration } from "../../conf-state-codec.ts";
import { StorageError } from "../../errors.ts";
import {
  incomingPath,
  removeWithSidecars,
  replaceFile,
  syncDirectoryOf,
  writeAll,
} from "../../files.ts";
import { type ChatModule, needsCheck, withDatabase } from "../verify.ts";
import { hashAndSync, isSameSnapshot, isSameState, stateOf, verifyContent } from "./head.ts";

/** After a crash no more than this has to be sent again. */
const SYNC_BYTES = 4 * 1024 * 1024;

interface Receiving {
  readonly head: SnapshotHead;
  readonly fd: number;
  received: number;
  durable: number;
}

export class IncomingSnapshot {
  private readonly path: string;
  private readonly headPath: string;
  private readonly module: ChatModule;
  private readonly verifyBytesMax: number | undefined;
  private receiving: Receiving | undefined;
  private verified: SnapshotHead | undefined;

  constructor(dbPath: string, module: ChatModule, verifyBytesMax: number | undefined) {
    this.path = incomingPath(dbPath);
    this.headPath = `${this.path}-head`;
    this.module = module;
    this.verifyBytesMax = verifyBytesMax;
  }

  /** Returns how many bytes of this snapshot are durably here. */
  begin(head: SnapshotHead): number {
    this.verified = undefined;
    const current = this.receiving;
    if (current !== undefined && isSameSnapshot(current.head, head)) {
      this.sync(current);
      return current.durable;
    }
    this.close();
    const durable = this.found(head);
    if (durable === undefined) this.discard();
    const fd = openSync(this.path, durable === undefined ? "w+" : "r+");
    this.receiving = { head, fd, received: durable ?? 0, durable: durable ?? 0 };
    // What follows the durable part may be anything.
    ftruncateSync(fd, durable ?? 0);
    replaceFile(this.headPath, encodeHead(head, durable ?? 0));
    return this.receiving.durable;
  }

  write(offset: number, { bytes, crc32: checksum }: SnapshotPiece): void {
    const { receiving } = this;
    if (receiving === undefined) throw this.error("no snapshot is being received");
    if (offset !== receiving.received || offset + bytes.length > receiving.head.bytes) {
      throw this.error(`the chunk at ${offset} does not follow ${receiving.received}`);
    }
    if (crc32(bytes) !== checksum) {
      throw this.error(`the chunk at ${offset} is corrupt: checksum mismatch`);
    }
    try {
      writeAll(receiving.fd, bytes, offset);
      receiving.received += bytes.length;
      if (receiving.received - receiving.durable >= SYNC_BYTES) this.sync(receiving);
    } catch (cause) {
      this.discard();
      throw cause;
    }
  }

  /**
   * Verifies SHA-256, structure, rows and membership. A snapshot that fails is dropped. The sender
   * has checked these very bytes, so a large one has its structure and rows checked once it serves.
   */
  finish(head: SnapshotHead): void {
    const { receiving } = this;
    if (receiving === undefined || !isSameSnapshot(receiving.head, head)) {
      throw this.error("this snapshot is not being received");
    }
    this.close();
    try {
      if (!isSameSnapshot({ ...head, ...hashAndSync(this.path) }, head)) {
        throw this.error("the snapshot is corrupt: SHA-256 mismatch");
      }
      const { path, module } = this;
      const found = withDatabase(path, {}, (db) =>
        needsCheck(path, this.verifyBytesMax)
          ? verifyContent(db, path, module)
          : stateOf(module.ChatMachine.open(db), path),
      );
      if (!isSameState(found, head)) {
        throw this.error("the snapshot is corrupt: it doesn't match its header");
      }
    } catch (cause) {
      this.discard();
      throw cause;
    }
    this.verified = head;
  }

  /** Gives the verified snapshot its final name, durably. Nothing refers to it yet. */
  moveTo(head: SnapshotHead, target: string): void {
    if (this.verified === undefined || !isSameSnapshot(this.verified, head)) {
      throw this.error("this snapshot has not been verified");
    }
    removeWithSidecars(target);
    renameSync(this.path, target);
    rmSync(this.headPath, { force: true });
    syncDirectoryOf(target);
    this.verified = undefined;
  }

  discard(): void {
    this.close();
    this.verified = undefined;
    removeWithSidecars(this.path);
    rmSync(this.headPath, { force: true });
  }

  close(): void {
    if (this.receiving !== undefined) closeSync(this.receiving.fd);
    this.receiving = undefined;
  }

  private sync(receiving: Receiving): void {
    if (receiving.durable === receiving.received) return;
    fsyncSync(receiving.fd);
    receiving.durable = receiving.received;
    replaceFile(this.headPath, encodeHead(receiving.head, receiving.durable));
  }

  /** How much of this snapshot an earlier process has left. Undefined = nothing of use. */
  private found(head: SnapshotHead): number | undefined {
    try {
      const saved = readFileSync(this.headPath);
      const durable = new ByteReader(saved.subarray(-8)).u53();
      return saved.equals(encodeHead(head, durable)) ? durable : undefined;
    } catch {
      return undefined;
    }
  }

  private error(what: string): StorageError {
    return StorageError.at("invalid", this.path, what);
  }
}

function encodeHead(head: SnapshotHead, durable: number): Uint8Array {
  const writer = new ByteWriter().text(head.snapshotId).u53(head.index).u53(head.term);
  writer.bytes(encodeConfiguration(head.confState)).u53(head.bytes).bytes(head.sha256);
  const body = writer.text(head.stateHash).u53(durable).finish();
  return new ByteWriter().u32(crc32(body)).bytes(body).finish();
}
