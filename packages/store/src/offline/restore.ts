/**
 * Makes a node's files from a backup: a chat file without its membership, and a log that begins
 * after it. All nodes of the new cluster must be restored from the same backup.
 */
import type { DatabaseSync } from "node:sqlite";
import { type PiecesWanted, piecesFrom } from "@parley/chat/features/file-upkeep";
import { ChatMachine } from "@parley/chat/machine";
import { Connection } from "@parley/chat/sql/database";
import type { LogPosition, NodeIdentity } from "@parley/cluster/ports";
import { openVerified, withDatabase } from "../chat/verify.ts";
import { StorageError } from "../errors.ts";
import { chatPath, removeWithSidecars, syncDirectoryOf, syncFile } from "../files.ts";
import { createRaftFile } from "../log/recovery.ts";
import { mustBeEmpty } from "../place.ts";
import { systemHost } from "../system/log-host.ts";

export interface BackupState {
  readonly revision: number;
  readonly term: number;
  readonly stateHash: string;
}

/** Generation 1 is the empty chat file of a new log. */
const GENERATION = 2;

/** `write` fills the chat file. Throws, and leaves nothing behind, if its state is not `backup`. */
export function restoreNode(
  dbPath: string,
  backup: BackupState,
  write: (path: string) => void,
): void {
  const { revision: index, term, stateHash } = backup;
  mustBeEmpty(dbPath);
  createChatFile(dbPath, write, (db, path) => {
    const machine = openVerified(db, { ChatMachine });
    const isAtPosition = machine.appliedIndex === index && machine.appliedTerm === term;
    if (isAtPosition && machine.stateHash(0)?.hash === stateHash) return machine;
    throw StorageError.at("corrupt", path, "its state doesn't match the backup's header");
  });
  createLog(dbPath, { index, term }, term);
}

/** Some of the pieces that a node, just restored, expects in the bucket. */
export function restoredPieces(dbPath: string, wanted: PiecesWanted) {
  return withDatabase(chatPath(dbPath, GENERATION), {}, (db) =>
    piecesFrom({ db: new Connection(db) }, wanted),
  );
}

/** A witness keeps no chat, but its log begins where the others' do. */
export function restoreWitness(dbPath: string, { revision: index, term }: BackupState): void {
  mustBeEmpty(dbPath);
  createLog(dbPath, { index, term }, term);
}

/** Makes the chat file of a new cluster, durably. A failure leaves nothing behind. */
export function createChatFile(
  dbPath: string,
  write: (path: string) => void,
  prepare: (db: DatabaseSync, path: string) => ChatMachine,
): void {
  const path = chatPath(dbPath, GENERATION);
  try {
    write(path);
    withDatabase(path, {}, (db) => prepare(db, path).forgetConfiguration());
    syncFile(path);
    syncDirectoryOf(path);
  } catch (cause) {
    removeWithSidecars(path);
    throw StorageError.from(cause, path, "restoring the chat file");
  }
}

/** Makes an empty log that begins after `compacted`. The next election is later than `term`. */
export function createLog(
  dbPath: string,
  compacted: LogPosition,
  term: number,
  identity?: NodeIdentity,
): void {
  const hardState = { term, vote: 0, commit: compacted.index };
  const chat = { chatGeneration: GENERATION, durableApplied: compacted.index };
  createRaftFile(systemHost, dbPath, { identity, hardState, compacted, ...chat });
}
