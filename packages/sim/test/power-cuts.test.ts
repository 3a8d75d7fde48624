// The premise of P7 after a power cut: who may withhold its vote, and until when.
import { expect, test } from "vitest";
import { P7NoErrors } from "../src/checkers/cluster/p7-no-errors.ts";
import type { ClientHost } from "../src/client-host.ts";
import { Health } from "../src/health.ts";
import type { Operation } from "../src/observer.ts";
import type { Server } from "../src/server.ts";
import type { Network } from "../src/world/network.ts";

const STEP_US = 50_000;

/** Five voters that are down until they are started. */
function cluster() {
  let nowUs = 0;
  const voters = [1, 2, 3, 4, 5];
  const servers = voters.map((raftId) => ({
    raftId,
    name: `n${raftId}`,
    state: "down",
    chatDisk: { snapshotDisk: {} },
  }));
  const health = new Health(
    servers as unknown as Server[],
    [{ name: "c1" } as ClientHost],
    { isCut: () => false } as unknown as Network,
    () => nowUs,
    () => ({ voters, votersOutgoing: [] }) as never,
  );
  const change = (id: number, fields: object) => Object.assign(servers[id - 1] ?? {}, fields);
  const servedSinceUs = () => health.servedSinceUs("c1");
  return {
    start(id: number, length: number, after?: "power cut") {
      const durable = { entries: Array.from({ length }, () => ({ term: 1 })) };
      const logDisk = { isHealthy: true, doubt: after && {}, durable };
      change(id, { state: "up", process: {}, logDisk });
    },
    loseChatFile: (id: number) => change(id, { state: "starting", chatFileLost: true }),
    stop: (id: number) => change(id, { state: "down" }),
    suspend: (id: number) => change(id, { suspendedBy: {} }),
    resume: (id: number) => change(id, { suspendedBy: undefined }),
    runUntil(seconds: number) {
      for (; nowUs < seconds * 1e6; nowUs += STEP_US) health.sample();
    },
    /** In whole seconds. */
    servedSince: () => Math.round(servedSinceUs() / 1e6),
    /** Whether a request that fails now breaks P7. */
    isErrorCaught() {
      let isCaught = false;
      const report = () => {
        isCaught = true;
      };
      const write = { client: "c1", kind: { kind: "write", name: "block" } } as Operation;
      new P7NoErrors(report, Boolean, servedSinceUs, () => nowUs).onOutcome(write, {
        kind: "unknown",
        reason: "DEADLINE_EXCEEDED",
      });
      return isCaught;
    },
  };
}

test("P7: a majority that runs all along owes no leader while it waits for the longest log", () => {
  const { start, stop, runUntil, servedSince, isErrorCaught } = cluster();
  start(1, 5, "power cut");
  start(2, 8, "power cut");
  start(3, 5);
  start(4, 3, "power cut");
  runUntil(4);
  stop(2);
  runUntil(7);
  start(2, 8, "power cut");
  runUntil(11);
  expect([servedSince(), isErrorCaught()]).toEqual([10, false]);
  runUntil(21);
  expect([servedSince(), isErrorCaught()]).toEqual([10, true]);
});

test("P7: the wait takes 5 s from when a majority runs, and from when a longer log turns up", () => {
  const { start, runUntil, servedSince } = cluster();
  start(1, 5, "power cut");
  start(2, 5, "power cut");
  runUntil(20);
  start(3, 5);
  runUntil(30);
  expect(servedSince()).toBe(25);
  start(4, 9, "power cut");
  runUntil(60);
  expect(servedSince()).toBe(35);
});

test("P7: the wait does not run while the majority needs a suspended voter", () => {
  const { start, suspend, resume, runUntil, servedSince } = cluster();
  for (const id of [1, 2, 3]) start(id, 5, "power cut");
  suspend(3);
  runUntil(8);
  resume(3);
  runUntil(30);
  expect(servedSince()).toBe(13);
});

test.for([
  { length: 5, seconds: 5 },
  { length: 9, seconds: 10 },
])("P7: beside a voter with $length entries and no chat, the wait takes $seconds s", (given) => {
  const { start, loseChatFile, runUntil, servedSince } = cluster();
  for (const id of [1, 2, 3]) start(id, 5, "power cut");
  start(4, given.length);
  loseChatFile(4);
  runUntil(20);
  expect(servedSince()).toBe(given.seconds);
});

test.for([
  { why: "all voters run", cut: [1, 2, 3, 4, 5], intact: [] },
  { why: "a majority has lost no power", cut: [1], intact: [2, 3, 4] },
])("P7: a power cut excuses nothing if $why", ({ cut, intact }) => {
  const { start, runUntil, servedSince } = cluster();
  for (const id of cut) start(id, id, "power cut");
  for (const id of intact) start(id, id);
  runUntil(20);
  expect(servedSince()).toBe(0);
});
