/** Which log a disk has, or gets: see "The log in SQLite" in DESIGN.md. */
import { existsSync } from "node:fs";
import { convertPath, highWaterPath } from "../files.ts";
import { SegmentLogStore } from "./segments/store.ts";
import { SqliteLogStore } from "./sqlite/store.ts";
import type { DiskLogStore, OnSync } from "./store.ts";

export function logStoreAt(dbPath: string, onSync?: OnSync): DiskLogStore {
  // Only a log in SQLite has a high-water record, and always has one.
  const isInSqlite = existsSync(highWaterPath(dbPath)) && !existsSync(convertPath(dbPath));
  return isInSqlite ? new SqliteLogStore(dbPath, {}, onSync) : new SegmentLogStore(dbPath, onSync);
}
