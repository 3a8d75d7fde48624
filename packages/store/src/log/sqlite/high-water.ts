/**
 * The high-water record: how far a log in SQLite was acknowledged (P1, P9). It is raised after the
 * log's transaction and before the acknowledgement, and lowered before entries are taken away.
 * So a log that has less than the record has lost acknowledged data.
 */
import { closeSync, constants, existsSync, openSync, readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { ByteReader, ByteWriter } from "../../bytes.ts";
import { attempt } from "../../errors.ts";
import { replaceFile, writeAll } from "../../files.ts";

export interface HighWater {
  /** Rises with every write of the record. */
  readonly sequence: number;
  readonly term: number;
  readonly vote: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** An `IdentityStage`. */
  readonly identity: number;
}

export interface LogSummary extends Omit<HighWater, "sequence" | "lastTerm"> {
  readonly compactedIndex: number;
  /** Undefined = missing or unreadable. */
  termAt(index: number): number | undefined;
}

export type FoundRecord =
  | { readonly kind: "absent" | "unreadable" }
  | { readonly kind: "found"; readonly highWater: HighWater };

const MAGIC = 0x5748_5031; // "1PHW"
const RECORD_BYTES = 64;
const PADDING = new Uint8Array(12);
/** Each of the two slots has its own disk block, so a torn write can't touch the other. */
const SLOT_BYTES = 4096;

/**
 * Says what acknowledged data a log has lost, if any (P9). A log that is longer than the record is
 * whole: its last transaction was not acknowledged yet, and acknowledging it now is safe.
 */
export function findLoss(record: FoundRecord, log: LogSummary): string | undefined {
  if (record.kind !== "found") {
    // A new node may crash between creating the two files.
    const isEmpty = log.identity === 0 && log.term === 0 && log.lastIndex === 0;
    if (record.kind === "absent" && isEmpty) return undefined;
    const has = `term ${log.term} and last index ${log.lastIndex}`;
    return `the high-water record is ${record.kind}, but the log has ${has}, so it may be incomplete`;
  }
  const { identity, term, vote, lastIndex, lastTerm } = record.highWater;
  if (log.identity < identity) return "the node's identity is missing";
  if (log.term < term) {
    return `the hard state has term ${log.term}, but term ${term} was promised`;
  }
  if (log.term === term && vote !== 0 && log.vote !== vote) {
    return `the vote for ${vote} in term ${term} is missing`;
  }
  if (log.lastIndex < lastIndex) {
    return `the log ends at index ${log.lastIndex}, but index ${lastIndex} was acknowledged`;
  }
  // Compacted entries were applied, so they are not lost.
  if (lastIndex === 0 || lastIndex < log.compactedIndex) return undefined;
  const found = log.termAt(lastIndex);
  if (found === lastTerm) return undefined;
  const what = found === undefined ? "unreadable" : `of term ${found}`;
  return `the entry at index ${lastIndex} is ${what}, but one of term ${lastTerm} was acknowledged`;
}

/** The record that a durable log justifies. Undefined = `current` says the same. */
export function raisedHighWater(
  current: HighWater,
  log: Omit<HighWater, "sequence">,
): HighWater | undefined {
  if (isDeepStrictEqual(current, { ...current, ...log })) return undefined;
  return { ...log, sequence: current.sequence + 1 };
}

/**
 * The record that must be durable before entries from `index` on are replaced. Otherwise a crash
 * would make a rightly shorter log look wiped. Undefined = `current` does not cover them.
 */
export function loweredHighWater(
  current: HighWater,
  index: number,
  termBefore: number,
): HighWater | undefined {
  if (index > current.lastIndex) return undefined;
  return { ...current, sequence: current.sequence + 1, lastIndex: index - 1, lastTerm: termBefore };
}

export function encodeHighWater(record: HighWater): Uint8Array<ArrayBuffer> {
  const writer = new ByteWriter(RECORD_BYTES).u32(MAGIC).u32(record.identity).u53(record.sequence);
  writer.u53(record.term).u53(record.vote).u53(record.lastIndex).u53(record.lastTerm);
  return writer.raw(PADDING).checksum().finish();
}

/** Undefined for bytes that are not a whole record. */
export function decodeHighWater(bytes: Uint8Array): HighWater | undefined {
  const reader = bytes.byteLength === RECORD_BYTES ? ByteReader.checked(bytes) : undefined;
  if (reader?.u32() !== MAGIC) return undefined;
  return {
    identity: reader.u32(),
    sequence: reader.u53(),
    term: reader.u53(),
    vote: reader.u53(),
    lastIndex: reader.u53(),
    lastTerm: reader.u53(),
  };
}

export function newestHighWater(slots: readonly Uint8Array[]): FoundRecord {
  const records = slots.flatMap((slot) => decodeHighWater(slot) ?? []);
  const highWater = records.sort((a, b) => a.sequence - b.sequence).at(-1);
  return highWater === undefined ? { kind: "unreadable" } : { kind: "found", highWater };
}

/** The file has its full size from the start, so a write changes no metadata. */
export class HighWaterFile {
  highWater: HighWater;
  private readonly path: string;
  private readonly fd: number;

  static find(path: string): FoundRecord {
    if (!existsSync(path)) return { kind: "absent" };
    const bytes = attempt(path, "reading the high-water record", () => readFileSync(path));
    return newestHighWater([0, SLOT_BYTES].map((at) => bytes.subarray(at, at + RECORD_BYTES)));
  }

  static create(path: string): HighWater {
    const empty = { sequence: 0, term: 0, vote: 0, lastIndex: 0, lastTerm: 0, identity: 0 };
    const bytes = Buffer.concat([encodeHighWater(empty)], 2 * SLOT_BYTES);
    attempt(path, "creating the high-water record", () => replaceFile(path, bytes));
    return empty;
  }

  constructor(path: string, found: HighWater) {
    this.path = path;
    this.highWater = found;
    const flags = constants.O_RDWR | constants.O_DSYNC;
    this.fd = attempt(path, "opening the high-water record", () => openSync(path, flags));
  }

  /** Durable when it returns. The slots take turns, so a torn write leaves the newest whole. */
  write(next: HighWater | undefined): void {
    if (next === undefined) return;
    attempt(this.path, "writing the high-water record", () => {
      writeAll(this.fd, encodeHighWater(next), (next.sequence % 2) * SLOT_BYTES);
    });
    this.highWater = next;
  }

  close(): void {
    closeSync(this.fd);
  }
}
