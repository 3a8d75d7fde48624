// A full disk: a clear error, a store that stays broken, no acknowledged loss, and a start that
// works once there is room.
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, statfsSync } from "node:fs";
import { join } from "node:path";
import type { ChatStore } from "@parley/chat/service";
import type { LogStore } from "@parley/cluster/ports";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { logStoreAt, SqliteChatStore, type StorageError } from "../../src/index.ts";
import { DiskLogStore } from "../../src/log/store.ts";
import { surveyDisk } from "../../src/offline/recover.ts";
import { systemLoop } from "../../src/system/log-store.ts";
import { chatEntries } from "../contract/chat-script.ts";
import { THREE_VOTERS } from "../contract/chat-store-contract.ts";
import { readWhole } from "../contract/log-store-contract.ts";
import { fakeChat } from "../fake-chat-store.ts";
import { type ScratchDirectory, scratchDirectory } from "../scratch-directory.ts";
import { modelEntry } from "./log-model.ts";

/** More writes than any of these disks holds. */
const WRITES_MAX = 20_000;

let directory: ScratchDirectory;
let open: (LogStore | ChatStore)[] = [];
beforeEach(() => {
  directory = scratchDirectory();
});
afterEach(async () => {
  for (const store of open.reverse()) await store.close().catch(() => {});
  open = [];
  directory.remove();
});

/** Appends until the disk is full; returns the last acknowledged index and the error. */
async function fill(store: LogStore): Promise<{ acknowledged: number; error: StorageError }> {
  let { lastIndex: acknowledged } = await store.open();
  for (let left = WRITES_MAX; left > 0; left--) {
    const entry = modelEntry(acknowledged + 1, 1);
    try {
      await store.append({ hardState: undefined, entries: [entry] });
    } catch (cause) {
      return { acknowledged, error: cause as StorageError };
    }
    acknowledged += 1;
  }
  throw new Error("the disk never got full");
}

async function expectBroken(store: LogStore, acknowledged: number): Promise<void> {
  const again = { hardState: undefined, entries: [modelEntry(acknowledged + 1, 1)] };
  await expect(store.append(again)).rejects.toMatchObject({ kind: "disk-full" });
  await expect(store.read(1, 2, 0)).rejects.toMatchObject({ kind: "disk-full" });
}

async function expectAll(store: LogStore, acknowledged: number): Promise<void> {
  const { lastIndex } = await store.open();
  expect(lastIndex).toBeGreaterThanOrEqual(acknowledged);
  for (let next = 1; next <= lastIndex; ) {
    for (const entry of await readWhole(store, next, lastIndex + 1, 1 << 20)) {
      expect(entry).toEqual(modelEntry(next, 1));
      next += 1;
    }
  }
  const more = { hardState: undefined, entries: [modelEntry(lastIndex + 1, 1)] };
  await store.append(more);
}

function opened<Store extends LogStore | ChatStore>(store: Store): Store {
  open.push(store);
  return store;
}

/** A log whose segments take so many writes. The next one is cut short, as on a full disk. */
function logWithRoomFor(writes: number): LogStore {
  const host = systemLoop(directory.dbPath);
  let left = writes;
  return new DiskLogStore(directory.dbPath, {
    ...host,
    async openSegment(path) {
      const segment = await host.openSegment(path);
      const write = async (position: number, bytes: Uint8Array) => {
        if (left-- > 0) return await segment.write(position, bytes);
        await segment.write(position, bytes.subarray(0, 20));
        throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
      };
      return { ...segment, write };
    },
  });
}

test("P1: a write without room stops the log, which says why and loses nothing", async () => {
  const store = opened(logWithRoomFor(50));
  const { acknowledged, error } = await fill(store);
  expect(error).toMatchObject({ name: "StorageError", kind: "disk-full" });
  expect(error.message).toMatch(/n1\.db.*full.*Free up space/);
  expect(acknowledged).toBeGreaterThan(0);
  await expectBroken(store, acknowledged);
  await store.close();
  await expectAll(opened(logStoreAt(directory.dbPath)), acknowledged);
});

/** A real file system of that size, where this process may mount one. */
function mountSmallDisk(path: string, size: string): boolean {
  mkdirSync(path);
  return spawnSync("mount", ["-t", "tmpfs", "-o", `size=${size}`, "tmpfs", path]).status === 0;
}

function run(command: string, ...args: string[]): void {
  const { status, stderr } = spawnSync(command, args, { encoding: "utf8" });
  if (status !== 0) throw new Error(`${command} ${args.join(" ")}: ${stderr}`);
}

describe("a disk that is really full", () => {
  let disk: string;
  let isMounted = false;
  beforeEach(() => {
    disk = join(directory.path, "disk");
    isMounted = mountSmallDisk(disk, "3m");
  });
  afterEach(async () => {
    for (const store of open.reverse()) await store.close().catch(() => {});
    open = [];
    if (isMounted) run("umount", disk);
  });

  test("P1: the log stops, loses nothing acknowledged, and goes on when there is room", async ({
    skip,
  }) => {
    skip(!isMounted, "mounting a tmpfs needs root");
    const dbPath = join(disk, "n1.db");
    const store = opened(logStoreAt(dbPath));
    const { acknowledged, error } = await fill(store);
    expect(error).toMatchObject({ kind: "disk-full" });
    expect(acknowledged).toBeGreaterThan(100);
    await expectBroken(store, acknowledged);
    await store.close().catch(() => {});

    // While the disk is full a start either works or says why it does not; it never takes the
    // node for wiped.
    const early = opened(logStoreAt(dbPath));
    const state = await early.open().catch((cause: StorageError) => cause.kind);
    if (typeof state === "string") expect(state).toBe("disk-full");
    else expect(state.lastIndex).toBeGreaterThanOrEqual(acknowledged);
    await early.close().catch(() => {});

    run("mount", "-o", "remount,size=64m", disk);
    const later = opened(logStoreAt(dbPath));
    await expectAll(later, acknowledged);
    expect(await later.freeBytes()).toBeGreaterThan(32 * 1024 * 1024);
  });

  test("a disk that can only be read can be looked at, to recover from it", async ({ skip }) => {
    skip(!isMounted, "mounting a tmpfs needs root");
    const dbPath = join(disk, "n1.db");
    const log = opened(logStoreAt(dbPath));
    await log.open();
    const chat = new SqliteChatStore({ dbPath, owner: log });
    await chat.open(THREE_VOTERS);
    await chat.close();
    await log.close();
    run("mount", "-o", "remount,ro", disk);
    expect(surveyDisk(dbPath)).toMatchObject({ lastIndex: 0, loss: undefined });
  });

  test("applying stops, and goes on from what was applied when there is room", async ({ skip }) => {
    skip(!isMounted, "mounting a tmpfs needs root");
    const dbPath = join(directory.path, "n1.db");
    const log = opened(logStoreAt(dbPath));
    await log.open();
    const options = { owner: log, module: fakeChat };
    const small = { ...options, dbPath: join(disk, "n1.db") };
    const chat = opened(new SqliteChatStore(small));
    await chat.open(undefined);
    const command = new Uint8Array(1_000).fill(65);
    let applied = 0;
    let failure: unknown;
    while (failure === undefined && applied < WRITES_MAX) {
      const entries = [{ index: applied + 1, term: 1, command }];
      await chat.apply({ entries, confState: undefined }).then(
        () => {
          applied += 1;
        },
        (cause: unknown) => {
          failure = cause;
        },
      );
    }
    expect(failure).toMatchObject({ name: "StorageError", kind: "disk-full" });
    await expect(chat.apply({ entries: [], confState: undefined })).rejects.toMatchObject({
      kind: "disk-full",
    });
    await chat.close().catch(() => {});

    run("mount", "-o", "remount,size=64m", disk);
    const again = opened(new SqliteChatStore(small));
    const { accessCache } = await again.open(undefined);
    expect(accessCache.appliedIndex).toBeLessThanOrEqual(applied + 1);
    const entries = [{ index: accessCache.appliedIndex + 1, term: 1, command }];
    const { appliedIndex } = await again.apply({ entries, confState: undefined });
    expect(appliedIndex).toBe(accessCache.appliedIndex + 1);
  });

  test("a snapshot that is being received does not fit: it says so, leaves nothing, and the node goes on as it was", {
    timeout: 60_000,
  }, async ({ skip }) => {
    skip(!isMounted, "mounting a tmpfs needs root");
    const entries = chatEntries(800);
    const openAt = async (dbPath: string) => {
      const log = opened(logStoreAt(dbPath));
      await log.open();
      const chat = opened(new SqliteChatStore({ dbPath, owner: log }));
      await chat.open(THREE_VOTERS);
      return chat;
    };
    const from = await openAt(directory.dbPath);
    await from.apply({ entries, confState: undefined });
    const head = await from.snapshots.make("one");
    const to = await openAt(join(disk, "n1.db"));
    await to.apply({ entries: entries.slice(0, 10), confState: undefined });
    const before = await to.stateHash(0);
    const { blocks, bfree, bsize } = statfsSync(disk);
    const size = (blocks - bfree) * bsize + Math.ceil(head.bytes / 2);
    run("mount", "-o", `remount,size=${size}`, disk);

    const piece = 64 * 1024;
    const receive = async (start: number) => {
      for (let at = start; at < head.bytes; at += piece) {
        await to.snapshots.write(at, await from.snapshots.read(head.snapshotId, at, piece));
      }
      await to.snapshots.finish(head);
    };
    expect(await to.snapshots.receive(head)).toBe(0);
    await expect(receive(0)).rejects.toThrow(/full/);
    expect(readdirSync(disk).filter((name) => name.includes("incoming"))).toEqual([]);
    expect(await to.stateHash(0)).toEqual(before);
    await to.apply({ entries: entries.slice(10, 20), confState: undefined });

    run("mount", "-o", "remount,size=64m", disk);
    expect(await to.snapshots.receive(head)).toBe(0);
    await receive(0);
    const { chat } = await to.install(head, { term: 9, vote: 0, commit: head.index });
    expect(chat.accessCache.appliedIndex).toBe(head.index);
  });
});
