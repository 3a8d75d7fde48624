// What a send costs three nodes, in counts that no machine changes. Time stands still, so no
// heartbeat is among them. A count may only rise for a reason. The store's tests count the rest:
// one sync for an append, two thread hops for a batch, and the statements of SQLite.
import { createHook } from "node:async_hooks";
import { setImmediate as turn } from "node:timers/promises";
import {
  ClientFrame,
  Hello,
  messageOf,
  OPERATIONS,
  PROTOCOL_VERSION,
  type Request,
  ServerFrame,
} from "@parley/protocol";
import { MemoryChatStore, MemoryLogStore } from "@parley/store/memory";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { THROTTLE_MS } from "../../cluster/src/time/timers.ts";
import { LocalCluster } from "./local-cluster.ts";

let cluster: LocalCluster;
let leader: number;

/** Without timers, all that can happen takes fewer turns of the loop than these. */
async function settle(afterMs = 0) {
  vi.advanceTimersByTime(afterMs);
  for (let at = 0; at < 30; at += 1) await turn();
}

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  cluster = new LocalCluster(3);
  for (const id of [1, 2, 3]) void cluster.start(id);
  const isReady = (id: number) =>
    (cluster.nodes.get(id)?.replica?.accessCache.stateVersion ?? 0) > 1;
  while (![1, 2, 3].every(isReady)) await settle(50);
  leader = await cluster.leader();
});

afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  await cluster.close();
});

/** Signs up at a node, and gives a way to send so many messages in one frame. */
async function writerAt(nodeId: number) {
  const frames: ServerFrame[] = [];
  const send = (bytes: Uint8Array) => frames.push(ServerFrame.decode(bytes));
  const sink = { send, backlogBytes: () => 0, end() {} };
  const session = cluster.services(nodeId).chat.openSession(sink, "test");
  const say = (frame: Partial<ClientFrame>) =>
    session.onFrame(ClientFrame.encode(messageOf(ClientFrame, frame)).finish());
  let id = 0;
  const ask = async ($case: "register" | "createRoom" | "send", ...all: object[]) => {
    const blank = OPERATIONS[$case].request.decode(new Uint8Array());
    const ops = all.map((fields) => ({ $case, value: { ...blank, ...fields } }) as Request["op"]);
    frames.length = 0;
    say({ requests: ops.map((op) => ({ id: ++id, timeoutMs: 0, op })) });
    await settle();
    const answers = frames.map(({ replies }) => replies.map(({ result }) => result?.$case));
    expect(answers, "one frame answers all, and waits for no timer").toEqual([
      all.map(() => $case),
    ]);
  };
  say({ hello: messageOf(Hello, { protocolVersion: PROTOCOL_VERSION }) });
  await ask("register", { username: "ann", password: "correct horse" });
  await ask("createRoom", { name: "kitchen", visibility: 1 });
  const roomId = revisions()[nodeId - 1];
  const message = () => ({ roomId, body: "x".repeat(200), clientMessageId: crypto.randomUUID() });
  return (count: number) => ask("send", ...Array.from({ length: count }, message));
}

function revisions() {
  return [...cluster.nodes.values()].map(({ replica }) => replica?.appliedRevision);
}

async function costOf(work: () => Promise<void>) {
  const appends = vi.spyOn(MemoryLogStore.prototype, "append").mockClear();
  const applies = vi.spyOn(MemoryChatStore.prototype, "apply").mockClear();
  const cost = { frames: 0, bytes: 0, promises: 0 };
  cluster.network.tamper = (_, frame) => {
    cost.frames += 1;
    cost.bytes += frame.length;
    return frame;
  };
  const hook = createHook({ init: (_, type) => (cost.promises += type === "PROMISE" ? 1 : 0) });
  hook.enable();
  await work().finally(() => hook.disable());
  const syncs = appends.mock.calls.filter(([{ entries }]) => entries.length > 0).length;
  return { ...cost, syncs, batches: applies.mock.calls.length };
}

test.each([
  { at: "the leader", step: 0, frames: 4, bytes: 570 },
  { at: "a follower", step: 1, frames: 6, bytes: 840 },
])("one send at $at takes $frames frames between busy nodes, and so do fifty", async (most) => {
  const send = await writerAt(((leader - 1 + most.step) % 3) + 1);
  const counts = { frames: most.frames, syncs: 3, batches: 1 };
  const one = await costOf(() => send(1));
  const fifty = await costOf(() => send(50));
  expect([one, fifty]).toMatchObject([counts, counts]);
  expect(fifty.bytes / 50).toBeLessThanOrEqual(most.bytes);
  expect(fifty.promises - one.promises).toBeLessThan(25);
});

test("nodes where nobody waits follow within two throttles, and at once in a quiet chat", async () => {
  const send = await writerAt(leader);
  await send(1);
  expect(new Set(revisions()).size).toBe(2);
  for (let times = 0; times < 2; times += 1) await settle(THROTTLE_MS);
  expect(new Set(revisions()).size).toBe(1);
  await settle(THROTTLE_MS);
  await send(1);
  expect(new Set(revisions()).size).toBe(1);
});
