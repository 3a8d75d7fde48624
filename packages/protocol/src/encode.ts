// Encodes with one shared writer. `encode(m).finish()` would allocate, grow and copy each time.
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { allocate } from "./slab.ts";

/** What a generated message offers. */
export interface Encoder<T> {
  encode(message: T, writer?: BinaryWriter): BinaryWriter;
}

/** A larger writer is replaced, so that one big message does not hold memory for ever. */
const KEPT_BYTES_MAX = 512 * 1024;

/** Private fields of the library's writer. Its version is pinned, and a test guards them. */
interface WriterState {
  readonly buffer: Uint8Array;
  pos: number;
}

let writer = new BinaryWriter();

/** The result lies in a shared buffer; see {@link allocate} for the rules. */
export function encode<T>(encoder: Encoder<T>, message: T): Uint8Array {
  const state = writer as unknown as WriterState;
  try {
    encoder.encode(message, writer);
  } catch (cause) {
    // It is half written.
    writer = new BinaryWriter();
    throw cause;
  }
  const length = state.pos;
  const bytes = allocate(length);
  bytes.set(state.buffer.subarray(0, length));
  state.pos = 0;
  if (state.buffer.length > KEPT_BYTES_MAX) writer = new BinaryWriter();
  return bytes;
}
