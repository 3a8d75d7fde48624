import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  createReadStream,
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { crc32 } from "node:zlib";
import { BackupHead, messageOf } from "@parley/protocol";
import { syncDirectoryOf } from "@parley/store/files";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FileTarget } from "../../../apps/command/src/operator/backup-target.ts";
import { BackupWriter, FORMAT_VERSION, readBackup, verifyRest } from "./backup-file.ts";

vi.mock("@parley/store/files", { spy: true });

let folder = "";
let path = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "parley-backup-"));
  path = join(folder, "chat.backup");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const CHAT = new Uint8Array(10_000).map((_, at) => (at * 7) % 251);

function headOf(fields: Partial<BackupHead> = {}): BackupHead {
  const sha256 = new Uint8Array(createHash("sha256").update(CHAT).digest());
  return messageOf(BackupHead, {
    formatVersion: FORMAT_VERSION,
    bytes: CHAT.length,
    sha256,
    ...fields,
  });
}

async function write(head = headOf()): Promise<void> {
  const writer = new BackupWriter(new FileTarget(path));
  await writer.begin(head);
  for (const part of [CHAT.subarray(0, 4_000), CHAT.subarray(4_000)]) {
    await writer.add(part, crc32(part));
  }
  writer.finish();
}

async function verifyBackup(file: string): Promise<BackupHead> {
  return await verifyRest(await readBackup(file, createReadStream(file)));
}

test("what was written is read again, and is whole", async () => {
  await write();
  expect(BackupHead.encode(await verifyBackup(path)).finish()).toEqual(
    BackupHead.encode(headOf()).finish(),
  );
  const inPieces = createReadStream(path, { highWaterMark: 13 });
  expect(await buffer((await readBackup(path, inPieces)).chat)).toEqual(Buffer.from(CHAT));
  // For nobody else's eyes.
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test("a backup that broke off has no name, and is gone when it is given up", async () => {
  const target = new FileTarget(path);
  const writer = new BackupWriter(target);
  await writer.begin(headOf());
  const part = CHAT.subarray(0, 4_000);
  await writer.add(part, crc32(part));
  await expect(writer.add(part, crc32(part) ^ 1)).rejects.toThrow(/damaged in transit/);
  expect(() => writer.finish()).toThrow(/incomplete .*4000 of 10000 bytes/);
  expect(existsSync(path)).toBe(false);
  target.abandon();
  expect(readdirSync(folder)).toEqual([]);
});

test("a folder that can't be synced, as on Windows, takes a backup", async () => {
  vi.mocked(syncDirectoryOf).mockImplementationOnce(() => {
    throw Object.assign(new Error("not permitted"), { code: "EPERM" });
  });
  await write();
  expect(syncDirectoryOf).toHaveBeenLastCalledWith(path);
  await verifyBackup(path);
});

test("nothing but a regular file is replaced", async () => {
  const [elsewhere, pipe] = [join(folder, "elsewhere"), join(folder, "pipe")];
  execFileSync("mkfifo", [pipe]);
  symlinkSync(pipe, join(folder, "to-pipe"));
  symlinkSync("nowhere", join(folder, "to-nothing"));
  const before = readdirSync(folder);
  for (const one of [pipe, join(folder, "to-pipe"), join(folder, "to-nothing"), folder]) {
    expect(() => new FileTarget(one), one).toThrow(/is not a regular file/);
  }
  expect(readdirSync(folder)).toEqual(before);
  // A link stays, and leads to the new backup.
  writeFileSync(elsewhere, "the last one");
  symlinkSync(elsewhere, path);
  await write();
  expect(lstatSync(path).isSymbolicLink()).toBe(true);
  expect((await verifyBackup(elsewhere)).bytes).toBe(CHAT.length);
});

test("damage anywhere in the file is found, and said in words", async () => {
  await write();
  const whole = readFileSync(path);
  for (let at = 0; at < whole.length; at += 37) {
    const bytes = Buffer.from(whole);
    bytes[at] = (bytes[at] ?? 0) ^ 4;
    writeFileSync(path, bytes);
    await expect(verifyBackup(path), `byte ${at}`).rejects.toThrow(/damaged|not a Parley backup/);
  }
  writeFileSync(path, whole);
  truncateSync(path, whole.length - 1);
  await expect(verifyBackup(path)).rejects.toThrow(/9999 of 10000 bytes/);
  truncateSync(path, 5);
  await expect(verifyBackup(path)).rejects.toThrow("is not a Parley backup");
});

test("a backup of a newer version says what to use instead", async () => {
  await write();
  const whole = readFileSync(path);
  const newer = BackupHead.encode(headOf({ formatVersion: FORMAT_VERSION + 1 })).finish();
  const frame = Buffer.alloc(8);
  frame.writeUInt32LE(newer.length, 0);
  frame.writeUInt32LE(crc32(newer), 4);
  writeFileSync(path, Buffer.concat([whole.subarray(0, 8), frame, newer, CHAT]));
  await expect(verifyBackup(path)).rejects.toThrow(/from a newer Parley\. .* Upgrade Parley/);
});
