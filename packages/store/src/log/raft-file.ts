/** The raft file: a SQLite database with the {@link RaftState}, each row under a checksum. */
import { existsSync } from "node:fs";
import { DatabaseSync, type SQLOutputValue } from "node:sqlite";
import { crc32 } from "node:zlib";
import { attempt, StorageError } from "../errors.ts";
import { closeToOthers, syncDirectoryOf, syncFile } from "../files.ts";
import { foreignFile, preparePlace } from "../place.ts";
import { type RaftState, ROWS, type Row } from "./raft-state.ts";

/** "PlyR". Other programs' databases are refused. */
const APPLICATION_ID = 0x506c_7952;
/** The file's `user_version` says where the entries are. */
export const LAYOUT = { empty: 0, sqlite: 1, segments: 2 } as const;

const SCHEMA = `
  CREATE TABLE state (
    name TEXT PRIMARY KEY,
    value BLOB NOT NULL,
    checksum INTEGER NOT NULL
  ) STRICT;
  PRAGMA application_id = ${APPLICATION_ID};
`;
const PUT_ROW = `INSERT INTO state (name, value, checksum) VALUES (?, ?, ?)
  ON CONFLICT (name) DO UPDATE SET value = excluded.value, checksum = excluded.checksum`;
/** The WAL is checkpointed after this many transactions or bytes. */
const CHECKPOINT_SAVES = 1_000;
const CHECKPOINT_BYTES = 4 * 1024 * 1024;

export class RaftFile {
  readonly path: string;
  readonly db: DatabaseSync;
  /** Bytes of entries since the last checkpoint. */
  walBytes = 0;
  private walSaves = 0;

  /** Opens or creates the file, and locks it until it is closed or the process dies. */
  constructor(path: string, layoutMax: number) {
    this.path = path;
    this.db = attempt(path, "opening the raft log", () => new DatabaseSync(path));
    try {
      // Set before the first access, this also keeps the WAL index in memory.
      this.db.exec("PRAGMA locking_mode = EXCLUSIVE");
      this.checkOwnership(layoutMax);
      this.db.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL");
      // An automatic checkpoint would hide its failures inside a commit.
      this.db.exec("PRAGMA wal_autocheckpoint = 0");
      // Deleted messages must not live on in free pages.
      this.db.exec("PRAGMA secure_delete = ON");
    } catch (cause) {
      this.db.close();
      throw StorageError.from(cause, path, "opening the raft log");
    }
  }

  get layout(): number {
    return Number(this.pragma("user_version"));
  }

  pragma(name: string): SQLOutputValue | undefined {
    return Object.values(this.db.prepare(`PRAGMA ${name}`).get() ?? {})[0];
  }

  create(layout: number, state: Partial<RaftState>, moreSchema = ""): void {
    this.save(state, () => this.db.exec(`${SCHEMA}${moreSchema}PRAGMA user_version = ${layout}`));
    syncDirectoryOf(this.path);
  }

  readState(): RaftState {
    const values = Object.entries<Row<unknown>>(ROWS).map(([key, row]) => [key, this.read(row)]);
    return Object.fromEntries(values);
  }

  /** Commits `changes` durably, with whatever `work` writes. After a throw the file is unusable. */
  save(changes: Partial<RaftState>, work?: () => void): void {
    if (this.walSaves >= CHECKPOINT_SAVES || this.walBytes >= CHECKPOINT_BYTES) this.checkpoint();
    this.walSaves += 1;
    attempt(this.path, "writing the raft log", () => {
      this.db.exec("BEGIN IMMEDIATE");
      work?.();
      const put = this.db.prepare(PUT_ROW);
      for (const [key, value] of Object.entries(changes)) {
        if (value === undefined) continue;
        const { name, encode }: Row<unknown> = ROWS[key as keyof RaftState];
        const bytes = encode(value);
        put.run(name, bytes, crc32(bytes, crc32(name)));
      }
      this.db.exec("COMMIT");
    });
  }

  /** Moves the WAL into the main file, durably. "TRUNCATE" also erases the WAL. */
  checkpoint(mode: "PASSIVE" | "TRUNCATE" = "PASSIVE"): void {
    attempt(this.path, "checkpointing the raft log", () => {
      if (this.pragma(`wal_checkpoint(${mode})`) !== 0) throw new Error("its WAL is busy");
    });
    this.walSaves = 0;
    this.walBytes = 0;
  }

  /** A killed process leaves unsynced commits in the page cache. Raft is about to rely on them. */
  syncRecovered(): void {
    const wal = `${this.path}-wal`;
    if (existsSync(wal)) attempt(wal, "syncing the write-ahead log", () => syncFile(wal));
    this.checkpoint();
  }

  close(): void {
    attempt(this.path, "closing the raft log", () => this.db.close());
  }

  private read({ name, initial, decode }: Row<unknown>): unknown {
    if (this.layout === LAYOUT.empty) return initial;
    const row = this.db.prepare("SELECT value, checksum FROM state WHERE name = ?").get(name);
    if (row === undefined) return initial;
    const { value, checksum } = row;
    if (value instanceof Uint8Array && checksum === crc32(value, crc32(name))) return decode(value);
    throw StorageError.at("corrupt", this.path, `the ${name} row is damaged.`);
  }

  private checkOwnership(layoutMax: number): void {
    const { db, path, layout } = this;
    const application = this.pragma("application_id");
    const isUnmarked = application === 0 && layout === LAYOUT.empty;
    if (isUnmarked && db.prepare("SELECT 1 FROM sqlite_schema").get() === undefined) return;
    if (application !== APPLICATION_ID) {
      const message = `${path} is a database, but not a Parley raft log. Give the node its own db_path.`;
      throw new StorageError("corrupt", path, message);
    }
    if (layout > layoutMax) {
      const message =
        `${path} has layout ${layout}, but this program only reads layouts up to ${layoutMax}: ` +
        "run a newer Parley. Nothing was changed.";
      throw new StorageError("newer", path, message);
    }
  }
}

/** Opens a node's raft file and has `recover` read its log. Any damage counts as `wiped` (P9). */
export function openLog<Log>(
  path: string,
  layoutMax: number,
  recover: (file: RaftFile) => Log,
): Log {
  preparePlace(path);
  let file: RaftFile | undefined;
  try {
    file = new RaftFile(path, layoutMax);
    closeToOthers(path);
    return recover(file);
  } catch (cause) {
    file?.close();
    throw (file === undefined && foreignFile(cause, path)) || asWiped(cause, path);
  }
}

/** A node can't keep promises that it can't read. */
export function asWiped(cause: unknown, path: string): StorageError {
  const error = StorageError.from(cause, path, "reading the raft log");
  return error.kind === "corrupt" ? wipedError(path, error.message) : error;
}

export function wipedError(path: string, found: string): StorageError {
  return new StorageError(
    "wiped",
    path,
    `${path}: this node's disk lost or damaged acknowledged data: ${found}. It counts as a wiped ` +
      "disk: the node must not vote or acknowledge under its old identity, so it won't start. " +
      `Bring the old disk back if you can. Otherwise, move ${path}* away and restart the node: it will ` +
      "rejoin the cluster as a new server under the same id, and catch up automatically.",
  );
}
