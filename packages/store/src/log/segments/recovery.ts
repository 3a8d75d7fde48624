/** Opens a log in segments for writing: a new one, one after a restart, or one from SQLite. */
import { rmSync, truncateSync } from "node:fs";
import type { LogPosition } from "@parley/cluster/ports";
import { attempt, StorageError } from "../../errors.ts";
import {
  convertPath,
  highWaterPath,
  segmentNumbers,
  segmentPath,
  syncFile,
  withFile,
  writeAll,
} from "../../files.ts";
import {
  encodeGroup,
  type Group,
  groupAt,
  identityStage,
  type NewSegment,
  placeOf,
  SECTOR_BYTES,
  SEGMENT_SECTORS,
  sectorOf,
  sectorsFor,
  segmentOf,
} from "../codec.ts";
import { LAYOUT, openLog, type RaftFile, wipedError } from "../raft-file.ts";
import type { LogContents } from "../raft-state.ts";
import { EntryTable } from "../sqlite/entry-table.ts";
import { createSegment, eraseSome, readSegment } from "./files.ts";
import type { LogRuns } from "./log-index.ts";
import { LogScan } from "./scan.ts";

interface OpenedLog extends Pick<LogScan, "state" | "last" | "end" | "isUnproven" | "spared"> {
  readonly index: LogRuns;
  /** Where the next group goes. */
  readonly segment: NewSegment;
}

const FIRST_PLACE = placeOf(1, 1);
/** A process's first segment is small, so that it starts quickly. */
const FIRST_SEGMENT_SECTORS = SEGMENT_SECTORS / 4;
const CONVERTED_GROUP_BYTES = 256 * 1024;

export function openSegments(dbPath: string): { readonly file: RaftFile; readonly log: OpenedLog } {
  return openLog(dbPath, LAYOUT.segments, (file) => {
    if (file.layout === LAYOUT.empty) create(file);
    if (file.layout === LAYOUT.sqlite) convert(file);
    // In this order: a record without the marker would mean a log in SQLite.
    rmSync(highWaterPath(dbPath), { force: true });
    rmSync(convertPath(dbPath), { force: true });
    return { file, log: resume(file) };
  });
}

function create(file: RaftFile): void {
  const { path } = file;
  for (const number of segmentNumbers(path)) {
    if (groupAt(readSegment(path, number), 1).kind !== "none") {
      throw wipedError(path, "the log segments exist, but this file's contents are gone");
    }
    rmSync(segmentPath(path, number));
  }
  file.create(LAYOUT.segments, { logBegin: FIRST_PLACE });
}

function resume(file: RaftFile): OpenedLog {
  const { path } = file;
  const scan = new LogScan(path, file.readState());
  const { state, last, index, newest, isUnproven, spared } = scan;
  if (scan.loss !== undefined) throw wipedError(path, scan.loss);
  file.syncRecovered();
  while (eraseSome(path, state.logBegin));
  const numbers = segmentNumbers(path);
  const sectors = Math.max(FIRST_SEGMENT_SECTORS, 1 + sectorsFor(newest));
  const segment = createSegment(path, (numbers.at(-1) ?? 0) + 1, sectors);
  let { end } = scan;
  if (end !== state.logBegin || isUnproven) {
    // After a failed sync or a kill, the newest group may be in the page cache alone.
    const place = placeOf(segment.number, 1);
    end = writeGroup(path, segment, 1, {
      ...headOf(scan),
      after: end,
      isUnproven,
      entries: newest,
    });
    syncFile(segmentPath(path, segment.number));
    const [first] = newest;
    if (first) index.add(Math.max(first.index, state.compacted.index + 1), place, end - place);
  }
  // Only now may torn remains go. Unused room goes too, so that restarts fill no disk.
  for (const number of numbers) {
    const old = segmentPath(path, number);
    if (number > segmentOf(scan.end)) rmSync(old);
    if (number === segmentOf(scan.end)) truncateSync(old, sectorOf(scan.end) * SECTOR_BYTES);
  }
  return { state, last, index, segment, end, isUnproven, spared };
}

/** A crash at any moment leaves either the old log or the new one, whole. */
function convert(file: RaftFile): void {
  const table = new EntryTable(file);
  const log = table.inspect();
  if (log.loss !== undefined) throw wipedError(file.path, log.loss);
  const { compacted, end } = copyEntries(file.path, table, log, log.state.compacted);
  const logEnd = { place: end, index: log.last.index };
  file.save({ compacted, logBegin: FIRST_PLACE, logEnd }, () => {
    // Programs that look for the entries here refuse the file from now on.
    file.db.exec(`DROP TABLE entry; PRAGMA user_version = ${LAYOUT.segments}`);
  });
  file.db.exec("VACUUM");
  file.checkpoint("TRUNCATE");
}

/** Copies what follows `compacted`. If a durably applied entry is damaged, starts over after it. */
function copyEntries(
  path: string,
  table: EntryTable,
  log: LogContents,
  compacted: LogPosition,
): { readonly compacted: LogPosition; readonly end: number } {
  for (const number of segmentNumbers(path)) rmSync(segmentPath(path, number));
  let segment: NewSegment | undefined;
  let end = FIRST_PLACE;
  for (let next = compacted.index + 1; next <= log.last.index; ) {
    const entries = table.tryRead(next, log.last.index + 1, CONVERTED_GROUP_BYTES);
    if ("damagedIndex" in entries) {
      const [from, to] = [entries.damagedIndex + 1, log.state.durableApplied];
      const start = from <= to ? table.firstReadable(from, to) : undefined;
      if (start === undefined) throw new StorageError("corrupt", path, entries.found);
      return copyEntries(path, table, log, start);
    }
    let sector = sectorOf(end);
    if (segment === undefined || sector + sectorsFor(entries) > segment.sectors) {
      if (segment !== undefined) syncFile(segmentPath(path, segment.number));
      const sectors = Math.max(SEGMENT_SECTORS, 1 + sectorsFor(entries));
      segment = createSegment(path, (segment?.number ?? 0) + 1, sectors);
      sector = 1;
    }
    const group = { ...headOf(log), after: end, isUnproven: false, entries };
    end = writeGroup(path, segment, sector, group);
    next += entries.length;
  }
  if (segment !== undefined) syncFile(segmentPath(path, segment.number));
  return { compacted, end };
}

function headOf({ state }: LogContents): Pick<Group, "hardState" | "identity"> {
  return { hardState: state.hardState, identity: identityStage(state.identity) };
}

/** Does not sync. Returns the place after the group. */
function writeGroup(dbPath: string, segment: NewSegment, sector: number, group: Group): number {
  const path = segmentPath(dbPath, segment.number);
  const bytes = encodeGroup(group, sector, segment.salt);
  attempt(path, "writing the log", () => {
    withFile(path, "r+", (fd) => writeAll(fd, bytes, sector * SECTOR_BYTES));
  });
  return placeOf(segment.number, sector + bytes.length / SECTOR_BYTES);
}
