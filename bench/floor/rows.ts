// The floor's chat thread: one row of Parley's table for each text, committed behind the answers.
import { DatabaseSync } from "node:sqlite";
import { parentPort, workerData } from "node:worker_threads";
import { FrameReader } from "@parley/protocol";
import { MESSAGES } from "../../packages/chat/src/state/tables.ts";

const COMMIT_MS = 100;
const ROOMS = 16;

const db = new DatabaseSync(workerData);
db.exec(`
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA cache_size = -32768;
  ${MESSAGES.createSql()};
`);
const insert = db.prepare(MESSAGES.insertSql(MESSAGES.columns.length - MESSAGES.defaults.length));
const utf8 = new TextDecoder();
let id = 0;

const entries = new FrameReader(Number.POSITIVE_INFINITY, (entry) => {
  id += 1;
  const [author = 0] = entry;
  const clientId = `${id}`.padStart(36, "0");
  const body = utf8.decode(entry.subarray(1));
  insert.run(id, id % ROOMS, id, author, clientId, body, Date.now(), 0, 0, 0, id, id, id);
});

parentPort?.on("message", (batch: Uint8Array) => {
  if (!db.isTransaction) {
    db.exec("BEGIN");
    setTimeout(() => db.exec("COMMIT"), COMMIT_MS);
  }
  entries.read(batch);
  parentPort?.postMessage(id);
});
