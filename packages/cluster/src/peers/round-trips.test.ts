import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { PeerLiveness } from "./peer-liveness.ts";
import { RoundTrips } from "./round-trips.ts";

/** Voter 2 is connected, and voter 3 has never been. */
function measuring(lookupMs = 0) {
  let nowMs = 0;
  let due: { atMs: number; action: () => void }[] = [];
  let knockMs = 0;
  const clock = {
    monotonicMs: () => nowMs,
    after(delayMs: number, action: () => void) {
      due.push({ atMs: nowMs + delayMs, action });
      return { cancel() {}, close() {} };
    },
  };
  const mesh = {
    peerIds: [2, 3],
    isUp: (raftId: number) => raftId === 2,
    knock: (_: number, onAnswer: () => void, onAttempt?: () => void) => {
      if (lookupMs > 0 && onAttempt) clock.after(lookupMs, onAttempt);
      return clock.after(lookupMs + knockMs, onAnswer);
    },
  };
  const members = { membership: { voters: [1, 2, 3], votersOutgoing: [] }, nodeIdOf: Number };
  const roundTrips = new RoundTrips(fakeNode({ clock, mesh, members }));
  /** Returns the round trip that timers follow then. Each turn of the loop takes `turnMs`. */
  function pass(ms: number, roundTripMs: number, turnMs = 1) {
    knockMs = roundTripMs;
    for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs += turnMs) {
      for (const { atMs, action } of due) if (atMs <= nowMs) action();
      due = due.filter(({ atMs }) => atMs > nowMs);
      roundTrips.measure();
    }
    return roundTrips.farthestMs;
  }
  return { roundTrips, pass, clock };
}

test("a connected peer counts as far until it is measured", () => {
  const { roundTrips, pass } = measuring();
  expect(pass(50, 100)).toBe(300);
  expect(roundTrips.report()).toEqual([]);
  expect(pass(100, 100)).toBe(100);
  expect(roundTrips.report()).toEqual([{ peerId: 2, durationUs: 100_000 }]);
});

test("lost packets change nothing, but a new route shows within seconds", () => {
  const { pass } = measuring();
  pass(2_000, 100);
  expect(pass(7_000, 1_100)).toBe(100);
  expect(pass(7_000, 250)).toBe(250);
  expect(pass(6_000, 2)).toBe(2);
});

test("a busy process does not take its own delay for distance", () => {
  const { pass } = measuring();
  pass(2_000, 1);
  expect(pass(120_000, 1, 80)).toBe(1);
});

test("a longer timeout revives no contact that has expired", () => {
  const { pass, clock } = measuring();
  const liveness = new PeerLiveness(clock, 2_000);
  liveness.heard(2);
  pass(2_000, 1);
  liveness.heard(3);
  liveness.setFreshMs(9_000);
  pass(3_000, 1);
  expect([2, 3].filter((raftId) => liveness.isLive(raftId))).toEqual([3]);
  expect(liveness.hasQuorum()).toBe(false);
});

test("a slow DNS lookup is no distance", () => {
  expect(measuring(80).pass(2_000, 1)).toBe(1);
});

test("a process that is busy from its start assumes no more than it has seen", () => {
  expect(measuring().pass(2_000, 1, 80)).toBe(80);
});
