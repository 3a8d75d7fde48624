// Deleted data leaves the disks within a day, however long the log is.
import { NO_LIMIT } from "@parley/raft";
import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { CLUSTER_TUNING } from "../config.ts";
import type { LogAge, Logger } from "../ports.ts";
import { LogCompaction } from "./log-compaction.ts";

const HOUR_MS = 60 * 60 * 1000;
const SILENT: Logger = { debug() {}, info() {}, warn() {}, error() {} };

/** A node with a short log, all of it applied, and its disk, which outlives its processes. */
class AgingNode {
  lastIndex = 0;
  compactedIndex = 0;
  /** What had been deleted by then has left the disk. */
  erasedAtMs = Number.NEGATIVE_INFINITY;
  dataFloor = Number.POSITIVE_INFINITY;
  neededFrom = Number.POSITIVE_INFINITY;
  isRead = false;
  notes = 0;
  #nowMs = 0;
  #age: LogAge = { index: 0, ageMs: 0 };
  #compaction = this.#start();

  /** A new process, whose clock begins anew. */
  restart(): void {
    this.#nowMs = 0;
    this.#compaction = this.#start();
  }

  async pass(hours: number): Promise<void> {
    for (const untilMs = this.#nowMs + hours * HOUR_MS; this.#nowMs < untilMs; ) {
      this.#nowMs += HOUR_MS / 60;
      this.#compaction.check(this.lastIndex);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #start(): LogCompaction {
    const node = this;
    const cache = {
      damagedIndex: 0,
      opened: { age: this.#age },
      get compactedIndex() {
        return node.compactedIndex;
      },
      lastIndex: () => node.lastIndex,
      async compact(index: number) {
        node.compactedIndex = index;
        return true;
      },
    };
    const ports = {
      clock: { monotonicMs: () => this.#nowMs },
      logger: SILENT,
      logStore: {
        sizeBytes: async () => 100 * (this.lastIndex - this.compactedIndex),
        noteAge: async (age: LogAge) => {
          this.#age = age;
          this.notes += 1;
        },
      },
      store: {
        get durableApplied() {
          return node.lastIndex;
        },
        eraseDeleted: async () => {
          if (!this.isRead) this.erasedAtMs = this.#nowMs;
          return this.isRead ? "busy" : "done";
        },
      },
    };
    const raft = {
      get dataFloor() {
        return Math.min(node.dataFloor, NO_LIMIT);
      },
      status: () => ({ progress: new Map([[2, { match: this.neededFrom - 1 }]]) }),
    };
    const liveness = { isLive: () => true };
    const snapshotCache = { neededFrom: Number.POSITIVE_INFINITY, largestBytes: 0 };
    return new LogCompaction(
      fakeNode({ cache, tuning: CLUSTER_TUNING, ports, raft, liveness, snapshotCache }),
    );
  }
}

test("entries stay for hours and go within a day, though nothing is written any more", async () => {
  const node = new AgingNode();
  await node.pass(5);
  node.lastIndex = 100;
  await node.pass(7);
  expect(node.compactedIndex).toBe(0);
  await node.pass(16);
  expect([node.compactedIndex, node.erasedAtMs > 12 * HOUR_MS]).toEqual([100, true]);
  // An idle node writes twenty or thirty times a day because of it.
  expect(node.notes).toBeLessThan(50);
});

test("a node that is restarted every few hours, or minutes, forgets in time, too", async () => {
  for (const hours of [3, 0.1]) {
    const node = new AgingNode();
    node.lastIndex = 100;
    for (let passed = 0; passed < 23; passed += hours) {
      await node.pass(hours);
      node.restart();
    }
    expect(node.compactedIndex).toBe(100);
  }
});

test("with witnesses they wait for the data node that is away, and go within a day of its return", async () => {
  const node = new AgingNode();
  node.lastIndex = 100;
  node.dataFloor = 40;
  await node.pass(72);
  expect(node.compactedIndex).toBe(40);
  node.lastIndex = 200;
  node.dataFloor = 200;
  await node.pass(23);
  expect(node.compactedIndex).toBe(200);
});

test("who is being caught up is waited for, and a read that keeps the chat file from it", async () => {
  const node = new AgingNode();
  node.lastIndex = 100;
  node.neededFrom = 31;
  await node.pass(16);
  expect(node.compactedIndex).toBe(30);
  node.isRead = true;
  await node.pass(2);
  expect([node.compactedIndex, node.erasedAtMs]).toEqual([100, 7.5 * HOUR_MS]);
  node.isRead = false;
  await node.pass(0.1);
  expect(node.erasedAtMs).toBeGreaterThan(18 * HOUR_MS);
});

test("somebody is always being caught up: every entry goes within a day all the same", async () => {
  const node = new AgingNode();
  node.neededFrom = 1;
  node.lastIndex = 50;
  // The log's end is noted at 7.5 hours, and these come a moment later.
  await node.pass(7.6);
  node.lastIndex = 100;
  await node.pass(23);
  expect(node.compactedIndex).toBe(100);
});
