// The state hash is the sum of a 64-bit hash of every row, so keeping it costs only the changed
// rows, in any order. It detects accidents, not forgery. It has two lanes of 32 bits for speed.

/** What a column of a replicated table may hold. */
export type SqlValue = number | string | Uint8Array | null;

export interface Hash {
  readonly a: number;
  readonly b: number;
}

const TWO_31 = 2 ** 31;
const TWO_32 = 2 ** 32;
const NONE: readonly SqlValue[] = [];

/** How many values are left when the `defaults` that they end with are cut off. */
export function lengthWithout(values: readonly SqlValue[], defaults = NONE): number {
  let { length } = values;
  const first = length - defaults.length;
  while (length > first && values[length - 1] === defaults[length - 1 - first]) length--;
  return length;
}

class RowHasher {
  a = 0;
  b = 0;

  hash(tag: number, values: readonly SqlValue[], defaults: readonly SqlValue[] = NONE): void {
    this.a = 0x243f6a88 ^ tag;
    this.b = 0x13198a2e + tag;
    const length = lengthWithout(values, defaults);
    for (let at = 0; at < length; at++) {
      const value = values[at] as SqlValue;
      if (typeof value === "number") this.#number(value);
      else if (typeof value === "string") this.#text(value);
      else if (value === null) this.#word(0x6e756c6c);
      else this.#bytes(value);
    }
    this.a = finish(this.a);
    this.b = finish(this.b ^ this.a);
  }

  #word(word: number): void {
    const a = Math.imul(this.a ^ word, 0x9e3779b1);
    this.a = (a << 13) | (a >>> 19);
    const b = Math.imul(this.b + word, 0x85ebca77);
    this.b = b ^ (b >>> 15);
  }

  /** A negative 32-bit number hashes like its unsigned twin. Stored checksums depend on that. */
  #number(value: number): void {
    this.#word(value | 0);
    if (value >= -TWO_31 && value < TWO_32) this.#word(0);
    else this.#word(Math.floor(value / TWO_32));
  }

  #text(text: string): void {
    const { length } = text;
    let a = this.a ^ length;
    let b = this.b + length;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      a = Math.imul(a ^ unit, 0x9e3779b1);
      a = (a << 13) | (a >>> 19);
      b = Math.imul(b + unit, 0x85ebca77);
      b ^= b >>> 15;
    }
    this.a = a;
    this.b = b;
  }

  #bytes(bytes: Uint8Array): void {
    this.#word(bytes.length);
    for (let at = 0; at < bytes.length; at++) this.#word(bytes[at] as number);
  }
}

function finish(lane: number): number {
  let mixed = lane;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) | 0;
}

const hasher = new RowHasher();

/**
 * Hashes `values` without their trailing `defaults`. `tag` separates tables whose rows could look
 * the same. The next call overwrites the result.
 */
export function hashValues(tag: number, values: readonly SqlValue[], defaults = NONE): Hash {
  hasher.hash(tag, values, defaults);
  return hasher;
}

/** 52 bits of the hash, as a safe integer. */
export function contentHash(values: readonly SqlValue[], defaults = NONE): number {
  const { a, b } = hashValues(0, values, defaults);
  return (a >>> 0) * 2 ** 20 + (b >>> 12);
}

/** 16 hexadecimal digits. */
export function hashText({ a, b }: Hash): string {
  return [a, b].map((lane) => (lane >>> 0).toString(16).padStart(8, "0")).join("");
}

export class HashSum implements Hash {
  a = 0;
  b = 0;

  add({ a, b }: Hash): void {
    this.a = (this.a + a) | 0;
    this.b = (this.b + b) | 0;
  }

  subtract({ a, b }: Hash): void {
    this.a = (this.a - a) | 0;
    this.b = (this.b - b) | 0;
  }
}
