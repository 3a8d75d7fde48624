// Small byte arrays, cut from larger ones. A message is wrapped and joined a dozen times, and a
// backing store for each step would cost a tenth of a server's time.

const SLAB_BYTES = 64 * 1024;
/** Larger arrays get a store of their own, so that they don't pin a slab with others in it. */
const PIECE_BYTES_MAX = 8 * 1024;

let slab = new ArrayBuffer(SLAB_BYTES);
let used = 0;

/**
 * Zeroed bytes in a shared buffer. Never transfer it or post it to another thread: a structured
 * clone copies the whole buffer.
 */
export function allocate(length: number): Uint8Array {
  if (length > PIECE_BYTES_MAX) return new Uint8Array(length);
  if (used + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    used = 0;
  }
  const piece = new Uint8Array(slab, used, length);
  used += length;
  return piece;
}
