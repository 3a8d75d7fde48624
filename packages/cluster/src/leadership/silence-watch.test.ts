import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { PeerLiveness } from "../peers/peer-liveness.ts";
import { SilenceWatch } from "./silence-watch.ts";

const SELF = 1;
const LOOK_MS = 50;

/** Node 1 of three, which is led by `lead`; all but the silent ones are heard of all the time. */
function watched(lead: number, electionMs = 1_000, roundTripMs = 0) {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs, after: () => ({ cancel() {} }) };
  const liveness = new PeerLiveness(clock, 2 * electionMs);
  const config = { voters: [1, 2, 3], votersOutgoing: [] as number[] };
  const raft = { id: SELF, lead, status: () => ({ config }) };
  const answering = new Set([2, 3]);
  const silent = new Set<number>();
  const answers = new Map<number, (() => void)[]>();
  const mesh = {
    knock: (raftId: number, onAnswer: () => void) => {
      const atMs = nowMs + roundTripMs;
      if (answering.has(raftId)) answers.set(atMs, [...(answers.get(atMs) ?? []), onAnswer]);
      return { close: () => {} };
    },
  };
  const goneMs: number[] = [];
  const tuning = { tickMs: LOOK_MS, heartbeatTicks: 1, electionTicks: electionMs / LOOK_MS };
  const roundTrips = { toPeerMs: () => roundTripMs };
  const campaigns = { cutOff: () => goneMs.push(nowMs) };
  const watch = new SilenceWatch(
    fakeNode({ raft, liveness, mesh, tuning, roundTrips, campaigns, isLeader: lead === SELF }),
  );
  return {
    answering,
    silent,
    goneMs,
    pass(ms: number) {
      for (const untilMs = nowMs + ms; nowMs < untilMs; ) {
        nowMs += LOOK_MS;
        for (const peer of [2, 3]) if (!silent.has(peer)) liveness.heard(peer);
        if (lead === SELF)
          liveness.leading(SELF, { ...config, learners: [], learnersNext: [], autoLeave: false });
        else if (!silent.has(lead)) liveness.heardLeader();
        watch.look();
        for (const answer of answers.get(nowMs) ?? []) answer();
      }
    },
    /** The process was stopped for so long. */
    stall(ms: number) {
      nowMs += ms;
      watch.look();
    },
  };
}

test("P7: a leader whose machine is off is found out within half a second, a busy one never", () => {
  const { answering, silent, goneMs, pass } = watched(2);
  pass(1_000);
  silent.add(2);
  pass(10_000);
  expect(goneMs).toEqual([]);
  answering.delete(2);
  pass(500);
  expect(goneMs.length).toBeGreaterThan(0);
});

test("P7: a leader that nobody answers finds it out, unless a majority is left or only busy", () => {
  const { answering, silent, goneMs, pass } = watched(SELF);
  silent.add(2);
  answering.delete(2);
  pass(5_000);
  silent.add(3);
  pass(5_000);
  expect(goneMs).toEqual([]);
  answering.delete(3);
  pass(500);
  expect(goneMs.length).toBeGreaterThan(0);
});

test("a distant leader's answer gets time to arrive, even if the first knocks are lost", () => {
  const { answering, silent, goneMs, pass } = watched(2, 1_000, 250);
  pass(LOOK_MS);
  silent.add(2);
  answering.delete(2);
  pass(300);
  answering.add(2);
  pass(10_000);
  expect(goneMs).toEqual([]);
  answering.delete(2);
  pass(1_200);
  expect(goneMs.length).toBeGreaterThan(0);
});

test("a process that was stopped itself listens before it calls anybody gone", () => {
  const { answering, goneMs, pass, stall } = watched(2);
  answering.clear();
  for (let times = 0; times < 20; times += 1) {
    stall(5_000);
    pass(LOOK_MS);
  }
  expect(goneMs).toEqual([]);
});

test("on a slow network, where the election timeout is long, an answer may take longer", () => {
  const { answering, silent, goneMs, pass } = watched(2, 4_000);
  pass(LOOK_MS);
  answering.delete(2);
  silent.add(2);
  pass(950);
  expect(goneMs).toEqual([]);
  pass(200);
  expect(goneMs.length).toBeGreaterThan(0);
});
