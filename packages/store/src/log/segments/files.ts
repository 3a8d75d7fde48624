/** Segment files. They are zero-filled before use, so that a write changes no metadata. */
import { randomInt } from "node:crypto";
import { fstatSync, fsyncSync, rmSync } from "node:fs";
import type { DamagedEntry } from "@parley/cluster/ports";
import type { Entry } from "@parley/raft";
import { ByteReader, ByteWriter } from "../../bytes.ts";
import { attempt, StorageError } from "../../errors.ts";
import {
  readAt,
  segmentNumbers,
  segmentPath,
  syncDirectoryOf,
  withFile,
  writeAll,
} from "../../files.ts";
import {
  endOf,
  groupAt,
  limitBytes,
  type NewSegment,
  type ReadResult,
  SECTOR_BYTES,
  type Segment,
  sectorOf,
  segmentOf,
} from "../codec.ts";
import type { LogRuns } from "./log-index.ts";

const MAGIC = 0x4c79_6c50; // "PlyL"
const LAYOUT = 1;
/** Magic, layout, salt and checksum. */
const HEAD_BYTES = 16;
const NO_SALT = 0;
/**
 * Zeros are written page by page. ext4 caches a large write as one piece, and would write all of it
 * back with each group.
 */
const PAGE = new Uint8Array(4096);
/** Small groups follow each other, so this many sectors are read at once. */
const WINDOW_SECTORS = 512;

/** Creates a segment of at least so many sectors, durably. A failure leaves nothing behind. */
export function createSegment(dbPath: string, number: number, sectors: number): NewSegment {
  const path = segmentPath(dbPath, number);
  const bytes = Math.ceil((sectors * SECTOR_BYTES) / PAGE.length) * PAGE.length;
  const salt = randomInt(1, 2 ** 32);
  const head = PAGE.slice();
  head.set(new ByteWriter().u32(MAGIC).u32(LAYOUT).u32(salt).checksum().finish());
  try {
    withFile(path, "w", (fd) => {
      for (let at = 0; at < bytes; at += PAGE.length) writeAll(fd, at === 0 ? head : PAGE, at);
      fsyncSync(fd);
    });
    syncDirectoryOf(path);
  } catch (cause) {
    rmSync(path, { force: true });
    throw StorageError.from(cause, path, "creating a log segment");
  }
  return { number, salt, sectors: bytes / SECTOR_BYTES };
}

/** At most `count` sectors from `base` on. If the head is damaged, no sector fits the salt. */
export function readSegment(dbPath: string, number: number, base = 0, count = Infinity): Segment {
  const path = segmentPath(dbPath, number);
  return attempt(path, "reading the log", () =>
    withFile(path, "r", (fd) => {
      const bytes = readAt(fd, base * SECTOR_BYTES, count * SECTOR_BYTES);
      return { number, base, bytes, salt: saltOf(readAt(fd, 0, HEAD_BYTES)) };
    }),
  );
}

function saltOf(head: Uint8Array): number {
  const reader = head.length === HEAD_BYTES ? ByteReader.checked(head) : undefined;
  return reader?.u32() === MAGIC && reader.u32() === LAYOUT ? reader.u32() : NO_SALT;
}

/** Entries lo … hi - 1 from these groups. Ends early at `bytesMax`, or before a damaged group. */
export function readEntries(
  dbPath: string,
  { firsts, places, sectors }: LogRuns,
  lo: number,
  hi: number,
  bytesMax: number,
): ReadResult {
  let damage: DamagedEntry | undefined;
  function* entries(): Generator<Entry> {
    let window: Segment | undefined;
    for (const [at, place] of places.entries()) {
      const [number, sector, count] = [segmentOf(place), sectorOf(place), sectors[at] ?? 0];
      if (window?.number !== number || endOf(window) < sector + count) {
        window = readSegment(dbPath, number, sector, Math.max(WINDOW_SECTORS, count));
      }
      const lastIndex = Math.min(firsts[at + 1] ?? hi, hi) - 1;
      const read = groupAt(window, sector);
      if (read.kind !== "whole") {
        const found = `${segmentPath(dbPath, number)}: the log up to index ${lastIndex} is damaged`;
        damage = { damagedIndex: lastIndex, found };
        return;
      }
      yield* read.group.entries.filter(({ index }) => index >= lo && index <= lastIndex);
      if (lastIndex === hi - 1) return;
    }
  }
  const found = limitBytes(entries(), bytesMax);
  return found.length > 0 ? found : (damage ?? found);
}

/** Zeroes or deletes what the oldest segment has before `place`. True = there may be more. */
export function eraseSome(dbPath: string, place: number): boolean {
  const [number] = segmentNumbers(dbPath);
  if (number === undefined || number > segmentOf(place)) return false;
  const path = segmentPath(dbPath, number);
  const isWhole = number < segmentOf(place);
  attempt(path, "deleting compacted log segments", () => {
    withFile(path, "r+", (fd) => {
      zeroUpTo(fd, isWhole ? fstatSync(fd).size : sectorOf(place) * SECTOR_BYTES);
    });
    if (isWhole) rmSync(path);
  });
  return isWhole;
}

/** Keeps the head, and skips pages that are zero already. */
function zeroUpTo(fd: number, end: number): void {
  const found = readAt(fd, 0, end);
  for (let at = SECTOR_BYTES; at < found.length; ) {
    const zeros = PAGE.subarray(at % PAGE.length).subarray(0, found.length - at);
    if (Buffer.compare(found.subarray(at, at + zeros.length), zeros) !== 0) writeAll(fd, zeros, at);
    at += zeros.length;
  }
  fsyncSync(fd);
}
