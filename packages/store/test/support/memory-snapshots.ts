/** Snapshots in memory, under the same contract suite as those on disk. */
import { createHash } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { ChatMachine } from "@parley/chat/machine";
import type { SnapshotHead, SnapshotPiece, SnapshotStore } from "@parley/cluster/ports";
import { isSameSnapshot, isSameState } from "../../src/chat/snapshots/head.ts";
import { decodeConfState } from "../../src/conf-state-codec.ts";
import { StorageError } from "../../src/errors.ts";

const NAME = "memory";

interface Receiving {
  readonly head: SnapshotHead;
  readonly bytes: Uint8Array<ArrayBuffer>;
  received: number;
  isVerified: boolean;
}

export class MemorySnapshots implements SnapshotStore {
  private readonly source: () => DatabaseSync;
  private readonly made = new Map<string, Uint8Array>();
  private receiving: Receiving | undefined;

  constructor(source: () => DatabaseSync) {
    this.source = source;
  }

  async make(snapshotId: string): Promise<SnapshotHead> {
    const bytes = this.source().serialize();
    const head = headOf(snapshotId, bytes, "corrupt");
    this.made.set(snapshotId, bytes);
    return head;
  }

  async read(snapshotId: string, offset: number, length: number): Promise<SnapshotPiece> {
    const bytes = this.made.get(snapshotId)?.slice(offset, offset + length);
    if (bytes === undefined || bytes.length === 0) throw failure(`there is no ${snapshotId}`);
    return { bytes, crc32: crc32(bytes) };
  }

  async remove(snapshotId: string): Promise<void> {
    this.made.delete(snapshotId);
  }

  async receive(head: SnapshotHead): Promise<number> {
    if (this.receiving?.head.snapshotId !== head.snapshotId || this.receiving.isVerified) {
      const bytes = new Uint8Array(head.bytes);
      this.receiving = { head, bytes, received: 0, isVerified: false };
    }
    return this.receiving.received;
  }

  async write(offset: number, piece: SnapshotPiece): Promise<void> {
    const { receiving } = this;
    if (receiving === undefined || offset !== receiving.received) {
      throw failure(`the piece at ${offset} does not follow`);
    }
    if (offset + piece.bytes.length > receiving.head.bytes) throw failure("the piece is too long");
    if (crc32(piece.bytes) !== piece.crc32) throw failure(`the piece at ${offset} is corrupt`);
    receiving.bytes.set(piece.bytes, offset);
    receiving.received += piece.bytes.length;
  }

  async finish(head: SnapshotHead): Promise<void> {
    const { receiving } = this;
    if (receiving === undefined || receiving.received !== head.bytes) {
      throw failure("this snapshot is not whole");
    }
    try {
      const found = headOf(head.snapshotId, receiving.bytes, "invalid");
      if (!isSameSnapshot(found, head) || !isSameState(found, head))
        throw failure("the snapshot is corrupt");
    } catch (cause) {
      this.receiving = undefined;
      throw StorageError.from(cause, NAME, "verifying a snapshot");
    }
    receiving.isVerified = true;
  }

  async discard(): Promise<void> {
    this.receiving = undefined;
  }

  /** The bytes of the verified snapshot, once. */
  take(head: SnapshotHead): Uint8Array {
    const { receiving } = this;
    if (receiving?.isVerified !== true || receiving.head.snapshotId !== head.snapshotId) {
      throw failure("this snapshot has not been verified");
    }
    this.receiving = undefined;
    return receiving.bytes;
  }
}

/** Opens the bytes and verifies them from their rows; `kind`: what it is when they don't fit. */
function headOf(snapshotId: string, bytes: Uint8Array, kind: "corrupt" | "invalid"): SnapshotHead {
  const db = new DatabaseSync(":memory:");
  try {
    db.deserialize(bytes);
    const machine = ChatMachine.open(db);
    const confState = machine.confState();
    const kept = machine.stateHash(0);
    if (confState === undefined || kept === undefined || machine.recomputeHash() !== kept.hash) {
      throw new StorageError(kind, NAME, "the rows do not fit the hash that was kept of them");
    }
    return {
      snapshotId,
      index: machine.appliedIndex,
      term: machine.appliedTerm,
      confState: decodeConfState(confState),
      bytes: bytes.length,
      sha256: new Uint8Array(createHash("sha256").update(bytes).digest()),
      stateHash: kept.hash,
    };
  } finally {
    db.close();
  }
}

function failure(what: string): StorageError {
  return new StorageError("invalid", NAME, what);
}
