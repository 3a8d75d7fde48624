import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { PeerLiveness } from "../peers/peer-liveness.ts";
import { SilenceWatch } from "./silence-watch.ts";

const SELF = 1;
const LOOK_MS = 50;

/** Node 1 of three, which is led by `lead`; all but the silent ones are heard of all the time. */
function watched(lead: number, electionMs = 1_000) {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs, after: () => ({ cancel() {} }) };
  const liveness = new PeerLiveness(clock, 2 * electionMs);
  const config = { voters: [1, 2, 3], votersOutgoing: [] as number[] };
  const raft = { id: SELF, lead, status: () => ({ config }) };
  const answering = new Set([2, 3]);
  const silent = new Set<number>();
  const mesh = {
    knock: (raftId: number, onAnswer: () => void) => {
      if (answering.has(raftId)) queueMicrotask(onAnswer);
      return { close: () => {} };
    },
  };
  const goneMs: number[] = [];
  const tuning = { tickMs: LOOK_MS, heartbeatTicks: 1, electionTicks: electionMs / LOOK_MS };
  const leadership = { cutOff: () => goneMs.push(nowMs) };
  const watch = new SilenceWatch(
    fakeNode({ raft, liveness, mesh, tuning, leadership, isLeader: lead === SELF }),
  );
  return {
    answering,
    silent,
    goneMs,
    async pass(ms: number) {
      for (const untilMs = nowMs + ms; nowMs < untilMs; ) {
        nowMs += LOOK_MS;
        for (const peer of [2, 3]) if (!silent.has(peer)) liveness.heard(peer);
        if (lead === SELF)
          liveness.leading(SELF, { ...config, learners: [], learnersNext: [], autoLeave: false });
        else if (!silent.has(lead)) liveness.heardLeader();
        watch.look();
        await Promise.resolve();
      }
    },
    /** The process was stopped for so long. */
    stall(ms: number) {
      nowMs += ms;
      watch.look();
    },
  };
}

test("P7: a leader whose machine is off is found out within half a second, a busy one never", async () => {
  const { answering, silent, goneMs, pass } = watched(2);
  await pass(1_000);
  silent.add(2);
  await pass(10_000);
  expect(goneMs).toEqual([]);
  answering.delete(2);
  await pass(500);
  expect(goneMs.length).toBeGreaterThan(0);
});

test("P7: a leader that nobody answers finds it out, unless a majority is left or only busy", async () => {
  const { answering, silent, goneMs, pass } = watched(SELF);
  silent.add(2);
  answering.delete(2);
  await pass(5_000);
  silent.add(3);
  await pass(5_000);
  expect(goneMs).toEqual([]);
  answering.delete(3);
  await pass(500);
  expect(goneMs.length).toBeGreaterThan(0);
});

test("a process that was stopped itself listens before it calls anybody gone", async () => {
  const { answering, goneMs, pass, stall } = watched(2);
  answering.clear();
  for (let times = 0; times < 20; times += 1) {
    stall(5_000);
    await pass(LOOK_MS);
  }
  expect(goneMs).toEqual([]);
});

test("on a slow network, where the election timeout is long, an answer may take longer", async () => {
  const { answering, silent, goneMs, pass } = watched(2, 4_000);
  await pass(LOOK_MS);
  answering.delete(2);
  silent.add(2);
  await pass(950);
  expect(goneMs).toEqual([]);
  await pass(200);
  expect(goneMs.length).toBeGreaterThan(0);
});
