import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { parley, spawnParley } from "../../../tests/harness/command.ts";
import { startServer } from "../../../tests/harness/running-server.ts";
import { until } from "../../../tests/harness/until.ts";
import { restore } from "./restore.ts";
import { refuseUnfinishedRestore, UnfinishedRestore } from "./unfinished-restore.ts";

const dir = fs.mkdtempSync(join(tmpdir(), "parley-restores-"));
const kept = join(dir, "kept");
const wanted = { from: "", warn() {} };
afterAll(() => fs.rmSync(dir, { recursive: true }));

const backupIn = (to: string) => `backup: {to: ${to}, every: 366 days}`;
const untilBackup = (log: readonly string[]) =>
  until(() => log.join().includes("backed up to"), "a backup");

beforeAll(async () => {
  const server = await startServer(backupIn(kept));
  await untilBackup(server.log).finally(() => server.stop());
  wanted.from = join(kept, fs.readdirSync(kept)[0] ?? "");
});

function newPlace() {
  const folder = fs.mkdtempSync(join(dir, "node-"));
  return { folder, dbPath: join(folder, "parley.db"), isWitness: false };
}

function bytesIn(folder: string): number {
  const paths = fs.globSync(join(folder, "**"));
  const files = paths.map((path) => fs.statSync(path, { throwIfNoEntry: false }));
  return files.reduce((sum, file) => sum + (file?.isFile() ? file.size : 0), 0);
}

test("a killed restore leaves no chat behind, lets no server start, and runs again", async () => {
  const place = newPlace();
  const config = join(dir, "killed.yaml");
  fs.writeFileSync(
    config,
    `nodes: [{id: 1, host: 127.0.0.1, port: 7401, db_path: ${place.dbPath}}]`,
  );
  const child = spawnParley(["restore", "-", "--config", config]);
  onTestFinished(() => void child.kill("SIGKILL"));
  child.stdin.on("error", () => {}).write(fs.readFileSync(wanted.from).subarray(0, -1));
  await until(() => bytesIn(place.folder) > 0, "a draft");
  expect(() => refuseUnfinishedRestore(place.dbPath)).toThrow(/is running/);
  expect(bytesIn(place.folder)).toBeGreaterThan(0);
  child.kill("SIGKILL");
  await once(child, "exit");
  await until(() => bytesIn(place.folder) === 0, "no draft");

  const copy = async (to: string) => fs.cpSync(place.folder, to, { recursive: true });
  await expect(startServer("", undefined, copy)).rejects.toThrow(/same `parley restore` again/);
  await expect(restore({ ...wanted, from: config }, [place])).rejects.toThrow(/not a Parley/);
  expect(() => refuseUnfinishedRestore(place.dbPath)).toThrow(/was interrupted/);
  await restore(wanted, [place]);
  expect(fs.readdirSync(place.folder).join()).not.toContain("unfinished");
});

test("what a power cut leaves at the very end is cleared, and whole nodes are left alone", async () => {
  const [done, half] = [newPlace(), newPlace()];
  const cut = join(dir, "cut");
  const { moveIntoPlace } = UnfinishedRestore.prototype;
  const spy = vi.spyOn(UnfinishedRestore.prototype, "moveIntoPlace");
  spy.mockImplementation(function (this: UnfinishedRestore) {
    moveIntoPlace.call(this);
    if (!this.draftPath.startsWith(half.folder)) return;
    fs.renameSync(half.dbPath, this.draftPath);
    fs.cpSync(done.folder, join(cut, "done"), { recursive: true });
    fs.cpSync(half.folder, join(cut, "half"), { recursive: true });
  });
  await restore(wanted, [done, half]).finally(() => spy.mockRestore());
  const at = (name: string) => ({ dbPath: join(cut, name, "parley.db"), isWitness: false });
  const { ino } = fs.statSync(at("done").dbPath);
  fs.cpSync(join(cut, "half"), join(cut, "started"), { recursive: true });
  expect(() => refuseUnfinishedRestore(at("started").dbPath)).toThrow(/was interrupted/);
  expect(bytesIn(join(cut, "started"))).toBe(0);

  await restore(wanted, [at("done"), at("half")]);
  expect(fs.statSync(at("done").dbPath).ino).toBe(ino);
  await expect(restore(wanted, [at("done")])).rejects.toThrow(/already exists/);
  refuseUnfinishedRestore(at("done").dbPath);
  expect(fs.readdirSync(join(cut, "done"))).toEqual(fs.readdirSync(join(cut, "half")));
});

test("the remains of version 0.2.0's restore are noticed too", () => {
  const { folder, dbPath } = newPlace();
  for (const name of [".decrypted-7", ".fetched-7", "parley.db-chat-000002"]) {
    fs.writeFileSync(join(folder, name), "chat");
  }
  expect(() => refuseUnfinishedRestore(dbPath)).toThrow(/chat file but no log/);
  expect(fs.readdirSync(folder)).toEqual(["parley.db-chat-000002"]);
});

test("`parley backups` says which cluster was restored from which, and finds damage", async () => {
  const to = join(dir, "shared");
  fs.cpSync(kept, to, { recursive: true });
  const trial = await startServer(backupIn(to), undefined, async (folder) => {
    await restore(wanted, [{ dbPath: join(folder, "parley.db"), isWitness: false }]);
  });
  await untilBackup(trial.log).finally(() => trial.stop());
  fs.truncateSync(join(to, fs.readdirSync(kept)[0] ?? ""), 1_000);
  const { code, stdout } = await parley(["backups", to, "--verify", "--json"], {
    cwd: dir,
    env: {},
  });
  const { backups } = JSON.parse(stdout);
  const [restored, original] = backups.sort((a: Row, b: Row) => b.revision - a.revision);
  expect(original).toMatchObject({ sound: false, problem: expect.stringContaining("damaged") });
  expect(restored).toMatchObject({ sound: true, restored_from: original.cluster_id });
  expect(code).toBe(1);
});

type Row = { readonly revision: number };
