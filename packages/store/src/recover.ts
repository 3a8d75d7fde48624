/**
 * A new cluster from one disk of a cluster that has lost its majority for good. The disk is only read: what is made of it, another
 * `db_path`, holds everything that stands in its log, acknowledged or not, and belongs to another cluster.
 */
import { chmodSync, constants, copyFileSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { ChatMachine } from "@parley/chat/machine";
import type { LogPosition, Membership, NodeIdentity } from "@parley/cluster/ports";
import { Command } from "@parley/protocol";
import type { Entry, HardState } from "@parley/raft";
import { ChatFileDamage, verifyHash, verifyStructure } from "./chat-file.ts";
import { decodeConfState } from "./conf-state-codec.ts";
import { StorageError } from "./errors.ts";
import { chatPath, highWaterPath, removeWithSidecars, syncDirectoryOf } from "./files.ts";
import { readEntries } from "./log-reader.ts";
import { type Contents, inspectLog } from "./log-recovery.ts";
import { scanLog } from "./log-scan.ts";
import { GENERATION_OF_NEW, mustBeEmpty, syncFile } from "./new-disk.ts";
import { LAYOUT_SEGMENTS, RaftFile } from "./raft-file.ts";
import { readRaftState } from "./raft-state.ts";
import { beginSegments } from "./segment-recovery.ts";

/** What a disk tells of the cluster that it belonged to. */
export interface DiskSurvey {
  /** Undefined on a disk that never belonged to one. */
  readonly identity: NodeIdentity | undefined;
  readonly hardState: HardState;
  /** The newest entry that it has, in its log or applied. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Up to where the chat file has it. */
  readonly appliedIndex: number;
  /** As of the applied index. */
  readonly membership: Membership | undefined;
  /** When the newest command in the log or the chat was written, as the servers' clocks had it; milliseconds since the Unix epoch. */
  readonly newestMs: number;
  /** What this very disk has lost of what it had acknowledged: its server would not start any more (P9). Undefined = nothing. */
  readonly loss: string | undefined;
}

/**
 * The log of a disk that nobody goes on with. Not a LogEngine: that would refuse one that has lost something, though it may be the best that is left, or
 * record it as whole.
 */
interface SurvivingLog {
  readonly contents: Contents;
  readonly loss: string | undefined;
  /** At least one of the entries lo … hi - 1. */
  read(lo: number, hi: number): readonly Entry[];
}

const SLICE_ENTRIES_MAX = 512;
const SLICE_BYTES = 4 * 1024 * 1024;
const NO_COMMAND = new Uint8Array(0);

/** Looks at a stopped server's disk. Throws a StorageError: `locked` while the server runs, `wiped` or `corrupt` when nothing can be made of it, `invalid`. */
export function surveyDisk(dbPath: string): DiskSurvey {
  return withDisk(dbPath, (log, machine) => {
    const { identity, hardState } = log.contents;
    const confState = machine.confState();
    let newestMs = machine.time.dateMs;
    for (const entry of entriesAfter(log, machine.appliedIndex)) {
      newestMs = stampOf(entry) || newestMs;
    }
    const last = newest(log.contents, machine);
    return {
      identity,
      hardState,
      lastIndex: last.index,
      lastTerm: last.term,
      appliedIndex: machine.appliedIndex,
      membership: confState === undefined ? undefined : decodeConfState(confState),
      newestMs,
      loss: log.loss,
    };
  });
}

/**
 * Makes the disk at `target`, where nothing may be, from the one at `source`. Throws a StorageError, and leaves nothing behind, when
 * that can't be done. `identity`: of the only member of the new cluster.
 */
export function recoverNode(source: string, target: string, identity: NodeIdentity): void {
  mustBeEmpty(target);
  const path = chatPath(target, GENERATION_OF_NEW);
  withDisk(source, (log, machine, db) => {
    const position = newest(log.contents, machine);
    try {
      db.prepare("VACUUM INTO ?").run(path);
      applyAll(path, log);
    } catch (cause) {
      removeWithSidecars(path);
      throw StorageError.from(cause, path, "making the chat file");
    }
    const term = Math.max(log.contents.hardState.term, position.term);
    beginSegments(target, {
      identity,
      chatGeneration: GENERATION_OF_NEW,
      compacted: position,
      hardState: { term, vote: 0, commit: position.index },
    });
  });
}

/** A log that has lost its end may end before what was applied. */
function newest({ lastIndex, lastTerm }: Contents, machine: ChatMachine): LogPosition {
  const { appliedIndex, appliedTerm } = machine;
  return appliedIndex > lastIndex
    ? { index: appliedIndex, term: appliedTerm }
    : { index: lastIndex, term: lastTerm };
}

/**
 * Opens a copy of the files: whoever closes a database last moves its write-ahead log into it and deletes that, and with it all that
 * stands behind a damaged place.
 */
function withDisk<T>(
  dbPath: string,
  work: (log: SurvivingLog, machine: ChatMachine, db: DatabaseSync) => T,
): T {
  if (!existsSync(dbPath)) {
    throw new StorageError(
      "invalid",
      dbPath,
      `${dbPath}: there is no such file; name the db_path of a server`,
    );
  }
  checkUnlocked(dbPath);
  const folder = mkdtempSync(join(tmpdir(), "parley-recover-"));
  try {
    copyInto(folder, highWaterPath(dbPath));
    return withFiles(dbPath, (path) => copyInto(folder, path), work);
  } catch (cause) {
    if (!(cause instanceof StorageError)) throw cause;
    const { kind, file, message } = cause;
    throw new StorageError(kind, file, message.replaceAll(folder, dirname(dbPath)));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A file, and what SQLite keeps beside it. Returns the copy's path. */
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
    throw new StorageError(
      "invalid",
      path,
      `${path}: a copy in ${tmpdir()} is looked at, and it can't be made (${why}). TMPDIR=FOLDER names another place.`,
    );
  }
  return copy;
}

function withFiles<T>(
  dbPath: string,
  copied: (path: string) => string,
  work: (log: SurvivingLog, machine: ChatMachine, db: DatabaseSync) => T,
): T {
  const file = RaftFile.open(copied(dbPath), "FULL", undefined, LAYOUT_SEGMENTS);
  try {
    const log = file.layout === LAYOUT_SEGMENTS ? inSegments(dbPath, file) : inSqlite(file);
    const { contents } = log;
    if (contents.witness !== undefined) {
      throw new StorageError(
        "invalid",
        dbPath,
        `${dbPath}: a witness keeps no chat; take the disk of a data node`,
      );
    }
    const path = chatPath(dbPath, contents.chatGeneration);
    if (!existsSync(path)) {
      throw new StorageError(
        "invalid",
        path,
        `${path}: the chat file is gone; take another disk, or a backup`,
      );
    }
    const db = new DatabaseSync(copied(path));
    try {
      return work(log, openWhole(db, path), db);
    } finally {
      db.close();
    }
  } finally {
    file.close();
  }
}

function inSqlite(file: RaftFile): SurvivingLog {
  const read = (lo: number, hi: number) => file.read(lo, hi, SLICE_ENTRIES_MAX, SLICE_BYTES);
  return { ...inspectLog(file), read };
}

/** The segments are only read: they stay where they are. */
function inSegments(dbPath: string, file: RaftFile): SurvivingLog {
  const { state, lastIndex, lastTerm, index, loss } = scanLog(dbPath, readRaftState(file));
  const read = (lo: number, hi: number): readonly Entry[] => {
    const rest = state.logRest.filter((entry) => entry.index >= lo && entry.index < hi);
    if (rest.length > 0) return rest;
    const found = readEntries(
      dbPath,
      index.slice(index.find(lo), SLICE_ENTRIES_MAX),
      lo,
      hi,
      SLICE_BYTES,
    );
    if ("damagedIndex" in found) throw new StorageError("corrupt", dbPath, found.found);
    return found;
  };
  return { contents: { ...state, lastIndex, lastTerm }, loss, read };
}

/** Throws a StorageError `locked` while the server runs. Changes nothing: a file that is only read can't be locked, which is as far as this comes. */
function checkUnlocked(dbPath: string): void {
  const db = new DatabaseSync(dbPath, { readOnly: true });
  try {
    db.exec("PRAGMA locking_mode = EXCLUSIVE; SELECT 1 FROM sqlite_schema");
  } catch (cause) {
    const error = StorageError.from(cause, dbPath, "opening the raft log");
    if (error.kind !== "locked") return;
    const message = `${dbPath}: its server is running. Stop it first; only a stopped server's disk can be looked at.`;
    throw new StorageError("locked", dbPath, message);
  } finally {
    db.close();
  }
}

function openWhole(db: DatabaseSync, path: string): ChatMachine {
  try {
    verifyStructure(db);
    const machine = ChatMachine.open(db);
    verifyHash(machine);
    return machine;
  } catch (cause) {
    if (!(cause instanceof ChatFileDamage)) throw cause;
    const found = `${path}: the chat file is damaged (${cause.message}); take another disk, or a backup`;
    throw new StorageError("corrupt", path, found);
  }
}

function* entriesAfter(log: SurvivingLog, index: number): Generator<Entry> {
  const { lastIndex } = log.contents;
  for (let next = index + 1; next <= lastIndex; ) {
    const slice = log.read(next, lastIndex + 1);
    yield* slice;
    next += slice.length;
  }
}

/** Everything in the log, whether this node has heard that it was acknowledged or not. */
function applyAll(path: string, log: SurvivingLog): void {
  const db = new DatabaseSync(path);
  try {
    const machine = ChatMachine.open(db);
    for (const { index, term, type, data } of entriesAfter(log, machine.appliedIndex)) {
      const command = type === "EntryNormal" ? data : NO_COMMAND;
      machine.apply([{ index, term, command }]);
    }
    // The members of the new cluster are others.
    machine.forgetConfiguration();
  } finally {
    db.close();
  }
  syncFile(path);
  syncDirectoryOf(path);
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
