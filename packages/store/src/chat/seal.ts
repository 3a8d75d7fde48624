/**
 * A seal is the size and CRC-32 of a chat file, taken while its WAL was empty. Only checkpoints
 * write to that file, and the WAL has its own checksums, so a seal also holds after a crash.
 */
import {
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  readSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { crc32 } from "node:zlib";
import { sealPath, suspectPath } from "../files.ts";

export interface VerifyLimits {
  /** Smaller files get the full check at every start, and need no seal. */
  readonly sealBytesMin?: number | undefined;
  /** Larger files are only checked after the start, unless they are suspect. */
  readonly verifyBytesMax?: number | undefined;
}

const MIB = 1024 * 1024;

export class Seal {
  /** The file has changed since it was sealed. */
  isDue = false;
  /** How far the checksum has come. */
  bytes = 0;
  private checksum = 0;
  private readonly path: string;
  private readonly bytesMin: number;
  private readonly bytesMax: number;
  private readonly slice = new Uint8Array(MIB);
  private fd: number | undefined;

  constructor(path: string, { sealBytesMin = 16 * MIB, verifyBytesMax = 256 * MIB }: VerifyLimits) {
    this.path = path;
    this.bytesMin = sealBytesMin;
    this.bytesMax = verifyBytesMax;
  }

  /** Whether the full check may wait until the node serves. */
  allowsLateCheck(): boolean {
    if (existsSync(suspectPath(this.path))) return false;
    const { size } = statSync(this.path);
    if (size > this.bytesMax) return true;
    if (size < this.bytesMin || !existsSync(sealPath(this.path))) return false;
    while (this.readSlice());
    return readFileSync(sealPath(this.path), "utf8") === this.text;
  }

  /** Call this after every checkpoint. */
  restart(): void {
    const size = statSync(this.path, { throwIfNoEntry: false })?.size ?? -1;
    this.isDue = size >= this.bytesMin && size <= this.bytesMax;
    this.bytes = 0;
    this.checksum = 0;
  }

  /** Reads one more slice, and writes the seal after the last. */
  advance(): void {
    if (this.readSlice()) return;
    this.isDue = false;
    try {
      writeFileSync(sealPath(this.path), this.text);
    } catch {
      // A lost or torn seal only costs the next start a full check.
    }
  }

  /** Only after the database: closing any descriptor drops the process's locks on the file. */
  close(): void {
    if (this.fd !== undefined) closeSync(this.fd);
  }

  private get text(): string {
    return `${this.bytes} ${this.checksum}\n`;
  }

  private readSlice(): boolean {
    this.fd ??= openSync(this.path, "r");
    const length = readSync(this.fd, this.slice, 0, MIB, this.bytes);
    if (length > 0) this.checksum = crc32(this.slice.subarray(0, length), this.checksum);
    this.bytes += length;
    return length > 0;
  }
}
