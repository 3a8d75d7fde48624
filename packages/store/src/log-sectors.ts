/**
 * Groups of the log as sectors of a segment. Each sector opens with a stamp that says to which group it belongs, so that what is
 * missing of a group can be told from what people wrote. Pure.
 */

export const SECTOR_BYTES = 512;
/** From which sector to which the group reaches, and both mixed with the segment's random number. */
const STAMP_BYTES = 12;
const ROOM_BYTES = SECTOR_BYTES - STAMP_BYTES;
const ZEROS = new Uint8Array(SECTOR_BYTES);

/** Sectors of a segment as they were read, from number `base` on. */
export interface Segment {
  readonly base: number;
  readonly bytes: Uint8Array;
  /** Never the same in two segments. */
  readonly salt: number;
}

export type FoundGroup =
  /** `end`: the sector after it. */
  | { readonly kind: "whole"; readonly payload: Uint8Array<ArrayBuffer>; readonly end: number }
  /** Zeros, up to the segment's end. */
  | { readonly kind: "none" }
  /** Some of its sectors were written, and others are still zero. */
  | { readonly kind: "torn" }
  | { readonly kind: "damaged" };

export function sectorsFor(payloadBytes: number): number {
  return Math.ceil(payloadBytes / ROOM_BYTES);
}

/** The sectors that a group takes from sector `first` on. */
export function toSectors(payload: Uint8Array, first: number, salt: number): Uint8Array {
  const end = first + sectorsFor(payload.byteLength);
  const mixed = mix(first, end, salt);
  const sectors = Buffer.allocUnsafe((end - first) * SECTOR_BYTES).fill(0);
  const view = new DataView(sectors.buffer, sectors.byteOffset);
  for (let from = 0, at = 0; from < payload.byteLength; from += ROOM_BYTES, at += SECTOR_BYTES) {
    view.setUint32(at, first, true);
    view.setUint32(at + 4, end, true);
    view.setUint32(at + 8, mixed, true);
    sectors.set(payload.subarray(from, from + ROOM_BYTES), at + STAMP_BYTES);
  }
  return sectors;
}

/** What is at sector `first`, where a group begins or the log ends. */
export function groupAt(segment: Segment, first: number): FoundGroup {
  const limit = endOf(segment);
  let at = first;
  while (at < limit && isZero(segment, at)) at += 1;
  if (at >= limit) return { kind: "none" };
  const stamp = stampAt(segment, at);
  // Behind a sector that was never written, one that fits nothing is a flipped bit among zeros.
  if (stamp?.first !== first) return { kind: at > first ? "torn" : "damaged" };
  if (stamp.end > limit) return { kind: "damaged" };
  const { end } = stamp;
  const payload = new Uint8Array((end - first) * ROOM_BYTES);
  let isTorn = at > first;
  for (; at < end; at += 1) {
    const own = stampAt(segment, at);
    if (own?.first === first && own.end === end) {
      payload.set(sectorOf(segment, at).subarray(STAMP_BYTES), (at - first) * ROOM_BYTES);
    } else if (isZero(segment, at)) isTorn = true;
    else return { kind: "damaged" };
  }
  return isTorn ? { kind: "torn" } : { kind: "whole", payload, end };
}

/** The first sector from `from` on where a group begins; undefined = there is none. */
export function nextBeginning(segment: Segment, from: number): number | undefined {
  const limit = endOf(segment);
  for (let at = from; at < limit; at += 1) if (stampAt(segment, at)?.first === at) return at;
  return undefined;
}

/** The sector after the last one that was read. */
export function endOf({ base, bytes }: Segment): number {
  return base + Math.floor(bytes.byteLength / SECTOR_BYTES);
}

/** From which sector to which the group reaches that `sector` is of; undefined = it is of none. */
function stampAt(
  segment: Segment,
  sector: number,
): { readonly first: number; readonly end: number } | undefined {
  const { base, bytes, salt } = segment;
  const from = bytes.byteOffset + (sector - base) * SECTOR_BYTES;
  const view = new DataView(bytes.buffer, from, STAMP_BYTES);
  const first = view.getUint32(0, true);
  const end = view.getUint32(4, true);
  const isOwn =
    first <= sector && sector < end && view.getUint32(8, true) === mix(first, end, salt);
  return isOwn ? { first, end } : undefined;
}

/** Odd factors: a change in one of the three shows. */
function mix(first: number, end: number, salt: number): number {
  return (salt ^ Math.imul(first, 0x9e3779b1) ^ Math.imul(end, 0x85ebca6b)) >>> 0;
}

function sectorOf({ base, bytes }: Segment, sector: number): Uint8Array {
  const from = (sector - base) * SECTOR_BYTES;
  return bytes.subarray(from, from + SECTOR_BYTES);
}

function isZero(segment: Segment, sector: number): boolean {
  return Buffer.compare(sectorOf(segment, sector), ZEROS) === 0;
}
