/** A read thread. Each query is one short transaction, so checkpoints are not held up. */
import { DatabaseSync } from "node:sqlite";
import { workerData } from "node:worker_threads";
import type { ChatAnswer, ChatQuery } from "@parley/chat";
import { opened, StorageError } from "../errors.ts";
import { releaseSpareMemory } from "../spare-memory.ts";
import { serve } from "../thread.ts";
import { packAnswer, unpackQuery } from "./codec.ts";
import { fitsHash, markSuspect, passes, READ_ONLY, withDatabase } from "./verify.ts";

const CACHE_KIB = 16_384;
/** After this, the rest of several queries waits for another turn. */
const SEVERAL_MS_MAX = 2;

const standIn: string | undefined = workerData;
const { ChatReader }: typeof import("@parley/chat/reader") = await (standIn === undefined
  ? import("@parley/chat/reader")
  : import(standIn));
let path = "the chat file";
let db: DatabaseSync | undefined;
let reader: InstanceType<typeof ChatReader> | undefined;

const api = {
  fitsHash: (file: string) => passes(file, (db) => fitsHash(db, ChatReader)),
  open(next: string): void {
    api.close();
    path = next;
    db = new DatabaseSync(path, READ_ONLY);
    db.exec(`PRAGMA cache_size = -${CACHE_KIB}`);
    reader = new ChatReader(db);
  },
  bare: (packed: ArrayBuffer): ChatAnswer | ArrayBuffer => api.read(unpackQuery(packed)),
  read(query: ChatQuery): ChatAnswer | ArrayBuffer {
    const endMs = performance.now() + SEVERAL_MS_MAX;
    const answer = opened(reader, path).read(query, () => performance.now() < endMs);
    if (answer.kind === "hash" && answer.hash !== answer.keptHash) {
      markSuspect(path, "the rows do not match the state hash");
    }
    return packAnswer(answer);
  },
  /** Needs a writable connection, but takes no lock that the apply thread would wait for. */
  checkpoint(): void {
    withDatabase(path, { ...READ_ONLY, readOnly: false }, (writable) => {
      writable.exec("PRAGMA synchronous = NORMAL; PRAGMA fullfsync = ON");
      writable.exec("PRAGMA wal_checkpoint(PASSIVE)");
    });
  },
  close(): void {
    db?.close();
    db = undefined;
    reader = undefined;
  },
};
export type ReadApi = typeof api;

releaseSpareMemory({ afterBurst: () => db?.exec("PRAGMA shrink_memory") });
serve(api, (cause) => {
  const error = StorageError.from(cause, path, "reading the chat file");
  if (error.kind === "corrupt") markSuspect(path, error.message);
  // A defect that one query meets must not take the node down.
  return error.kind === "defect" ? new StorageError("invalid", path, error.message) : error;
});
