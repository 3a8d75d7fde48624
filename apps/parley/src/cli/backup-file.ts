// A backup file: a magic, the head's length and CRC-32, the head, then the chat file. The head
// holds the chat file's SHA-256.
import { createHash, type Hash } from "node:crypto";
import { closeSync, openSync, readSync } from "node:fs";
import { crc32 } from "node:zlib";
import { BackupHead } from "@parley/protocol";

const MAGIC = Buffer.from("PARLEYBK", "latin1");
const HEAD_BYTES_MAX = 64 * 1024;
const BLOCK_BYTES = 1024 * 1024;
/** The layout that this program reads and writes. */
export const FORMAT_VERSION = 1;

export interface BackupTarget {
  write(bytes: Uint8Array): Promise<void> | void;
  finish?(): void;
  /** Leaves nothing behind. */
  abandon?(): void;
}

/** All that precedes the chat file. */
export function encodeHead(head: BackupHead): Uint8Array {
  const encoded = BackupHead.encode(head).finish();
  const frame = Buffer.alloc(8);
  frame.writeUInt32LE(encoded.length, 0);
  frame.writeUInt32LE(crc32(encoded), 4);
  return Buffer.concat([MAGIC, frame, encoded]);
}

export class BackupWriter {
  readonly #target: BackupTarget;
  readonly #hash: Hash = createHash("sha256");
  #head: BackupHead | undefined;
  #written = 0;

  constructor(target: BackupTarget) {
    this.#target = target;
  }

  /** Comes before any `add`. */
  async begin(head: BackupHead): Promise<void> {
    checkVersion("This backup", head);
    this.#head = head;
    await this.#target.write(encodeHead(head));
  }

  async add(bytes: Uint8Array, checksum: number): Promise<void> {
    if (crc32(bytes) !== checksum) {
      throw new Error("The backup was damaged in transit (checksum mismatch). Try again.");
    }
    await this.#target.write(bytes);
    this.#hash.update(bytes);
    this.#written += bytes.length;
  }

  /** Throws when it is not whole. */
  finish(): BackupHead {
    const head = this.#head;
    if (head === undefined) throw new Error("The server didn't send a backup.");
    if (this.#written !== head.bytes || !this.#hash.digest().equals(head.sha256)) {
      throw new Error(
        `The backup is incomplete or damaged (received ${this.#written} of ${head.bytes} bytes). Try again.`,
      );
    }
    this.#target.finish?.();
    return head;
  }
}

/** Reads the head, and verifies all of the file. */
export function verifyBackup(path: string): BackupHead {
  const hash = createHash("sha256");
  let total = 0;
  const head = readBackup(path, (bytes) => {
    hash.update(bytes);
    total += bytes.length;
  });
  if (total !== head.bytes || !hash.digest().equals(head.sha256)) {
    throw new Error(
      `${path} is damaged or incomplete (${total} of ${head.bytes} bytes). Use another backup.`,
    );
  }
  return head;
}

/** The bytes of the chat file go to `take`, in order. */
export function readBackup(path: string, take: (bytes: Uint8Array) => void): BackupHead {
  const fd = openSync(path, "r");
  try {
    const { head, length } = readHead(path, fd);
    const block = new Uint8Array(BLOCK_BYTES);
    for (let at = length; ; ) {
      const read = readSync(fd, block, 0, BLOCK_BYTES, at);
      if (read === 0) return head;
      take(block.subarray(0, read));
      at += read;
    }
  } finally {
    closeSync(fd);
  }
}

function readHead(path: string, fd: number) {
  const start = Buffer.alloc(MAGIC.length + 8);
  const isBackup = readSync(fd, start, 0, start.length, 0) === start.length;
  if (!isBackup || !start.subarray(0, MAGIC.length).equals(MAGIC)) {
    throw new Error(`${path} is not a Parley backup.`);
  }
  const bytes = start.readUInt32LE(MAGIC.length);
  const encoded = Buffer.alloc(Math.min(bytes, HEAD_BYTES_MAX));
  readSync(fd, encoded, 0, encoded.length, start.length);
  if (encoded.length !== bytes || crc32(encoded) !== start.readUInt32LE(MAGIC.length + 4)) {
    throw new Error(`${path} is damaged: its header is unreadable. Use another backup.`);
  }
  const head = BackupHead.decode(encoded);
  checkVersion(path, head);
  return { head, length: start.length + bytes };
}

function checkVersion(path: string, { formatVersion }: BackupHead): void {
  if (formatVersion <= FORMAT_VERSION) return;
  throw new Error(
    `${path} has format version ${formatVersion}, from a newer Parley. This one reads up to ${FORMAT_VERSION}. ` +
      "Upgrade Parley to use it.",
  );
}
