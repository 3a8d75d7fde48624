/**
 * Compact binary records: what crosses threads as one transferred buffer instead of thousands of
 * cloned objects, and what is stored under a checksum. Little-endian; a `u53` is a safe integer.
 */
import { crc32 } from "node:zlib";

const TWO_32 = 0x1_0000_0000;
const INITIAL_BYTES = 1024;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Appends fields to a buffer that grows by doubling. */
export class ByteWriter {
  private buffer: Uint8Array<ArrayBuffer>;
  private view: DataView<ArrayBuffer>;
  private length = 0;

  constructor(bytesExpected = INITIAL_BYTES) {
    this.buffer = new Uint8Array(bytesExpected);
    this.view = new DataView(this.buffer.buffer);
  }

  u8(value: number): this {
    this.reserve(1);
    this.view.setUint8(this.length, value);
    this.length += 1;
    return this;
  }

  u32(value: number): this {
    this.reserve(4);
    this.view.setUint32(this.length, value, true);
    this.length += 4;
    return this;
  }

  u53(value: number): this {
    return this.u32(value >>> 0).u32(Math.floor(value / TWO_32));
  }

  /** Length and bytes. */
  bytes(value: Uint8Array): this {
    return this.u32(value.byteLength).raw(value);
  }

  /** Bytes alone: the reader knows how many from elsewhere. */
  raw(value: Uint8Array): this {
    this.reserve(value.byteLength);
    this.buffer.set(value, this.length);
    this.length += value.byteLength;
    return this;
  }

  text(value: string): this {
    return this.bytes(encoder.encode(value));
  }

  /** Appends the CRC-32 of everything before it. */
  checksum(): this {
    return this.u32(crc32(this.finish()));
  }

  /** A view of what was written. */
  finish(): Uint8Array<ArrayBuffer> {
    return this.buffer.subarray(0, this.length);
  }

  /** A copy of what was written. The writer starts over. */
  take(): ArrayBuffer {
    const { length } = this;
    this.length = 0;
    return this.buffer.buffer.slice(0, length);
  }

  /** Starts over, overwriting what `finish` returned. */
  reset(): this {
    this.length = 0;
    return this;
  }

  private reserve(more: number): void {
    const needed = this.length + more;
    if (needed <= this.buffer.byteLength) return;
    const grown = new Uint8Array(Math.max(needed, this.buffer.byteLength * 2));
    grown.set(this.buffer.subarray(0, this.length));
    this.buffer = grown;
    this.view = new DataView(grown.buffer);
  }
}

/** Reads the fields back in the order of writing. Throws a RangeError past the end. */
export class ByteReader {
  private readonly buffer: Uint8Array;
  private readonly view: DataView;
  private position = 0;

  constructor(buffer: Uint8Array) {
    this.buffer = buffer;
    this.view = new DataView(buffer.buffer, buffer.byteOffset, buffer.byteLength);
  }

  /** For a record that ends with its checksum. Undefined = it is damaged. */
  static checked(record: Uint8Array): ByteReader | undefined {
    const body = record.subarray(0, -4);
    const isWhole = body.length > 0 && new ByteReader(record.subarray(-4)).u32() === crc32(body);
    return isWhole ? new ByteReader(body) : undefined;
  }

  get atEnd(): boolean {
    return this.position === this.buffer.byteLength;
  }

  u8(): number {
    const value = this.view.getUint8(this.position);
    this.position += 1;
    return value;
  }

  u32(): number {
    const value = this.view.getUint32(this.position, true);
    this.position += 4;
    return value;
  }

  u53(): number {
    const low = this.u32();
    const high = this.u32();
    return high === 0 ? low : high * TWO_32 + low;
  }

  /** A view into the buffer, not a copy. */
  bytes(): Uint8Array {
    const length = this.u32();
    const end = this.position + length;
    if (end > this.buffer.byteLength) throw new RangeError("a field reaches past the end");
    const value = this.buffer.subarray(this.position, end);
    this.position = end;
    return value;
  }

  /** A count, then so many items. */
  list<Item>(read: (reader: ByteReader) => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.u32(); left > 0; left--) items.push(read(this));
    return items;
  }

  text(): string {
    return decoder.decode(this.bytes());
  }
}

/** Posting a view to a thread would clone its whole buffer, so a view is copied first. */
export function wholeBuffer(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const { buffer } = bytes;
  if (buffer instanceof ArrayBuffer && buffer.byteLength === bytes.byteLength) {
    return new Uint8Array(buffer);
  }
  return new Uint8Array(bytes);
}
