/** Turns a log in SQLite into segments. A crash at any moment leaves the old log or the new one, whole. */
import { rmSync } from "node:fs";
import type { LogPosition } from "@parley/cluster/ports";
import { StorageError } from "./errors.ts";
import { segmentPath } from "./files.ts";
import { type Contents, recoverLog } from "./log-recovery.ts";
import type { RaftFile } from "./raft-file.ts";
import { identityStage, writeRaftState } from "./raft-state.ts";
import { placeOf, segmentNumbers } from "./segment-files.ts";
import { SegmentWriter } from "./segment-writer.ts";

const SLICE_ENTRIES_MAX = 4_096;
const SLICE_BYTES = 1024 * 1024;
const FIRST_PLACE = placeOf(1, 1);

/** Throws a StorageError `wiped` when the old log has lost anything that was acknowledged (P9). */
export function convertLog(file: RaftFile): void {
  const { contents } = recoverLog(file);
  const { compacted, end } = copyEntries(file, contents, contents.compacted);
  file.transaction(() => {
    const logEnd = { place: end, index: contents.lastIndex };
    writeRaftState(file, { compacted, logBegin: FIRST_PLACE, logEnd });
    file.leaveEntries();
  });
  file.shrink();
}

/** Writes what follows `compacted`. Where a durably applied entry is damaged, the log begins behind it. */
function copyEntries(
  file: RaftFile,
  contents: Contents,
  compacted: LogPosition,
): { readonly compacted: LogPosition; readonly end: number } {
  for (const number of segmentNumbers(file.path)) rmSync(segmentPath(file.path, number));
  const { hardState, identity, lastIndex, durableApplied } = contents;
  const writer = new SegmentWriter(file.path, 1);
  for (let next = compacted.index + 1; next <= lastIndex; ) {
    try {
      const entries = file.read(next, lastIndex + 1, SLICE_ENTRIES_MAX, SLICE_BYTES);
      const after = writer.end;
      const stage = identityStage(identity);
      writer.write({ after, hardState, identity: stage, isUnproven: false, entries });
      next += entries.length;
    } catch (cause) {
      const error = StorageError.from(cause, file.path, "reading the raft log");
      const { entryIndex } = error;
      if (entryIndex === undefined || entryIndex >= durableApplied) throw error;
      return copyEntries(file, contents, readableFrom(file, entryIndex + 1, durableApplied));
    }
  }
  writer.sync();
  return { compacted, end: writer.end };
}

function readableFrom(file: RaftFile, from: number, to: number): LogPosition {
  for (let index = from; index <= to; index += 1) {
    try {
      const [entry] = file.read(index, index + 1, 1, 0);
      if (entry !== undefined) return { index, term: entry.term };
    } catch {
      // The next one, then.
    }
  }
  throw new StorageError("corrupt", file.path, `${file.path}: no entry can be read`);
}
