// A large chat file is served on the strength of its seal, and gets the full check afterwards.
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { ChatMachine } from "@parley/chat/machine";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { ChatFile } from "../../src/chat/file.ts";
import { Seal, type VerifyLimits } from "../../src/chat/seal.ts";
import { ChatFileDamage } from "../../src/chat/verify.ts";
import { chatPath, corruptPath, sealPath } from "../../src/files.ts";
import { logStoreAt, SqliteChatStore } from "../../src/index.ts";
import { bodyOf, chatEntries } from "../contract/chat-script.ts";
import { silentLogger } from "../fake-chat-store.ts";
import { scratchDirectory } from "../scratch-directory.ts";

const ENTRIES = chatEntries(600);
const SEALING = { sealBytesMin: 0 };
const PATIENT = { timeout: 60_000 };

let dbPath: string;
let path: string;
beforeEach(() => {
  const directory = scratchDirectory();
  onTestFinished(directory.remove);
  dbPath = directory.dbPath;
  path = chatPath(dbPath, 1);
  const file = open(path);
  file.machine.apply(ENTRIES.slice(0, 400));
  file.commitAndSeal();
  file.close();
});

function open(at: string, limits: VerifyLimits = SEALING): ChatFile {
  return new ChatFile(at, { ChatMachine }, limits);
}

function start(at: string): { applied: number; needsScrub: boolean } {
  const file = open(at);
  file.close();
  return { applied: file.machine.appliedIndex, needsScrub: file.needsScrub };
}

async function openStore(limits: VerifyLimits) {
  const owner = logStoreAt(dbPath);
  const logger = { ...silentLogger(), info: vi.fn() };
  const store = new SqliteChatStore({ dbPath, owner, logger, ...limits });
  const close = () => store.close().finally(() => owner.close());
  onTestFinished(close);
  await owner.open();
  await store.open(undefined);
  return { store, logger, close };
}

function flip(file: string, at = readFileSync(file).indexOf(bodyOf(301))): void {
  const bytes = readFileSync(file);
  bytes.writeUint8(bytes.readUint8(at) ^ 1, at);
  writeFileSync(file, bytes);
}

/** The files as a kill would leave them now. */
function crashImage(): string {
  const image = `${dbPath}-image`;
  for (const suffix of ["", "-wal", "-seal"]) copyFileSync(path + suffix, image + suffix);
  return image;
}

test("a flipped bit in any page breaks the seal", () => {
  const holds = (): boolean => {
    const seal = new Seal(path, SEALING);
    onTestFinished(() => seal.close());
    return seal.allowsLateCheck();
  };
  for (let at = readFileSync(path).length - 1; at >= 0; at -= 4_001) {
    flip(path, at);
    expect(holds(), `byte ${at}`).toBe(false);
    flip(path, at);
  }
  expect(holds()).toBe(true);
});

test("damage to a sealed file is found before anything is served", () => {
  expect(start(path)).toEqual({ applied: 400, needsScrub: true });
  flip(path);
  expect(() => open(path)).toThrow(ChatFileDamage);
});

test("a damaged or missing seal only costs the full check", () => {
  flip(sealPath(path), 1);
  expect(start(path)).toEqual({ applied: 400, needsScrub: false });
  rmSync(sealPath(path));
  expect(start(path)).toEqual({ applied: 400, needsScrub: false });
});

test("after a program without seals has written to the file, it gets the full check", () => {
  const older = open(path, {});
  older.machine.apply(ENTRIES.slice(400));
  older.commit();
  older.close();
  expect(start(path)).toEqual({ applied: 600, needsScrub: false });
});

test("a seal holds after a crash, and a damaged WAL never takes the file back behind it", () => {
  const file = open(path);
  onTestFinished(() => file.close());
  for (const entry of ENTRIES.slice(400, 420)) {
    file.machine.apply([entry]);
    file.commit();
  }
  expect(start(crashImage())).toEqual({ applied: 420, needsScrub: true });
  file.checkpoint();
  expect(start(crashImage())).toEqual({ applied: 420, needsScrub: false });
  while (file.sealSlice());
  const image = crashImage();
  const wal = readFileSync(`${image}-wal`);
  writeFileSync(`${image}-wal`, wal.subarray(0, wal.length >> 1));
  expect(start(image)).toEqual({ applied: 420, needsScrub: true });
});

test(
  "a whole file passes the late check while it is written, and is sealed when idle",
  PATIENT,
  async () => {
    const { store, logger } = await openStore(SEALING);
    await store.apply({ entries: ENTRIES.slice(400), confState: undefined });
    await expect.poll(() => logger.info, PATIENT).toHaveBeenCalled();
    rmSync(sealPath(path));
    await store.checkpoint();
    await expect
      .poll(() => start(crashImage()), PATIENT)
      .toEqual({ applied: 600, needsScrub: true });
    expect(logger.complaints).toEqual([]);
  },
);

test("a stop does not wait for the late check, and seals the file", PATIENT, async () => {
  const { store, logger, close } = await openStore(SEALING);
  await Promise.all([store.apply({ entries: ENTRIES.slice(400), confState: undefined }), close()]);
  expect(logger.info).not.toHaveBeenCalled();
  expect(logger.complaints).toEqual([]);
  expect(start(path)).toEqual({ applied: 600, needsScrub: true });
});

test.for([
  ["that was sealed in", SEALING],
  ["in a file too large to check first", { verifyBytesMax: 0 }],
] as const)(
  "damage %s stops the store, and the next start repairs it",
  { ...PATIENT, tags: "slow" },
  async ([, limits]) => {
    const running = open(path);
    flip(path);
    running.commitAndSeal();
    running.close();
    const { store, logger, close } = await openStore(limits);
    expect(existsSync(corruptPath(path))).toBe(false);
    await expect.poll(() => logger.complaints.join(), PATIENT).toMatch(/is damaged/);
    await expect(store.read({ kind: "recompute-hash" })).rejects.toMatchObject({ kind: "corrupt" });
    await close();
    await openStore(limits);
    expect(existsSync(corruptPath(path))).toBe(true);
  },
);
