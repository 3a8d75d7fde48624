import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { startServer } from "../../../tests/harness/running-server.ts";
import { until } from "../../../tests/harness/until.ts";
import { parseConfig } from "../../config/src/load.ts";
import { verifyRest } from "./backup-file.ts";
import { nameOf } from "./catalogue.ts";
import { checkBackup } from "./check.ts";
import { decrypterFor, encrypterFor, writeKey } from "./encryption.ts";
import { Folder } from "./folder.ts";
import { checkFolder } from "./folder-checks.ts";
import { find, newestOn, openBackup } from "./retrieve.ts";

const dir = mkdtempSync(join(tmpdir(), "parley-backups-"));
afterAll(() => rmSync(dir, { recursive: true }));

const NODES = "nodes: [{id: 1, host: 127.0.0.1, port: 7401, db_path: a.db}]";

function section(text: string, folder = dir) {
  const { backup } = parseConfig(join(folder, "c.yaml"), `${NODES}\nbackup: {${text}}`);
  if (backup === undefined) throw new Error("no backup section");
  return backup;
}

async function retrieve(from: string, identity?: string) {
  const key = identity === undefined ? undefined : decrypterFor(identity);
  const found = await find({ from, warn() {} });
  const source = "series" in found ? newestOn(found, () => {}) : found;
  await verifyRest(await openBackup(source, key));
  return source;
}

test("a server keeps encrypted backups in a folder, and deletes only its own old ones", async () => {
  const [to, key, otherKey] = [join(dir, "kept"), join(dir, "key"), join(dir, "other-key")];
  const foreign = [nameOf({ clusterId: "other", madeAtMs: 0, revision: 0 }, true), "notes.part"];
  mkdirSync(to);
  for (const name of foreign) writeFileSync(join(to, name), "");
  const server = await startServer(
    `backup: {to: ${to}, every: 1s, keep: 1, encrypt_to: ${await writeKey(key)}}`,
  );
  onTestFinished(() => server.stop());
  const made = () => server.log.flatMap((line) => /backed up to ([^"]+)/.exec(line)?.[1] ?? []);
  await until(() => made().length >= 2, "two backups");
  const metrics = await (await fetch(`${server.http}/metrics`)).text();
  expect(metrics).toMatch(/^parley_backup_interval_seconds 1$/m);
  expect(metrics).toMatch(/^parley_backup_age_seconds \d\d?\b/m);
  expect(metrics).toMatch(/^parley_backup_failures_total 0$/m);
  await server.stop();
  await expect.poll(() => readdirSync(to)).toHaveLength(3);
  const newest = made().at(-1) ?? "";
  expect(statSync(newest).mode & 0o777).toBe(0o600);

  await expect(retrieve(to, key)).rejects.toThrow(/Several clusters/);
  for (const name of foreign) rmSync(join(to, name));
  expect(await retrieve(to, key)).toMatchObject({ location: newest });
  await writeKey(otherKey);
  await expect(retrieve(to)).rejects.toThrow(/is encrypted.*--identity/);
  await expect(retrieve(to, otherKey)).rejects.toThrow(/encrypted for another key/);
  await expect(retrieve(to, newest)).rejects.toThrow(/no valid private key.*age -d/);
  await expect(writeKey(key)).rejects.toThrow(/exists/);
  writeFileSync(newest, readFileSync(newest).subarray(0, -1));
  await expect(retrieve(to, key)).rejects.toThrow(/is damaged.*Use another backup/);
  writeFileSync(newest, "-----BEGIN AGE ENCRYPTED FILE-----\nYWdl\n");
  await expect(retrieve(to, key)).rejects.toThrow(/text format.*age -d/);
});

test("a server whose backups can't be stored serves, and says so until they can", async () => {
  const server = await startServer(
    "backup: {to: share/parley, every: 1s, keep: 1}",
    undefined,
    async (folder) => writeFileSync(join(folder, "share"), ""),
  );
  onTestFinished(() => server.stop());
  const metrics = async () => (await fetch(`${server.http}/metrics`)).text();
  const says = (text: string) => until(() => server.log.join().includes(text), text);
  const [share, to] = [join(server.folder, "share"), join(server.folder, "share/parley")];
  await says(`${to} can't be used`);
  expect(await metrics()).toMatch(/^parley_backup_failing 1$/m);
  expect(await metrics()).toMatch(/^parley_backup_failures_total [1-9]/m);
  expect(await metrics()).toMatch(/^parley_job_failures_total\{name="backup"\} [1-9]/m);
  rmSync(share);
  await says("backed up to");
  await expect.poll(metrics, { timeout: 60_000 }).toMatch(/^parley_backup_failing 0$/m);

  // What the cluster would find after its disks were rolled back.
  const clusterId = /"clusterId":"([^"]+)/.exec(server.log.join())?.[1] ?? "";
  const lost = nameOf({ clusterId, madeAtMs: Date.now() - 60_000, revision: 999 }, false);
  writeFileSync(join(to, lost), "");
  await says(`${lost} is ahead of the chat`);
  const made = () => server.log.filter((line) => line.includes("backed up to")).length;
  const before = made();
  await until(() => made() >= before + 2, "two more backups");
  expect(readdirSync(to)).toContain(lost);

  renameSync(to, `${to}-unmounted`);
  await says(`${to} is gone`);
});

test("missing parents of the folder are created, with a warning", async () => {
  const folder = mkdtempSync(join(dir, "parents-"));
  const warnings = [expect.stringContaining(`${folder}/a/b was not found`)];
  expect(await checkBackup(section("to: a/b/c", folder))).toEqual({ problems: [], warnings });
  expect(readdirSync(folder)).toEqual([]);

  const server = await startServer(`backup: {to: ${folder}/a/b/c, every: 1s}`);
  onTestFinished(() => server.stop());
  await until(() => server.log.join().includes(`backed up to ${folder}/a/b/c/`), "a backup");
  expect(server.log).toContainEqual(warnings[0]);
});

test.for([
  ["backup@nas.example.org:/srv/backups", /another machine/],
  ["192.0.2.5:/export/b", /another machine/],
  ["nas:backups", /another machine/],
  ["$STATE_DIRECTORY/backups", /variable/],
  [`$\{BACKUP_DIR}`, /variable/],
  ["%APPDATA%", /variable/],
  ["\\\\nas\\backups", /Windows path/],
  ["D:\\backups", /Windows path/],
] as const)("%s is no local folder, unless it holds backups already", async ([to, why]) => {
  const folder = mkdtempSync(join(dir, "remote-"));
  const config = section(`to: ${JSON.stringify(to)}`, folder);
  const named = [expect.stringMatching(why)];
  expect(await checkBackup(config)).toEqual({ problems: named, warnings: [] });
  expect(readdirSync(folder)).toEqual([]);
  mkdirSync(config.to, { recursive: true });
  expect(await checkBackup(config)).toEqual({ problems: named, warnings: [] });
  writeFileSync(join(config.to, nameOf({ clusterId: "a", madeAtMs: 0, revision: 1 }, false)), "");
  expect(await checkBackup(config)).toEqual({ problems: [], warnings: named });
});

test("ordinary folders pass, but not below a mount point with nothing mounted", async () => {
  const folder = mkdtempSync(join(dir, "mounts-"));
  const fstab = join(folder, "fstab");
  const table = [`nas:/b ${folder}/my\\040nas/ nfs defaults`, `/srv ${folder}/bound none bind`];
  writeFileSync(fstab, ["/dev/sda / ext4 rw", `# ${folder} old`, ...table].join("\n"));
  for (const name of ["mnt/nas/made", "my nas", "bound", "c:", "hidden$"]) {
    mkdirSync(join(folder, name), { recursive: true });
  }
  const check = (to: string) => checkFolder(section(`to: '${to}'`, folder), fstab);
  for (const to of ["new", "./nas:", `${folder}/c:/b`, "hidden$/b", "bound/b", "mnt/nas/made"]) {
    expect(await check(to), to).toBeUndefined();
  }
  await expect(check("mnt/nas/parley")).rejects.toThrow(/Nothing is mounted at .*mnt.nas\./);
  await expect(check("media/usb/a/b")).rejects.toThrow(/Nothing is mounted at .*media.usb.a\./);
  await expect(check("my nas")).rejects.toThrow(/my nas is in .*fstab, but is not mounted/);
  expect((await checkBackup(section("to: fstab", folder))).problems.join()).toMatch(/ENOTDIR/);
});

test("a folder that can't be synced takes backups, but a failed sync counts", async () => {
  const folder = new Folder(mkdtempSync(join(dir, "share-")));
  const handle = await open(dir);
  const sync = vi.spyOn(Object.getPrototypeOf(handle), "sync");
  onTestFinished(() => sync.mockRestore());
  await handle.close();
  const write = (code: string) => {
    sync.mockImplementation(async function (this: typeof handle) {
      if ((await this.stat()).isFile()) return;
      throw Object.assign(new Error(code), { code, syscall: "fsync" });
    });
    return folder.write(code, ReadableStream.from([Buffer.from("chat")]));
  };
  await write("EINVAL");
  await write("EPERM");
  await expect(write("EIO")).rejects.toThrow(/EIO/);
});

test("mistakes in the section are named, and a private key is not repeated", () => {
  const parse = (text: string) => section(text, "/etc");
  expect(parse("to: b")).toMatchObject({ to: "/etc/b", every: 86_400, keep: 14 });
  expect(() => parse("every: 1h")).toThrow(/has no "to"/);
  expect(() => parse("to: 'gs://b'")).toThrow(/is not a folder, or s3:/);
  expect(() => parse("to: b, keep: 0")).toThrow(/backup.keep/);
  expect(() => parse("to: b, encrypt_to: AGE-SECRET-KEY-1A")).toThrow(/^(?!.*SECRET).*public key/);
  const endpoint = "https://s3.example.org/storage/v1/s3";
  expect(parse(`to: b, endpoint: '${endpoint}/'`)).toMatchObject({ endpoint });
  expect(() => parse("to: b, endpoint: 'https://s3.example.org/?a'")).toThrow(/backup.endpoint/);
  expect(() => encrypterFor([`age1${"q".repeat(58)}`])).toThrow(/mistyped/);
});
