// Reads and writes uint64 as plain numbers, where the library goes through BigInt and strings.
// scripts/generate.mjs makes the generated code call these.
import type { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";

const HIGH = 2 ** 32;

/** Private fields of the library's reader. Its version is pinned, and a test guards them. */
interface ReaderState {
  varint64(): void;
  readonly varint64Lo: number;
  readonly varint64Hi: number;
}

interface WriterState {
  writeVarint64(low: number, high: number): void;
}

/** Throws where the number is no safe integer. */
export function readUint64(reader: BinaryReader): number {
  const state = reader as unknown as ReaderState;
  state.varint64();
  // Without arithmetic it stays a small integer, and no object that holds it needs a box for it.
  if (state.varint64Hi === 0) return state.varint64Lo >>> 0;
  const value = (state.varint64Hi >>> 0) * HIGH + (state.varint64Lo >>> 0);
  if (value > Number.MAX_SAFE_INTEGER) {
    throw new Error("Value is larger than Number.MAX_SAFE_INTEGER");
  }
  return value;
}

/** Throws what the library throws at a number that is no integer ≥ 0. */
export function writeUint64(writer: BinaryWriter, value: number): BinaryWriter {
  if (!Number.isSafeInteger(value) || value < 0) return writer.uint64(value);
  (writer as unknown as WriterState).writeVarint64(value >>> 0, Math.floor(value / HIGH));
  return writer;
}
