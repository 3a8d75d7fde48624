/** Entries of a log in segments, read back from disk. */
import type { DamagedEntry } from "@parley/cluster/ports";
import type { Entry } from "@parley/raft";
import { ENTRY_OVERHEAD_BYTES } from "./entry-codec.ts";
import { segmentPath } from "./files.ts";
import { decodeGroup, type Group } from "./log-group.ts";
import type { LogRuns } from "./log-index.ts";
import { endOf, groupAt, type Segment } from "./log-sectors.ts";
import { readSectors, sectorOf, segmentOf } from "./segment-files.ts";

/** So much is read at once, as small groups follow each other. */
const WINDOW_SECTORS = 512;

/**
 * Entries lo … hi - 1, the first of which stands in the first of these groups; at least one, ending early at about `bytesMax` or where the
 * groups or what can be read of them end.
 */
export function readEntries(
  dbPath: string,
  { firsts, places, sectors }: LogRuns,
  lo: number,
  hi: number,
  bytesMax: number,
): Entry[] | DamagedEntry {
  const reader = new GroupReader(dbPath);
  const found: Entry[] = [];
  let bytes = 0;
  for (const [at, place] of places.entries()) {
    const limit = Math.min(firsts[at + 1] ?? hi, hi);
    const group = reader.at(place, sectors[at] ?? 0);
    for (const entry of group?.entries ?? []) {
      if (entry.index < lo || entry.index >= limit) continue;
      bytes += ENTRY_OVERHEAD_BYTES + entry.data.byteLength;
      if (found.length > 0 && bytes > bytesMax) return found;
      found.push(entry);
    }
    if (group !== undefined) continue;
    if (found.length > 0) return found;
    const path = segmentPath(dbPath, segmentOf(place));
    const damagedIndex = limit - 1;
    return { damagedIndex, found: `${path}: the log up to index ${damagedIndex} is damaged` };
  }
  return found;
}

class GroupReader {
  private readonly dbPath: string;
  private window: { readonly number: number; readonly segment: Segment } | undefined;

  constructor(dbPath: string) {
    this.dbPath = dbPath;
  }

  /** Undefined where it is damaged. */
  at(place: number, sectors: number): Group | undefined {
    const sector = sectorOf(place);
    const number = segmentOf(place);
    let segment = this.window?.number === number ? this.window.segment : undefined;
    if (segment === undefined || segment.base > sector || endOf(segment) < sector + sectors) {
      segment = readSectors(this.dbPath, place, Math.max(WINDOW_SECTORS, sectors));
      this.window = { number, segment };
    }
    const found = groupAt(segment, sector);
    return found.kind === "whole" ? decodeGroup(found.payload) : undefined;
  }
}
