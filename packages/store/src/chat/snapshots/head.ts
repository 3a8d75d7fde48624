/** A snapshot's head says what it is. Here that is found out from its file, and compared. */
import { createHash } from "node:crypto";
import { fstatSync, fsyncSync, readSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import type { ChatMachine } from "@parley/chat/machine";
import type { SnapshotHead } from "@parley/cluster/ports";
import { decodeConfState, encodeConfiguration } from "../../conf-state-codec.ts";
import { StorageError } from "../../errors.ts";
import { syncDirectoryOf, withFile } from "../../files.ts";
import { type ChatModule, openVerified } from "../verify.ts";

type SnapshotState = Pick<SnapshotHead, "index" | "term" | "confState" | "stateHash">;

const BLOCK_BYTES = 1024 * 1024;

/** Runs the full check, and throws what it finds. Errors call the snapshot `name`. */
export function verifyContent(db: DatabaseSync, name: string, module: ChatModule): SnapshotState {
  return stateOf(openVerified(db, module), name);
}

export function stateOf(machine: ChatMachine, name: string): SnapshotState {
  const confState = machine.confState();
  const stateHash = machine.stateHash(0)?.hash;
  if (confState === undefined || stateHash === undefined) {
    throw StorageError.at("corrupt", name, "the snapshot has no membership");
  }
  const { appliedIndex: index, appliedTerm: term } = machine;
  return { index, term, confState: decodeConfState(confState), stateHash };
}

export function hashAndSync(path: string): Pick<SnapshotHead, "bytes" | "sha256"> {
  return withFile(path, "r+", (fd) => {
    fsyncSync(fd);
    const hash = createHash("sha256");
    const bytes = fstatSync(fd).size;
    const block = Buffer.allocUnsafe(BLOCK_BYTES);
    for (let read = readSync(fd, block); read > 0; read = readSync(fd, block)) {
      hash.update(block.subarray(0, read));
    }
    syncDirectoryOf(path);
    return { bytes, sha256: new Uint8Array(hash.digest()) };
  });
}

export function isSameSnapshot(a: SnapshotHead, b: SnapshotHead): boolean {
  return a.snapshotId === b.snapshotId && a.bytes === b.bytes && sameBytes(a.sha256, b.sha256);
}

export function isSameState(a: SnapshotState, b: SnapshotState): boolean {
  if (a.index !== b.index || a.term !== b.term || a.stateHash !== b.stateHash) return false;
  return sameBytes(encodeConfiguration(a.confState), encodeConfiguration(b.confState));
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}
