import { MemberView, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import type { ClientOptions } from "../src/index.ts";
import { newWorld, sends, watch } from "./client-world.ts";
import { messageEvent } from "./virtual-world.ts";

/** The client is at node 1, which leads. The nodes are `apartMs` from each other. */
async function placed(ownMs: number[], apartMs?: number, options: Partial<ClientOptions> = {}) {
  const world = newWorld(ownMs.length, options);
  const { nodes, dials } = world.cluster;
  function setDown(downId: number) {
    for (const node of nodes) {
      node.members = nodes.map(({ id }) => {
        const roundTripMs = id === node.id ? undefined : apartMs;
        return messageOf(MemberView, { nodeId: id, heard: id !== downId, roundTripMs });
      });
      node.sessions.at(-1)?.send({ cluster: node.view() });
    }
  }
  setDown(0);
  for (const node of nodes) {
    node.roundTripMs = ownMs[node.id - 1] ?? 0;
    node.takesStandby = true;
  }
  await world.client.start();
  await world.clock.advance(5_000);
  return { ...world, setDown, dialled: () => dials.slice(1).map(({ address }) => address) };
}

test.each([
  ["returns to its own region", [100, 100, 2], 100, {}, 3, 2],
  ["stays beside its node", [2, 100, 100], 100, {}, 1, 0],
  ["stays with a slow node on a LAN", [300, 1, 1], undefined, {}, 1, 0],
  ["stays for a small gain", [100, 80, 90], 100, {}, 1, 2],
  ["stays if writes would take a detour", [100, 50, 50], 140, {}, 1, 2],
  ["stays with the leader that it prefers", [100, 2, 2], 100, { preferLeader: true }, 1, 0],
])("a client %s", async (_, ownMs, apartMs, options, nodeId, dials) => {
  const { clock, client, cluster, dialled } = await placed(ownMs, apartMs, options);
  await clock.advance(900_000);
  expect(client.state.nodeId).toBe(nodeId);
  expect(dialled()).toHaveLength(dials);
  const sessions = cluster.nodes.flatMap((node) => node.sessions);
  expect(sessions.filter(({ closed }) => !closed)).toHaveLength(1);
  await client.close();
  await clock.advance(300);
  expect(clock.armed).toBe(0);
});

test("P5: it returns once its node is heard and has caught up, and is never offline", async () => {
  const { clock, client, node, setDown, dialled } = await placed([100, 2, 100], 100);
  const phases = new Set<string>();
  client.onState(({ phase }) => phases.add(phase));
  client.subscribe({ onItem: () => {} });
  setDown(2);
  await clock.advance(1_000);
  node(1).session.send({ events: [messageEvent(50)], cursor: 50 });
  await clock.advance(60_000);
  expect(dialled()).toEqual(["node3:1"]);
  setDown(0);
  await clock.advance(60_000);
  expect(dialled()).toContain("node2:1");
  expect(client.state.nodeId).toBe(1);
  node(2).revision = 50;
  await clock.advance(200_000);
  expect(client.state.nodeId).toBe(2);
  expect(node(2).session.hellos.at(-1)).toMatchObject({ subscribe: true, afterRevision: 50 });
  expect([...phases]).toEqual(["online"]);
});

test("the sixth return is as quick as the second", async () => {
  const { clock, client, node } = await placed([2, 100], 100);
  for (let round = 0; round < 6; round += 1) {
    node(1).session.end();
    await clock.advance(1_000);
    expect(client.state.nodeId).toBe(2);
    await clock.advance(50_000);
    expect(client.state.nodeId).toBe(1);
  }
});

test("it does not move while an app may still answer a command", async () => {
  const { clock, client, node } = await placed([100, 2, 100], 100);
  node(1).onRequest = (session, request) => session.refuse(request, "APP_UNAVAILABLE");
  watch(client.call("runCommand", {}));
  await clock.advance(29_000);
  expect(client.state.nodeId).toBe(1);
  await clock.advance(200_000);
  expect(client.state.nodeId).toBe(2);
});

test.each([
  [1, undefined, 700],
  [1, 100, 700],
  [1, 250, 1_002],
  [250, 250, 1_500],
  [600, undefined, 1_200],
])(
  "%i ms from nodes that are %s ms apart, a send is hedged after %i ms",
  async (own, apart, ms) => {
    const { clock, client, node, dialled } = await placed([own, own, own], apart);
    watch(client.send(1, "hello"));
    await clock.advance(ms - 5);
    expect(sends(node(1).session.requests)).toHaveLength(1);
    expect(dialled()).toEqual([]);
    await clock.advance(10);
    expect(dialled()).toHaveLength(1);
  },
);

test.each([2, 3])("node %i is down, and is dialled only when no other answers", async (down) => {
  const { clock, client, node, setDown, dialled } = await placed([0, 0, 0]);
  const other = node(5 - down);
  setDown(down);
  other.kill();
  watch(client.send(1, "slow"));
  await clock.advance(2_000);
  expect(new Set(dialled())).toEqual(new Set([other.address]));
  node(1).kill();
  await clock.advance(100);
  expect(client.state.nodeId).toBe(down);
});

test.each([2, 3])("a failover passes node %i over, which is down", async (down) => {
  const { clock, node, setDown, dialled } = await placed([0, 0, 0]);
  setDown(down);
  await clock.advance(0);
  node(1).kill();
  await clock.advance(100);
  expect(dialled()).toEqual([node(5 - down).address]);
});

test.each([
  ["@bot hello", 1],
  ["hello", 2],
])("29 s after %j, amid overlapping sends, a client is at node %i", async (body, nodeId) => {
  const { clock, client, cluster } = await placed([100, 2], 100);
  let revision = 0;
  for (const node of cluster.nodes) {
    node.onRequest = (session, request) => {
      clock.after(300, () => {
        revision += 1;
        for (const each of cluster.nodes) each.revision = revision;
        session.commit(request, revision);
      });
    };
  }
  async function chat(forMs: number) {
    for (let ms = 0; ms < forMs; ms += 200) {
      watch(client.send(1, "plain"));
      await clock.advance(200);
    }
  }
  watch(client.send(1, body));
  await chat(29_000);
  expect(client.state.nodeId).toBe(nodeId);
  await chat(100_000);
  expect(client.state.nodeId).toBe(2);
});

test("a mention delays a move from the moment it is queued", async () => {
  const { clock, client, node } = await placed([100, 2], 100);
  node(1).onRequest = (session, request) =>
    session.refuse(request, "RATE_LIMITED", { retryAfterMs: 5_000 });
  watch(client.send(1, "@bot hello"));
  await clock.advance(60_000);
  expect(client.state.nodeId).toBe(1);
});
