import { NO_LIMIT } from "@parley/raft";
import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { CLUSTER_TUNING } from "../config.ts";
import type { Logger } from "../ports.ts";
import { LogCompaction } from "./log-compaction.ts";

const SILENT: Logger = { debug() {}, info() {}, warn() {}, error() {} };
const LAST = 1_000;

interface Needs {
  /** An entry of the log that can't be read; 0 = none. */
  readonly damagedIndex?: number;
  readonly neededFrom?: number;
  readonly dataFloor?: number;
  readonly durableApplied?: number;
  readonly logBytesMax?: number;
}

/** Where a log of so many entries begins after some looks at it, all of them applied. */
async function compactedTo(logEntriesMax: number, needs: Needs): Promise<number> {
  const { damagedIndex = 0, neededFrom = Number.POSITIVE_INFINITY } = needs;
  const { dataFloor = NO_LIMIT, durableApplied = LAST, logBytesMax = 1e9 } = needs;
  let compactedIndex = 0;
  const cache = {
    damagedIndex,
    opened: { age: { index: 0, ageMs: 0 } },
    get compactedIndex() {
      return compactedIndex;
    },
    lastIndex: () => LAST,
    async compact(index: number) {
      compactedIndex = index;
      return true;
    },
  };
  const ports = {
    clock: { monotonicMs: () => 0 },
    logger: SILENT,
    logStore: { sizeBytes: async () => 100 * (LAST - compactedIndex), noteAge: async () => {} },
    store: { durableApplied, checkpoint: async () => durableApplied },
  };
  const tuning = { ...CLUSTER_TUNING, logEntriesMax, logBytesMax, logTailEntries: 100 };
  const raft = { dataFloor, status: () => ({ progress: new Map() }) };
  const snapshotCache = { neededFrom, largestBytes: 0 };
  const compaction = new LogCompaction(fakeNode({ cache, tuning, ports, raft, snapshotCache }));
  for (let look = 0; look < 4; look += 1) {
    compaction.check(LAST);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return compactedIndex;
}

test("a long log goes up to its tail, but not past what a follower needs, the data floor, or what is durable", async () => {
  expect(await compactedTo(10_000, {})).toBe(0);
  expect(await compactedTo(500, {})).toBe(900);
  expect(await compactedTo(500, { neededFrom: 300 })).toBe(299);
  expect(await compactedTo(500, { dataFloor: 200 })).toBe(200);
  expect(await compactedTo(500, { durableApplied: 150 })).toBe(150);
});

test("a large log keeps its tail too", async () => {
  expect(await compactedTo(10_000, { logBytesMax: 80_000 })).toBe(900);
});

test("a damaged entry goes with all before it, whoever needs them, and nothing after it", async () => {
  expect(await compactedTo(10_000, { damagedIndex: 400 })).toBe(400);
  expect(await compactedTo(500, { damagedIndex: 400, neededFrom: 300 })).toBe(400);
  // Who needs what is below it needs it as well: the data floor keeps what is of use to somebody.
  expect(await compactedTo(500, { damagedIndex: 400, dataFloor: 200 })).toBe(400);
  expect(await compactedTo(500, { damagedIndex: 400, dataFloor: 600 })).toBe(600);
  expect(await compactedTo(10_000, { damagedIndex: 400, durableApplied: 150 })).toBe(150);
});
