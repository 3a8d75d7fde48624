/** What both log formats encode alike, on disk and between threads. */
import type { DamagedEntry, NodeIdentity } from "@parley/cluster/ports";
import type { Entry, EntryType } from "@parley/raft";
import { ByteReader, ByteWriter } from "../bytes.ts";

/** A type's position is its code on disk. Never reorder them. */
export const ENTRY_TYPES: readonly EntryType[] = [
  "EntryNormal",
  "EntryConfChange",
  "EntryConfChangeV2",
];
/** The size of a packed entry without its data. */
export const ENTRY_OVERHEAD_BYTES = 21;

export type ReadResult = readonly Entry[] | DamagedEntry;

export function packedBytes(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const { data } of entries) bytes += ENTRY_OVERHEAD_BYTES + data.byteLength;
  return bytes;
}

export function entryTypeCode(type: EntryType): number {
  const code = ENTRY_TYPES.indexOf(type);
  if (code < 0) throw new TypeError(`${type} is not a type of entry`);
  return code;
}

export function packEntries(
  entries: readonly Entry[],
  writer = new ByteWriter(packedBytes(entries)),
): Uint8Array<ArrayBuffer> {
  for (const { index, term, type, data } of entries) {
    writer.u53(index).u53(term).u8(entryTypeCode(type)).bytes(data);
  }
  return writer.finish();
}

/** The entries' data are views into `packed`. */
export function unpackEntries(packed: Uint8Array): Entry[] {
  const reader = new ByteReader(packed);
  const entries: Entry[] = [];
  while (!reader.atEnd) {
    const index = reader.u53();
    const term = reader.u53();
    const type = ENTRY_TYPES[reader.u8()];
    if (type === undefined) throw new TypeError("an unknown type of entry");
    entries.push({ type, term, index, data: reader.bytes() });
  }
  return entries;
}

export function packRead(found: ReadResult): ArrayBuffer | DamagedEntry {
  return "damagedIndex" in found ? found : packEntries(found).buffer;
}

export function unpackRead(packed: ArrayBuffer | DamagedEntry): ReadResult {
  return "damagedIndex" in packed ? packed : unpackEntries(new Uint8Array(packed));
}

/** The first entry, and as many more as fit into `bytesMax`. */
export function limitBytes(entries: Iterable<Entry>, bytesMax: number): Entry[] {
  const taken: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    bytes += ENTRY_OVERHEAD_BYTES + entry.data.byteLength;
    if (bytes <= bytesMax || taken.length === 0) taken.push(entry);
    if (bytes >= bytesMax) break;
  }
  return taken;
}

/** What a node has written of its identity: nothing, its UUID, or its cluster too. Only rises. */
export type IdentityStage = 0 | 1 | 2;

export function identityStage(identity: NodeIdentity | undefined): IdentityStage {
  if (identity === undefined) return 0;
  return identity.bootstrap === undefined ? 1 : 2;
}
