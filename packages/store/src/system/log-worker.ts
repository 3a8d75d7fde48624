/** Starts the log's thread. */
import { workerData } from "node:worker_threads";
import { StorageError } from "../errors.ts";
import { logThread } from "../log/log-thread.ts";
import { releaseSpareMemory } from "../spare-memory.ts";
import { serve } from "../thread.ts";
import { systemHost } from "./log-host.ts";

const dbPath: string = workerData;

releaseSpareMemory();
serve(logThread(systemHost, dbPath), (cause) =>
  StorageError.from(cause, dbPath, "using the raft log"),
);
