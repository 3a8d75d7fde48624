import { VirtualClock } from "@parley/sim";
import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import type { Random } from "../ports.ts";
import { Reads } from "./reads.ts";

function rounds(clock: VirtualClock, run: number) {
  const asked: Uint8Array[] = [];
  const random: Random = { int: () => 0, bytes: (length) => new Uint8Array(length).fill(run) };
  const raft = { readIndex: (context: Uint8Array) => ({ ok: asked.push(context) > 0 }) };
  const driver = { run: (action: () => unknown) => action() };
  // Rounds overlap at any distance.
  const roundTrips = { farthestMs: 250 };
  const reads = new Reads(fakeNode({ raft, driver, roundTrips, ports: { clock, random } }));
  return { asked, reads };
}

test("P4: a reader never joins a round that began before it asked", async () => {
  const clock = new VirtualClock();
  const { asked, reads } = rounds(clock, 1);
  const deadlineMs = clock.monotonicMs() + 5_000;
  const first = reads.readIndex(deadlineMs);
  const second = reads.readIndex(deadlineMs);
  reads.confirmed(asked[0] ?? new Uint8Array(), 10);
  reads.confirmed(asked[1] ?? new Uint8Array(), 20);
  expect([await first, await second]).toEqual([10, 20]);
});

test("a round that was asked for again is still answered by the first answer", async () => {
  const clock = new VirtualClock();
  const { asked, reads } = rounds(clock, 1);
  const read = reads.readIndex(clock.monotonicMs() + 5_000);
  await clock.advance(200);
  reads.poke(false);
  expect(asked.length).toBe(2);
  reads.confirmed(asked[0] ?? new Uint8Array(), 7);
  expect(await read).toBe(7);
});

test("P4: an answer to an earlier run of the process confirms nothing", async () => {
  const clock = new VirtualClock();
  const before = rounds(clock, 1);
  void before.reads.readIndex(clock.monotonicMs() + 5_000);
  const { asked, reads } = rounds(clock, 2);
  const read = reads.readIndex(clock.monotonicMs() + 5_000);
  reads.confirmed(before.asked[0] ?? new Uint8Array(), 1);
  reads.confirmed(asked[0] ?? new Uint8Array(), 9);
  expect(await read).toBe(9);
});

test("P11: reads of a revision far ahead can't keep out one of the next", async () => {
  const ports = { clock: new VirtualClock(), random: { bytes: () => new Uint8Array(8) } };
  const [driver, tuning] = [{ schedulePump() {} }, { pendingReadsMax: 2 }];
  const node = fakeNode({ applied: 1, driver, tuning, ports });
  const reads = new Reads(node);
  const waits = [900, 800, 2, 999].map((index) => reads.waitApplied(index, 1e12));
  const outcomes = Promise.all(waits.map((one) => one.catch(({ reason }) => reason)));
  node.applied = 999;
  reads.onApplied();
  expect(await outcomes).toEqual(["OVERLOADED", undefined, undefined, "OVERLOADED"]);
});
