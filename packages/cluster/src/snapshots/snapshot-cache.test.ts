// Cached snapshots are few, short-lived, fit on the disk, and go only to who can use them (P11).

import { VirtualClock } from "@parley/sim";
import { beforeEach, describe, expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { CLUSTER_TUNING } from "../config.ts";
import type { SnapshotHead } from "../state-machine.ts";
import { SnapshotCache } from "./snapshot-cache.ts";

const BYTES = 1_000_000;
const TUNING = { ...CLUSTER_TUNING, copyIdleMs: 10_000, diskReserveBytes: 5_000_000 };
const MEMBERS = {
  voters: [1, 2, 3],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

let clock: VirtualClock;
let cache: SnapshotCache;
/** What the disk has, by the ids of snapshots. */
let onDisk: Set<string>;
let log: { compactedIndex: number; applied: number; membership: typeof MEMBERS };
let freeBytes: number;
/** What making a snapshot fails with. */
let failure: Error | undefined;
let ready: number;
let said: string[];

beforeEach(() => {
  clock = new VirtualClock();
  onDisk = new Set();
  log = { compactedIndex: 0, applied: 100, membership: MEMBERS };
  freeBytes = 100_000_000;
  failure = undefined;
  ready = 0;
  said = [];
  let ids = 0;
  const snapshots = {
    make: async (snapshotId: string): Promise<SnapshotHead> => {
      if (failure !== undefined) throw failure;
      onDisk.add(snapshotId);
      return {
        snapshotId,
        index: log.applied,
        term: 1,
        confState: log.membership,
        bytes: BYTES,
        sha256: new Uint8Array(32),
        stateHash: "hash",
      };
    },
    remove: async (snapshotId: string) => {
      onDisk.delete(snapshotId);
    },
  };
  const bytes = (length: number) => {
    ids += 1;
    return new Uint8Array(length).fill(ids);
  };
  const ports = {
    clock,
    random: { int: () => 0, bytes },
    logStore: { freeBytes: async () => freeBytes },
    store: { snapshots, sizeBytes: async () => BYTES },
    logger: {
      debug() {},
      info() {},
      warn() {},
      error: (fields: object, message: string) => said.push(`${message} ${JSON.stringify(fields)}`),
    },
  };
  const driver = { retryAppends: () => ready++ };
  const node = fakeNode({ ports, tuning: TUNING, cache: log, raft: log, members: log, driver });
  cache = new SnapshotCache(node, () => {});
});

/** A snapshot as of a later index than all before it. */
async function takeNew(): Promise<SnapshotHead> {
  log.applied += 10;
  return await cache.take(log.applied);
}

describe("how many there are", () => {
  test("one is shared by all for whom it is new enough", async () => {
    const [one, other] = await Promise.all([cache.take(50), cache.take(100)]);
    expect(other).toBe(one);
    expect(cache.usage).toMatchObject({ count: 1, bytes: BYTES });
    expect(cache.made).toBe(1);
  });

  test("three at the most: those that nobody reads make room for a fourth", async () => {
    const read = await takeNew();
    cache.hold(read);
    await takeNew();
    await takeNew();
    expect(onDisk.size).toBe(3);
    await takeNew();
    expect(onDisk.size).toBe(2);
    expect(onDisk.has(read.snapshotId)).toBe(true);
    expect(cache.usage).toMatchObject({ count: 2, bytes: 2 * BYTES });
  });

  test("while three are read there is no fourth, which is said, and none is tried for a while", async () => {
    const heads = [await takeNew(), await takeNew(), await takeNew()];
    for (const head of heads) cache.hold(head);
    await expect(takeNew()).rejects.toThrow("too many snapshots are in use");
    expect(said.join()).toContain("too many snapshots are in use");
    expect(onDisk.size).toBe(3);
    // The core asks at every heartbeat.
    log.compactedIndex = log.applied;
    expect(cache.snapshot()).toBe("unavailable");
    await clock.advance(4_000);
    expect(said).toHaveLength(1);
    for (const head of heads) cache.release(head);
    await clock.advance(1_000);
    expect(cache.snapshot()).toBe("unavailable");
    await clock.advance(1);
    expect(ready).toBe(1);
    expect(cache.snapshot()).toMatchObject({ index: log.applied });
  });

  test("what nobody has used for a while goes, what is read stays however long that takes", async () => {
    const read = await takeNew();
    cache.hold(read);
    await takeNew();
    await clock.advance(TUNING.copyIdleMs);
    cache.tidy();
    expect([...onDisk]).toEqual([read.snapshotId]);
    await clock.advance(100 * TUNING.copyIdleMs);
    cache.tidy();
    expect(onDisk.size).toBe(1);
    cache.release(read);
    await clock.advance(TUNING.copyIdleMs - 1);
    cache.tidy();
    expect(onDisk.size).toBe(1);
    await clock.advance(1);
    cache.tidy();
    expect(onDisk.size).toBe(0);
    expect(cache.usage).toEqual({ count: 0, bytes: 0, ageMs: 0 });
  });
});

describe("a disk without room", () => {
  test("the reserve for the log is left alone: no snapshot is made, which is said", async () => {
    freeBytes = TUNING.diskReserveBytes + BYTES - 1;
    await expect(cache.take(1)).rejects.toMatchObject({
      reason: "DISK_FULL",
      message: expect.stringMatching(
        /needs up to 1000000 bytes, but the disk has only .*free up space/,
      ),
    });
    expect(onDisk.size).toBe(0);
    expect(said.join()).toContain("will retry");
    freeBytes += 1;
    expect((await cache.take(1)).index).toBe(log.applied);
  });

  test("a disk that fills up meanwhile leaves none, and the log is not kept for it", async () => {
    failure = new Error("database or disk is full");
    await expect(cache.take(1)).rejects.toThrow("full");
    expect(cache.usage.count).toBe(0);
    expect(cache.neededFrom).toBe(Number.POSITIVE_INFINITY);
  });
});

describe("which one is given out", () => {
  test("none that the log does not continue, none without a member, none that is old", async () => {
    const first = await takeNew();
    expect(cache.snapshot()).toMatchObject({ index: first.index });
    log.compactedIndex = first.index + 1;
    expect(cache.snapshot()).toBe("unavailable");
    log.compactedIndex = 0;
    log.membership = { ...MEMBERS, voters: [1, 2, 3, 4] };
    expect((await cache.take(first.index)).snapshotId).not.toBe(first.snapshotId);
    await clock.advance(10 * 60_000 + 1);
    log.applied += 10;
    expect((await cache.take(first.index)).index).toBe(log.applied);
  });

  test("the log is kept for whoever reads one, or has just got it, and for the one that is being made", async () => {
    const head = await takeNew();
    expect(cache.neededFrom).toBe(head.index + 1);
    await clock.advance(TUNING.copyIdleMs);
    expect(cache.neededFrom).toBe(Number.POSITIVE_INFINITY);
    cache.hold(head);
    expect(cache.neededFrom).toBe(head.index + 1);
    cache.drop(head);
    expect(cache.neededFrom).toBe(Number.POSITIVE_INFINITY);
    const making = takeNew();
    expect(cache.neededFrom).toBe(log.applied + 1);
    await making;
  });
});
