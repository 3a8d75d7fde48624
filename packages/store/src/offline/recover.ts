/**
 * Makes a new cluster from one disk of a cluster that has lost its majority for good. The disk is
 * only read. The new one has everything in its log, acknowledged or not.
 */
import { chmodSync, constants, copyFileSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { ChatMachine } from "@parley/chat/machine";
import type { LogPosition, Membership, NodeIdentity } from "@parley/cluster/ports";
import { Command } from "@parley/protocol";
import type { Entry, HardState } from "@parley/raft";
import { ChatFileDamage, openVerified, withDatabase } from "../chat/verify.ts";
import { decodeConfState } from "../conf-state-codec.ts";
import { StorageError } from "../errors.ts";
import { chatPath, highWaterPath } from "../files.ts";
import type { ReadResult } from "../log/codec.ts";
import { LAYOUT, RaftFile } from "../log/raft-file.ts";
import type { LogContents } from "../log/raft-state.ts";
import { readEntries } from "../log/segments/files.ts";
import { LogScan } from "../log/segments/scan.ts";
import { EntryTable } from "../log/sqlite/entry-table.ts";
import { mustBeEmpty } from "../place.ts";
import { createChatFile, createLog } from "./restore.ts";

/** What a disk tells of the cluster that it belonged to. */
export interface DiskSurvey {
  /** Undefined on a disk that never belonged to one. */
  readonly identity: NodeIdentity | undefined;
  readonly hardState: HardState;
  /** The newest entry that it has, in its log or applied. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly appliedIndex: number;
  /** As of the applied index. */
  readonly membership: Membership | undefined;
  /** The Unix time of the newest command, by the servers' clocks. */
  readonly newestMs: number;
  /** What acknowledged data the disk has lost, if any. Its server would not start (P9). */
  readonly loss: string | undefined;
}

/** A log store would refuse a log that has lost something, but it may be the best that is left. */
interface SurvivingLog extends LogContents {
  readonly loss: string | undefined;
  readFrom(index: number): ReadResult;
}

interface Disk {
  readonly log: SurvivingLog;
  readonly db: DatabaseSync;
  readonly machine: ChatMachine;
  /** In the log or applied: a log that has lost its end may be behind the chat file. */
  readonly newest: LogPosition;
  readonly unapplied: Iterable<Entry>;
}

const SLICE_GROUPS = 512;
const SLICE_BYTES = 4 * 1024 * 1024;
const NO_COMMAND = new Uint8Array(0);

/** Throws a StorageError while the server runs, or if nothing can be made of the disk. */
export function surveyDisk(dbPath: string): DiskSurvey {
  return withDisk(dbPath, ({ log, machine, newest, unapplied }) => {
    const confState = machine.confState();
    let newestMs = machine.time.dateMs;
    for (const entry of unapplied) newestMs = stampOf(entry) || newestMs;
    return {
      identity: log.state.identity,
      hardState: log.state.hardState,
      lastIndex: newest.index,
      lastTerm: newest.term,
      appliedIndex: machine.appliedIndex,
      membership: confState && decodeConfState(confState),
      newestMs,
      loss: log.loss,
    };
  });
}

/** Makes the disk of `identity`, the new cluster's only member. A failure leaves nothing behind. */
export function recoverNode(source: string, target: string, identity: NodeIdentity): void {
  mustBeEmpty(target);
  withDisk(source, ({ log, db, newest, unapplied }) => {
    const copyTo = (path: string) => db.prepare("VACUUM INTO ?").run(path);
    createChatFile(target, copyTo, (copy) => {
      const machine = ChatMachine.open(copy);
      for (const { index, term, type, data } of unapplied) {
        machine.apply([{ index, term, command: type === "EntryNormal" ? data : NO_COMMAND }]);
      }
      return machine;
    });
    createLog(target, newest, Math.max(log.state.hardState.term, newest.term), identity);
  });
}

/** Works on copies: closing a database deletes its WAL, and with it all that follows any damage. */
function withDisk<Result>(dbPath: string, work: (disk: Disk) => Result): Result {
  if (!existsSync(dbPath)) refuse(dbPath, "no such file; give a server's db_path");
  checkUnlocked(dbPath);
  const folder = mkdtempSync(join(tmpdir(), "parley-recover-"));
  let file: RaftFile | undefined;
  try {
    copyInto(folder, highWaterPath(dbPath));
    file = new RaftFile(copyInto(folder, dbPath), LAYOUT.segments);
    const log = file.layout === LAYOUT.segments ? inSegments(dbPath, file) : inSqlite(file);
    if (log.state.witness) refuse(dbPath, "a witness stores no messages; use a data node's disk");
    const path = chatPath(dbPath, log.state.chatGeneration);
    if (!existsSync(path)) refuse(path, "the chat file is missing; use another disk or a backup");
    return withDatabase(copyInto(folder, path), {}, (db) => {
      const machine = openWhole(db, path);
      const { appliedIndex: index, appliedTerm: term } = machine;
      const newest = index > log.last.index ? { index, term } : log.last;
      return work({ log, db, machine, newest, unapplied: entriesAfter(dbPath, log, index) });
    });
  } catch (cause) {
    if (cause instanceof Error) cause.message = cause.message.replaceAll(folder, dirname(dbPath));
    throw cause;
  } finally {
    file?.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function refuse(path: string, what: string): never {
  throw StorageError.at("invalid", path, what);
}

/** Copies a file with its WAL, and returns the copy's path. */
function copyInto(folder: string, path: string): string {
  const copy = join(folder, basename(path));
  try {
    for (const suffix of ["", "-wal"]) {
      if (!existsSync(path + suffix)) continue;
      copyFileSync(path + suffix, copy + suffix, constants.COPYFILE_FICLONE);
      // Whoever keeps an old disk may have made it read-only.
      chmodSync(copy + suffix, 0o600);
    }
  } catch (cause) {
    const why = cause instanceof Error && "code" in cause ? cause.code : String(cause);
    refuse(
      path,
      `can't create a working copy in ${tmpdir()} (${why}). Set TMPDIR to another folder.`,
    );
  }
  return copy;
}

function inSqlite(file: RaftFile): SurvivingLog {
  const table = new EntryTable(file);
  const log = table.inspect();
  return { ...log, readFrom: (lo) => table.tryRead(lo, log.last.index + 1, SLICE_BYTES) };
}

/** Segments are only read, so they need no copy. */
function inSegments(dbPath: string, file: RaftFile): SurvivingLog {
  const { state, last, index, loss } = new LogScan(dbPath, file.readState());
  const readFrom = (lo: number): ReadResult => {
    const rest = state.logRest.filter((entry) => entry.index >= lo);
    if (rest.length > 0) return rest;
    const at = index.find(lo);
    const hi = index.firsts[at + SLICE_GROUPS] ?? last.index + 1;
    return readEntries(dbPath, index.slice(at, SLICE_GROUPS), lo, hi, SLICE_BYTES);
  };
  return { state, last, loss, readFrom };
}

/** A read-only connection can't take the lock, but it notices when somebody holds it. */
function checkUnlocked(dbPath: string): void {
  try {
    withDatabase(dbPath, { readOnly: true }, (db) => {
      db.exec("PRAGMA locking_mode = EXCLUSIVE; SELECT 1 FROM sqlite_schema");
    });
  } catch (cause) {
    if (StorageError.from(cause, dbPath, "opening the raft log").kind !== "locked") return;
    const what = "its server is still running. Stop it first.";
    throw StorageError.at("locked", dbPath, what);
  }
}

function openWhole(db: DatabaseSync, path: string): ChatMachine {
  try {
    return openVerified(db, { ChatMachine });
  } catch (cause) {
    if (!(cause instanceof ChatFileDamage)) throw cause;
    const what = `the chat file is damaged (${cause.message}); use another disk or a backup`;
    throw StorageError.at("corrupt", path, what);
  }
}

function* entriesAfter(dbPath: string, log: SurvivingLog, index: number): Generator<Entry> {
  for (let next = index + 1; next <= log.last.index; ) {
    const slice = log.readFrom(next);
    if ("damagedIndex" in slice) throw new StorageError("corrupt", dbPath, slice.found);
    if (slice[0]?.index !== next)
      throw StorageError.at("corrupt", dbPath, `entry ${next} is missing`);
    yield* slice;
    next += slice.length;
  }
}

function stampOf({ type, data }: Entry): number {
  if (type !== "EntryNormal" || data.length === 0) return 0;
  try {
    return Command.decode(data).stampMs;
  } catch {
    // Apply refuses what is no command.
    return 0;
  }
}
