/** What one write of the log holds: everything that came while the one before it was under way, under one checksum. */
import { crc32 } from "node:zlib";
import type { Entry, HardState } from "@parley/raft";
import { ByteReader, ByteWriter } from "./bytes.ts";
import { ENTRY_OVERHEAD_BYTES, packEntry, unpackEntry } from "./entry-codec.ts";
import type { IdentityStage } from "./high-water.ts";

export interface Group {
  /** The place where the log before it ends. */
  readonly after: number;
  readonly hardState: HardState;
  readonly identity: IdentityStage;
  /** A group before it was torn, and it is not known yet whether that one had been acknowledged. */
  readonly isUnproven: boolean;
  /** They replace the log from the first one's index on. */
  readonly entries: readonly Entry[];
}

const HEAD_BYTES = 45;
const UNPROVEN = 4;

export function groupBytes(entries: readonly Entry[]): number {
  let length = HEAD_BYTES;
  for (const { data } of entries) length += ENTRY_OVERHEAD_BYTES + data.byteLength;
  return length;
}

const writer = new ByteWriter();

/** The bytes are good until the next call. */
export function encodeGroup(group: Group): Uint8Array<ArrayBuffer> {
  const { after, hardState, identity, isUnproven, entries } = group;
  writer.reset().u32(0).u32(groupBytes(entries)).u53(after);
  writer.u53(hardState.term).u53(hardState.vote).u53(hardState.commit);
  writer.u8(identity | (isUnproven ? UNPROVEN : 0)).u32(entries.length);
  for (const entry of entries) packEntry(writer, entry);
  const bytes = writer.finish();
  new DataView(bytes.buffer).setUint32(0, crc32(bytes.subarray(4)), true);
  return bytes;
}

/** Undefined for a payload that {@link encodeGroup} didn't make. The entries' data are views into it. */
export function decodeGroup(payload: Uint8Array): Group | undefined {
  const reader = new ByteReader(payload);
  const checksum = reader.u32();
  const length = reader.u32();
  if (length < HEAD_BYTES || length > payload.byteLength) return undefined;
  if (crc32(payload.subarray(4, length)) !== checksum) return undefined;
  const after = reader.u53();
  const hardState = { term: reader.u53(), vote: reader.u53(), commit: reader.u53() };
  const flags = reader.u8();
  const entries: Entry[] = [];
  let left = reader.u32();
  for (; left > 0; left -= 1) entries.push(unpackEntry(reader));
  const isUnproven = (flags & UNPROVEN) !== 0;
  return { after, hardState, identity: (flags & 3) as IdentityStage, isUnproven, entries };
}
