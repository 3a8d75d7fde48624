// Who may read a node's files, and what makes a folder durable.
import { chmodSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { systemHost } from "../src/system/log-host.ts";
import { type ScratchDirectory, scratchDirectory } from "./scratch-directory.ts";

let scratch: ScratchDirectory;
beforeEach(() => {
  scratch = scratchDirectory();
});
afterEach(() => scratch.remove());

const modeOf = (path: string): number => statSync(path).mode & 0o777;

test("a start closes what was open to others, in a folder that stays as it is, and nothing of other people's", () => {
  systemHost.openRaftFile(scratch.dbPath).close();
  const own = ["", "-mirror", "-chat-000001", "-chat-000001-corrupt"].map(
    (suffix) => scratch.dbPath + suffix,
  );
  const foreign = `${scratch.dbPath}.txt`;
  for (const path of [...own, foreign]) {
    writeFileSync(path, "", { flag: "a" });
    chmodSync(path, 0o644);
  }
  chmodSync(scratch.path, 0o755);
  systemHost.openRaftFile(scratch.dbPath).close();
  expect(own.map(modeOf)).toEqual(own.map(() => 0o600));
  expect([modeOf(foreign), modeOf(scratch.path)]).toEqual([0o644, 0o755]);
});

test("folders that are made are their owner's alone", () => {
  const dbPath = join(scratch.path, "a/b/n1.db");
  mkdirSync(join(scratch.path, "a"), { mode: 0o755 });
  systemHost.openRaftFile(dbPath).close();
  expect(modeOf(dirname(dbPath))).toBe(0o700);
  expect(modeOf(join(scratch.path, "a"))).toBe(0o755);
});
