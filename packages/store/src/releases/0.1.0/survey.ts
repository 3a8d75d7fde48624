/** Reads a stopped node's log of 0.1.0 as it is, for `parley recover` and `parley rejoin`. */
import type { RaftFile } from "../../log/raft-file.ts";
import { SLICE_BYTES, type SurvivingLog } from "../../log/survey.ts";
import { EntryTable } from "./entry-table.ts";

export function surveyOldLog(file: RaftFile): SurvivingLog {
  const table = new EntryTable(file);
  const log = table.inspect();
  return { ...log, readFrom: (lo) => table.read(lo, log.last.index + 1, SLICE_BYTES) };
}
