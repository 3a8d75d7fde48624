// Frames on a stream of bytes, laid out as gRPC does: a zero, the length in four bytes, the frame.

const HEAD_BYTES = 5;

export function framed(frame: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(HEAD_BYTES + frame.length);
  bytes[0] = 0;
  bytes.writeUInt32BE(frame.length, 1);
  bytes.set(frame, HEAD_BYTES);
  return bytes;
}

/** Finds the frames again, however the network has cut the bytes. */
export class FrameReader {
  readonly #bytesMax: number;
  readonly #onFrame: (frame: Uint8Array) => void;
  #headRead = 0;
  #length = 0;
  /** A frame that spans chunks, and how much of it has come. */
  #partial: Uint8Array | undefined;
  #filled = 0;

  constructor(bytesMax: number, onFrame: (frame: Uint8Array) => void) {
    this.#bytesMax = bytesMax;
    this.#onFrame = onFrame;
  }

  /** Frames may be views of `chunk`. False: no frame, or too long a one; read no further (P11). */
  read(chunk: Uint8Array): boolean {
    let at = 0;
    while (at < chunk.length) {
      for (; this.#headRead < HEAD_BYTES; this.#headRead += 1) {
        if (at === chunk.length) return true;
        // A first byte other than zero makes a length beyond any bound.
        this.#length = this.#length * 256 + (chunk[at++] as number);
      }
      if (this.#length > this.#bytesMax) return false;
      const taken = Math.min(this.#length - this.#filled, chunk.length - at);
      let frame = new Uint8Array(chunk.buffer, chunk.byteOffset + at, taken);
      at += taken;
      if (taken < this.#length) {
        this.#partial ??= new Uint8Array(this.#length);
        this.#partial.set(frame, this.#filled);
        this.#filled += taken;
        if (this.#filled < this.#length) return true;
        frame = this.#partial;
      }
      this.#headRead = this.#length = this.#filled = 0;
      this.#partial = undefined;
      this.#onFrame(frame);
    }
    return true;
  }
}
