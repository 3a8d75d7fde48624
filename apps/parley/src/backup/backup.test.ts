import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { eventually, startServer } from "../../test/support/running-server.ts";
import { parseConfig } from "../config/load.ts";
import { findCredentials } from "./credentials.ts";
import { backupsIn, nameOf } from "./destination.ts";
import { encrypterFor, writeKey } from "./encryption.ts";
import { Folder } from "./folder.ts";
import { withBackup } from "./retrieve.ts";

const dir = mkdtempSync(join(tmpdir(), "parley-backups-"));
afterAll(() => rmSync(dir, { recursive: true }));

const retrieve = (from: string, identity?: string) =>
  withBackup({ from, identity, access: undefined }, dir, () => {});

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
  await eventually("two backups", () => made().length >= 2);
  const metrics = await (await fetch(`${server.http}/metrics`)).text();
  expect(metrics).toMatch(/^parley_backup_interval_seconds 1$/m);
  expect(metrics).toMatch(/^parley_backup_age_seconds \d\d?\b/m);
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
  await expect(retrieve(to, newest)).rejects.toThrow(/no valid private key/);
  await expect(writeKey(key)).rejects.toThrow(/exists/);
  writeFileSync(newest, readFileSync(newest).subarray(0, -1));
  await expect(retrieve(to, key)).rejects.toThrow(/is damaged.*Use another backup/);
  expect(readdirSync(dir).filter((name) => name.startsWith("."))).toEqual([]);
});

test("the newest backup is the one with the highest revision, whatever the clocks said", async () => {
  const folder = new Folder(mkdtempSync(join(dir, "clocks-")));
  for (const backup of [
    { revision: 9, madeAtMs: 4e12 },
    { revision: 10, madeAtMs: 1e12 },
  ]) {
    writeFileSync(folder.locate(nameOf({ clusterId: "a", ...backup }, false)), "");
  }
  expect((await backupsIn(folder, "a")).map(({ madeAtMs }) => madeAtMs)).toEqual([1e12, 4e12]);
});

test("mistakes in the section are named, and a private key is not repeated", () => {
  const nodes = "nodes: [{id: 1, host: 127.0.0.1, port: 7401, db_path: a.db}]";
  const parse = (text: string) => parseConfig("/etc/c.yaml", `${nodes}\nbackup: {${text}}`).backup;
  expect(parse("to: b")).toMatchObject({ to: "/etc/b", every: 86_400, keep: 14 });
  expect(() => parse("every: 1h")).toThrow(/has no "to"/);
  expect(() => parse("to: 'gs://b'")).toThrow(/is not a folder, or s3:/);
  expect(() => parse("to: b, keep: 0")).toThrow(/backup.keep/);
  expect(() => parse("to: b, encrypt_to: AGE-SECRET-KEY-1A")).toThrow(/^(?!.*SECRET).*public key/);
  expect(() => encrypterFor([`age1${"q".repeat(58)}`])).toThrow(/mistyped/);
});

test("credentials come from the configured file, else from the environment", async () => {
  const file = join(dir, "credentials");
  const profile = (name: string) =>
    `[${name}]\r\naws_access_key_id = ${name}\r\naws_secret_access_key = s/+=\r\n`;
  writeFileSync(file, profile("work") + profile("default"));
  const env = { AWS_ACCESS_KEY_ID: "env", AWS_SECRET_ACCESS_KEY: "s/+=" };
  const keys = (accessKeyId: string) => ({ accessKeyId, secretAccessKey: "s/+=" });
  expect(await findCredentials(file, env)).toEqual(keys("default"));
  expect(await findCredentials(undefined, env)).toEqual(keys("env"));
  const shared = { AWS_SHARED_CREDENTIALS_FILE: file, AWS_PROFILE: "work" };
  expect(await findCredentials(undefined, shared)).toEqual(keys("work"));
  await expect(findCredentials(file, { AWS_PROFILE: "none" })).rejects.toThrow(/Set both/);
  await expect(findCredentials(`${file}-gone`, env)).rejects.toThrow(/No credentials/);
});
