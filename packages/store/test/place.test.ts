// What somebody reads whose db_path names a place where no node can keep its files.
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterEach, beforeEach, expect, test } from "vitest";
import { networkFileSystemOf } from "../src/place.ts";
import { systemHost } from "../src/system/log-host.ts";
import { type ScratchDirectory, scratchDirectory } from "./scratch-directory.ts";

let scratch: ScratchDirectory;
beforeEach(() => {
  scratch = scratchDirectory();
});
afterEach(() => scratch.remove());

const opening = (dbPath: string) => () => systemHost.openRaftFile(dbPath).close();

test("a folder, a path below a file, and somebody else's file are named", () => {
  const { dbPath, path } = scratch;
  mkdirSync(dbPath);
  expect(opening(dbPath)).toThrow(`it is a folder, but db_path must be a file, such as ${dbPath}/`);
  const text = join(path, "config.yaml");
  writeFileSync(text, "nodes: []\n".repeat(100));
  expect(opening(join(text, "n1.db"))).toThrow("is a file, not a folder");
  expect(opening(text)).toThrow("Parley didn't write the file");
  const foreign = join(path, "places.sqlite");
  const db = new DatabaseSync(foreign);
  db.exec("CREATE TABLE place (name TEXT)");
  db.close();
  chmodSync(foreign, 0o644);
  const before = readFileSync(foreign);
  expect(opening(foreign)).toThrow("Parley didn't write the file");
  expect(readFileSync(foreign)).toEqual(before);
  expect(statSync(foreign).mode & 0o777).toBe(0o644);
});

test("a folder that this user may not write to is named, with the user", () => {
  chmodSync(scratch.path, 0o500);
  const own = process.geteuid?.() ?? 0;
  // Nothing is forbidden to root.
  if (own === 0) process.seteuid?.(65_534);
  try {
    const user = process.geteuid?.();
    expect(opening(scratch.dbPath)).toThrow(`the current user (${user}) can't read and write`);
  } finally {
    process.seteuid?.(own);
    chmodSync(scratch.path, 0o700);
  }
});

test("network file systems are known by their numbers, also where those are signed", () => {
  const on = (type: number) => networkFileSystemOf("/data/n1.db", () => ({ type }));
  expect([on(0x6969), on(0xff534d42 | 0), on(0x01021997)]).toEqual(["NFS", "CIFS", "9p"]);
  expect(on(0xef53)).toBeUndefined();
});
