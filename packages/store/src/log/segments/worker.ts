/** The thread of a log in segments. Appends never come here. */
import { workerData } from "node:worker_threads";
import { opened, StorageError } from "../../errors.ts";
import { serve } from "../../thread.ts";
import { packRead } from "../codec.ts";
import type { RaftFile } from "../raft-file.ts";
import type { Changes } from "../store.ts";
import { createSegment, eraseSome, readEntries } from "./files.ts";
import type { LogRuns } from "./log-index.ts";
import { openSegments } from "./recovery.ts";

const dbPath: string = workerData;
let file: RaftFile | undefined;
/** Set while compacted groups are being erased. */
let eraseBefore: number | undefined;

/** Erases one segment. True = there are more. */
function erase(): boolean {
  if (eraseBefore !== undefined && eraseSome(dbPath, eraseBefore)) return true;
  eraseBefore = undefined;
  return false;
}

function eraseBetweenCalls(): void {
  if (erase()) setImmediate(eraseBetweenCalls);
}

const api = {
  open() {
    const found = openSegments(dbPath);
    file = found.file;
    return found.log;
  },
  save(changes: Changes): void {
    opened(file, dbPath).save(changes);
    if (changes.logBegin === undefined) return;
    if (eraseBefore === undefined) setImmediate(eraseBetweenCalls);
    eraseBefore = changes.logBegin;
  },
  sweep(): void {
    while (erase());
    file?.checkpoint("TRUNCATE");
  },
  createSegment: (number: number, sectors: number) => createSegment(dbPath, number, sectors),
  read: (runs: LogRuns, lo: number, hi: number, bytesMax: number) =>
    packRead(readEntries(dbPath, runs, lo, hi, bytesMax)),
  close: () => file?.close(),
};
export type SegmentLogApi = typeof api;

serve(api, (cause) => StorageError.from(cause, dbPath, "using the raft log"));
