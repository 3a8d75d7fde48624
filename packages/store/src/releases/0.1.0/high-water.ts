/**
 * The high-water record of 0.1.0 says how far its log was acknowledged (P1, P9). One flipped byte
 * can silently shorten SQLite's WAL, so the record was raised after each transaction and before the
 * answer. A log that has less than the record has therefore lost acknowledged data.
 */
import { existsSync, readFileSync } from "node:fs";
import { ByteReader } from "../../bytes.ts";
import { attempt } from "../../errors.ts";
import { highWaterPath } from "../../files.ts";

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

/** Undefined for bytes that are not a whole record. */
function decodeSlot(bytes: Uint8Array): HighWater | undefined {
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

/** The two slots took turns, so the newest whole one counts. */
export function readHighWater(dbPath: string): FoundRecord {
  const path = highWaterPath(dbPath);
  if (!existsSync(path)) return { kind: "absent" };
  const bytes = attempt(path, "reading the high-water record", () => readFileSync(path));
  const records = [0, SLOT_BYTES].flatMap(
    (at) => decodeSlot(bytes.subarray(at, at + RECORD_BYTES)) ?? [],
  );
  const highWater = records.sort((a, b) => a.sequence - b.sequence).at(-1);
  return highWater === undefined ? { kind: "unreadable" } : { kind: "found", highWater };
}
