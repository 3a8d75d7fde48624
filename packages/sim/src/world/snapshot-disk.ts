// Snapshots of chat files on a virtual disk: those made for others, and the one that is being
// received. What was synced of it survives its process; of the rest, any part does.
import { createHash } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { ChatMachine } from "@parley/chat/machine";
import type { SnapshotHead, SnapshotPiece, SnapshotStore } from "@parley/cluster";
import { dropOldest } from "@parley/protocol";
import { isSameSnapshot, isSameState, StorageError, verifyContent } from "@parley/store";
import type { Prng } from "./prng.ts";
import type { VirtualProcess } from "./process.ts";
import type { Scheduler } from "./scheduler.ts";

export interface SnapshotDiskParts {
  /** How fast snapshots are made and verified. */
  readonly bytesPerSecond: number;
  freeBytes(): number;
  /** The chat file of the process that runs now. */
  source(): DatabaseSync | undefined;
}

/** What is done with snapshots. */
export const SNAPSHOT_PHASES = ["make", "read", "receive", "write", "finish", "install"] as const;
export type SnapshotPhase = (typeof SNAPSHOT_PHASES)[number];

export interface SnapshotCounts {
  /** Snapshots that were found to be damaged. */
  corrupt: number;
  /** Transfers that a process found half done by one before it. */
  foundAtStart: number;
  /** Crashes in the middle of each. */
  readonly crashes: Record<SnapshotPhase, number>;
}

interface Incoming {
  readonly head: SnapshotHead;
  readonly bytes: Uint8Array<ArrayBuffer>;
  received: number;
  durable: number;
  isVerified: boolean;
}

/** Received bytes between two syncs. */
const SYNC_BYTES = 64 * 1024;

export class SnapshotDisk {
  readonly #scheduler: Scheduler;
  readonly #random: Prng;
  readonly #parts: SnapshotDiskParts;
  readonly made = new Map<string, Uint8Array>();
  incoming: Incoming | undefined;
  /** The next piece that is read or received has a flipped bit. */
  #flipNext = false;
  #crash:
    | { stepsLeft: number; readonly phase: SnapshotPhase | undefined; readonly then: () => void }
    | undefined;
  readonly counts: SnapshotCounts = {
    corrupt: 0,
    foundAtStart: 0,
    crashes: { make: 0, read: 0, receive: 0, write: 0, finish: 0, install: 0 },
  };

  constructor(scheduler: Scheduler, random: Prng, parts: SnapshotDiskParts) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#parts = parts;
  }

  wipe(): void {
    this.made.clear();
    this.incoming = undefined;
  }

  openFor(process: VirtualProcess): VirtualSnapshots {
    // What a process had made goes with it; what it received durably stays.
    this.made.clear();
    const { incoming } = this;
    if (incoming !== undefined) {
      if (incoming.durable > 0) this.counts.foundAtStart += 1;
      incoming.received = incoming.durable;
      incoming.isVerified = false;
    }
    return new VirtualSnapshots(this, process);
  }

  /** The next bytes of a snapshot that this disk gives back are not those that were written. */
  flipNext(): void {
    this.#flipNext = true;
  }

  flipped(bytes: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
    if (!this.#flipNext || bytes.length === 0) return bytes;
    this.#flipNext = false;
    const at = this.#random.int(bytes.length);
    bytes[at] = (bytes[at] ?? 0) ^ (1 << this.#random.int(8));
    return bytes;
  }

  snapshotOfSource(): Uint8Array {
    const bytes = this.#parts.source()?.serialize();
    if (bytes === undefined) throw failure("the chat file is not open");
    return bytes;
  }

  checkRoom(bytes: number): void {
    if (this.#parts.freeBytes() < bytes) throw failure("the disk is full");
  }

  /**
   * The machine crashes at one of the next steps of making, sending, receiving or installing a
   * snapshot.
   */
  crashAtNextStep(steps: number, then: () => void): void {
    this.#crash = { stepsLeft: steps, phase: undefined, then };
  }

  /**
   * It crashes when this is done to a snapshot the next time; installed, it takes the place of the
   * chat file.
   */
  crashAt(phase: SnapshotPhase, then: () => void): void {
    this.#crash = { stepsLeft: 1, phase, then };
  }

  /** No crash waits for its moment any more. */
  forgetCrash(): void {
    this.#crash = undefined;
  }

  /** No fault does. */
  forgetFaults(): void {
    this.forgetCrash();
    this.#flipNext = false;
  }

  /** A snapshot is about to take the place of the chat file. */
  installing(): void {
    this.#step("install");
  }

  #step(phase: SnapshotPhase | "remove"): void {
    const crash = this.#crash;
    if (crash === undefined || (crash.phase !== undefined && crash.phase !== phase)) return;
    crash.stepsLeft -= 1;
    if (crash.stepsLeft > 0) return;
    this.#crash = undefined;
    if (phase !== "remove") this.counts.crashes[phase] += 1;
    this.#scheduler.after(this.#random.between(1, 2_000), crash.then);
  }

  /** After a time that `bytes` take, in a callback of the process. */
  later<T>(
    process: VirtualProcess,
    phase: SnapshotPhase | "remove",
    bytes: number,
    compute: () => T,
  ): Promise<T> {
    this.#step(phase);
    return new Promise((resolve, reject) => {
      if (!process.alive) return;
      const delayUs = (bytes / this.#parts.bytesPerSecond) * 1e6 + this.#random.exponential(200);
      this.#scheduler.after(Math.ceil(delayUs), () =>
        process.deliver(() => {
          try {
            resolve(compute());
          } catch (error) {
            reject(error);
          }
        }),
      );
    });
  }
}

/** The port, for one process. */
export class VirtualSnapshots implements SnapshotStore {
  readonly #disk: SnapshotDisk;
  readonly #process: VirtualProcess;

  constructor(disk: SnapshotDisk, process: VirtualProcess) {
    this.#disk = disk;
    this.#process = process;
  }

  async make(snapshotId: string): Promise<SnapshotHead> {
    // One read transaction: as of now, however long the writing takes.
    const bytes = this.#disk.snapshotOfSource();
    return await this.#disk.later(this.#process, "make", bytes.length, () => {
      this.#disk.checkRoom(bytes.length);
      this.#disk.made.set(snapshotId, bytes);
      return headOf(snapshotId, bytes);
    });
  }

  read(snapshotId: string, offset: number, length: number): Promise<SnapshotPiece> {
    return this.#disk.later(this.#process, "read", length, () => {
      const found = this.#disk.made.get(snapshotId)?.slice(offset, offset + length);
      if (found === undefined || found.length === 0) throw failure(`there is no ${snapshotId}`);
      // Read wrongly, and so with a checksum that fits what was read.
      const bytes = this.#disk.flipped(new Uint8Array(found));
      return { bytes, crc32: crc32(bytes) };
    });
  }

  remove(snapshotId: string): Promise<void> {
    return this.#disk.later(this.#process, "remove", 0, () => {
      this.#disk.made.delete(snapshotId);
    });
  }

  receive(head: SnapshotHead): Promise<number> {
    return this.#disk.later(this.#process, "receive", 0, () => {
      const { incoming } = this.#disk;
      if (incoming !== undefined && isSameSnapshot(incoming.head, head) && !incoming.isVerified) {
        incoming.durable = incoming.received;
        return incoming.durable;
      }
      this.#disk.checkRoom(head.bytes);
      const bytes = new Uint8Array(head.bytes);
      this.#disk.incoming = { head, bytes, received: 0, durable: 0, isVerified: false };
      return 0;
    });
  }

  write(offset: number, piece: SnapshotPiece): Promise<void> {
    return this.#disk.later(this.#process, "write", piece.bytes.length, () => {
      const { incoming } = this.#disk;
      if (incoming === undefined || offset !== incoming.received) {
        throw failure(`the piece at ${offset} does not follow`);
      }
      if (crc32(piece.bytes) !== piece.crc32) throw failure(`the piece at ${offset} is corrupt`);
      if (offset + piece.bytes.length > incoming.head.bytes) throw failure("the piece is too long");
      incoming.bytes.set(piece.bytes, offset);
      incoming.received += piece.bytes.length;
      if (incoming.received - incoming.durable >= SYNC_BYTES) incoming.durable = incoming.received;
    });
  }

  finish(head: SnapshotHead): Promise<void> {
    return this.#disk.later(this.#process, "finish", head.bytes, () => {
      const { incoming } = this.#disk;
      if (incoming === undefined || !isSameSnapshot(incoming.head, head))
        throw failure("no such snapshot");
      this.#disk.flipped(incoming.bytes);
      if (!isSameSnapshot({ ...head, sha256: sha256Of(incoming.bytes) }, head)) {
        this.#disk.counts.corrupt += 1;
        this.#disk.incoming = undefined;
        throw failure("the snapshot is corrupt: its SHA-256 does not fit");
      }
      const found = headOf(head.snapshotId, incoming.bytes);
      if (!isSameState(found, head)) throw failure("it is not what it says");
      incoming.durable = incoming.received;
      incoming.isVerified = true;
    });
  }

  discard(): Promise<void> {
    return this.#disk.later(this.#process, "remove", 0, () => {
      this.#disk.incoming = undefined;
    });
  }

  /** The bytes of the verified snapshot, which becomes a chat file. */
  take(head: SnapshotHead): Uint8Array {
    const { incoming } = this.#disk;
    if (incoming?.isVerified !== true || !isSameSnapshot(incoming.head, head)) {
      throw failure("this snapshot has not been verified");
    }
    this.#disk.incoming = undefined;
    return incoming.bytes;
  }
}

/** What a snapshot says of itself, without its name. */
type SnapshotContent = Omit<SnapshotHead, "snapshotId">;

/**
 * By the SHA-256 of the bytes. Whoever receives a snapshot verifies what whoever made it has just
 * verified.
 */
const verified = new Map<string, SnapshotContent>();
const VERIFIED_MAX = 16;

function headOf(snapshotId: string, bytes: Uint8Array): SnapshotHead {
  const key = Buffer.from(sha256Of(bytes)).toString("base64");
  let content = verified.get(key);
  if (content === undefined) {
    content = contentOf(bytes);
    verified.set(key, content);
    dropOldest(verified, VERIFIED_MAX);
  }
  return { snapshotId, ...content };
}

/** As the real store verifies it. Throws when its rows are not those that its hash was made of. */
function contentOf(bytes: Uint8Array): SnapshotContent {
  const db = new DatabaseSync(":memory:");
  try {
    db.deserialize(bytes);
    return {
      ...verifyContent(db, "the snapshot", { ChatMachine }),
      bytes: bytes.length,
      sha256: sha256Of(bytes),
    };
  } catch (cause) {
    throw failure(cause instanceof Error ? cause.message : String(cause));
  } finally {
    db.close();
  }
}

function sha256Of(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(createHash("sha256").update(bytes).digest());
}

function failure(what: string): StorageError {
  return new StorageError("invalid", "copy", what);
}
