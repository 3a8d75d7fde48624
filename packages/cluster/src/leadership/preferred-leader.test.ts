import { messageOf, NodeReport, RolloutReport } from "@parley/protocol";
import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { PeerLiveness } from "../peers/peer-liveness.ts";
import { PreferredLeader } from "./preferred-leader.ts";

const SELF = 1;
const PREFERRED = 2;
const THIRD = 3;
const TICK_MS = 50;

/** A leader whose log the preferred server has, and hears of it all the time. */
function leader(roundTripMs = 0, entriesPerMs = 0, lag = 0) {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs, after: () => ({ cancel() {} }) };
  const liveness = new PeerLiveness(clock, 1_000);
  const hears = (...heardRaftIds: number[]) =>
    liveness.report(messageOf(NodeReport, { raftId: PREFERRED, priority: 10, heardRaftIds }));
  hears(SELF, PREFERRED, THIRD);
  const raft = {
    id: SELF,
    term: 1,
    hasCommittedInTerm: true,
    status: () => {
      const commit = 9_000 + entriesPerMs * nowMs;
      const lastIndex = commit + entriesPerMs * roundTripMs;
      return { commit, lastIndex, progress: new Map([[PREFERRED, { match: commit - lag }]]) };
    },
  };
  const membership = { voters: [SELF, PREFERRED, THIRD], votersOutgoing: [] };
  const servers = () => membership.voters.map((id) => ({ nodeId: id, raftId: id }));
  const members = { raftId: SELF, membership, servers, nodeIdOf: Number, isWitness: () => false };
  const roundTrips = {
    farthestMs: roundTripMs,
    report: () => [PREFERRED, THIRD].map((peerId) => ({ peerId, durationUs: roundTripMs * 1_000 })),
  };
  const handedOver: number[] = [];
  const leadership = {
    handOver: () => handedOver.push(nowMs) > 0,
  };
  const clocksOff = new Set<number>();
  const clocks = { ...clock, differs: (raftId: number) => clocksOff.has(raftId) };
  const behind = new Set<number>();
  const replicationLag = {
    isBehind: (raftId: number) => behind.has(raftId),
    allowsTransfer: (raftId: number) => !behind.has(raftId),
  };
  const preferred = new PreferredLeader(
    fakeNode({ members, raft, liveness, leadership, roundTrips, replicationLag, time: clocks }),
  );
  return {
    handedOver,
    clocksOff,
    behind,
    /** What the preferred server says of whom it hears. */
    hears,
    /** The preferred server has no priority, but stands beside the third. */
    isNear(fields: Partial<NodeReport> = {}) {
      const near = [{ peerId: THIRD, durationUs: 1_000 }];
      const report = { raftId: PREFERRED, ready: true, fitToLead: true, roundTrips: near };
      liveness.report(messageOf(NodeReport, { ...report, ...fields }));
    },
    /** It leads for so long in this term. */
    lead(term: number, ms: number, priority = 0) {
      raft.term = term;
      for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs += TICK_MS) {
        for (const raftId of [PREFERRED, THIRD]) liveness.heard(raftId);
        preferred.tick(priority);
      }
    },
    follow(ms: number) {
      nowMs += ms;
    },
  };
}

test("P7: a preferred server that hands leadership over, because it stops, does not get it back at once", () => {
  const { handedOver, lead, follow } = leader();
  lead(1, 3_100);
  expect(handedOver).toEqual([3_000]);
  // It leads for an hour, and is restarted then.
  follow(3_600_000);
  lead(3, 2_900);
  expect(handedOver).toHaveLength(1);
  lead(3, 200);
  expect(handedOver).toHaveLength(2);
});

test("P7: a preferred server that does not hear all whom the leader hears stays a follower until it does", () => {
  const { handedOver, lead, hears } = leader();
  hears(SELF, PREFERRED);
  lead(1, 60_000);
  expect(handedOver).toEqual([]);
  hears(SELF, PREFERRED, THIRD);
  lead(1, 3_100);
  expect(handedOver).toEqual([63_000]);
  // One that says nothing of it runs an older program.
  hears();
  lead(2, 20_000);
  expect(handedOver).toHaveLength(2);
});

test("a preferred server that lacks a few large entries leads only once it has them", () => {
  const { handedOver, behind, lead } = leader(0, 0, 20);
  behind.add(PREFERRED);
  lead(1, 10_000);
  behind.clear();
  lead(1, 3_100);
  expect(handedOver).toEqual([13_000]);
});

test("a leader whose clock is off hands over to whoever has a right one, preferred or not, and leads on where nobody has", () => {
  const { handedOver, clocksOff, lead } = leader();
  lead(1, 5_000, 20);
  expect(handedOver).toEqual([]);
  clocksOff.add(SELF).add(PREFERRED);
  lead(1, 5_000, 20);
  expect(handedOver).toEqual([]);
  clocksOff.delete(PREFERRED);
  lead(1, 3_100, 20);
  expect(handedOver).toEqual([13_000]);
});

test("a distant leader hands over after 45 s, and at most once in ten minutes", () => {
  const { handedOver, lead, isNear } = leader(200);
  isNear();
  lead(1, 50_000);
  lead(3, 600_000);
  expect(handedOver).toEqual([45_000, 645_000]);
});

test.for([
  ["it has the higher priority", {}, 1],
  ["the nearer server is unfit, or of an earlier release", { fitToLead: false }, 0],
  ["the nearer server is not ready", { ready: false }, 0],
  ["a rollout is under way", { rollout: messageOf(RolloutReport, { request: 7 }) }, 0],
] as const)("a distant leader stays if %s", ([, report, priority]) => {
  const { handedOver, lead, isNear } = leader(200);
  isNear(report);
  lead(1, 60_000, priority);
  expect(handedOver).toEqual([]);
});

test.for([
  [0, 0],
  [20, 1],
] as const)(
  "at 100 ms and %i entries per ms, a lag of 2,000 allows %i transfers",
  ([rate, transfers]) => {
    const { handedOver, lead } = leader(100, rate, 2_000);
    lead(1, 5_000);
    expect(handedOver).toHaveLength(transfers);
  },
);
