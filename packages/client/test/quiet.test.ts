// A quiet client says what it shows, and leaves the signs of life to its node.
import { MemberView, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import { type ClientWorld, newWorld, startedWorld, watch } from "./client-world.ts";
import { SeededRandom } from "./virtual-world.ts";

async function quietWorld(seed = 1) {
  const world = newWorld(3, { quiet: true, random: new SeededRandom(seed) });
  for (const node of world.cluster.nodes) node.heedsFocus = true;
  await world.client.start();
  await world.clock.advance(0);
  return world;
}

test("what is shown is told once per change, and to each new node", async () => {
  const { client, clock, node, serving } = await quietWorld();
  const told = () => serving().session.frames.flatMap(({ focus }) => focus ?? []);
  const [stop] = [client.show({ roomId: 4 }), client.show({ roomId: 4 }), client.show("positions")];
  await clock.advance(0);
  stop?.();
  await clock.advance(0);
  const focus = { roomIds: [4], positions: true, hidden: false };
  expect(told()).toEqual([{ roomIds: [], positions: false, hidden: false }, focus]);
  node(1).kill();
  await clock.advance(100);
  expect(told()).toEqual([focus]);
});

test("that events may be deferred is told when it begins, and to each new node", async () => {
  const { client, clock, node, serving } = await quietWorld();
  const told = () => serving().session.frames.flatMap(({ focus }) => focus ?? []);
  client.deferEvents({ notifiesOfAll: true });
  await clock.advance(0);
  expect(told().map(({ defersEvents }) => defersEvents)).toEqual([undefined, true]);
  node(1).kill();
  await clock.advance(100);
  expect(told()).toMatchObject([{ defersEvents: true, notifiesOfAll: true }]);
});

test("a client that is not quiet tells nothing", async () => {
  const { client, clock, serving } = await startedWorld(3);
  client.show({ roomId: 4 });
  client.setHidden(true);
  await clock.advance(0);
  expect(serving().session.frames.flatMap(({ focus }) => focus ?? [])).toEqual([]);
});

test("it pings only a node of 0.2.0", async () => {
  const pings = [];
  for (const { clock, node } of [await quietWorld(), await startedWorld(3, { quiet: true })]) {
    for (let beat = 0; beat < 5; beat += 1) {
      await clock.advance(2_000);
      node(1).session.send({ pong: { nonce: 0, serverTimeMs: node(1).wallMs() } });
    }
    pings.push(node(1).session.pings);
  }
  expect(pings).toEqual([0, 5]);
});

test.each([
  { isHidden: false, staysMs: 3_000, goneMs: 4_000 },
  { isHidden: true, staysMs: 30_000, goneMs: 31_000 },
])("P7: hidden is $isHidden, and a silent node is left within $goneMs ms", async (row) => {
  const { client, clock, node } = await quietWorld();
  client.setHidden(row.isHidden);
  node(1).mode = "stopped";
  await clock.advance(row.staysMs);
  expect(client.state.nodeId).toBe(1);
  await clock.advance(row.goneMs - row.staysMs);
  expect(client.state).toMatchObject({ phase: "online", nodeId: expect.toBeOneOf([2, 3]) });
});

test("P7: a tab that is seen again leaves a silent node within a second", async () => {
  const { client, clock, node } = await quietWorld();
  client.setHidden(true);
  node(1).mode = "stopped";
  await clock.advance(10_000);
  client.setHidden(false);
  await clock.advance(1_000);
  expect(client.state).toMatchObject({ phase: "online", nodeId: expect.toBeOneOf([2, 3]) });
});

test("P7: changing rooms does not put off leaving a silent node while another is tried", async () => {
  const { client, clock, cluster } = await quietWorld();
  for (const node of cluster.nodes) node.mode = "stopped";
  await clock.advance(2_000);
  void client.send(1, "unanswered");
  for (let roomId = 1; roomId <= 10; roomId += 1) {
    client.show({ roomId });
    await clock.advance(200);
  }
  expect(client.state.phase).toBe("connecting");
});

async function crowd({ clock, node }: ClientWorld, takeoverMs = 4_000) {
  node(1).session.send({ pong: { nonce: 0, serverTimeMs: node(1).wallMs(), takeoverMs } });
  await clock.advance(0);
}

/** Kills the node, does `meanwhile` a moment later, and returns when the client dialled again. */
async function redialMs({ clock, cluster, node }: ClientWorld, meanwhile = () => {}) {
  const killedMs = clock.monotonicMs();
  node(1).kill();
  await clock.advance(10);
  meanwhile();
  await clock.advance(30_000);
  return (cluster.dials[1]?.atMs ?? Number.NaN) - killedMs;
}

test("a crowded node's clients take turns to move, and hidden tabs come last", async () => {
  const seconds = { inUse: new Set<number>(), hidden: new Set<number>() };
  for (let seed = 0; seed < 40; seed += 1) {
    const world = await quietWorld(seed);
    const kind = seed % 2 === 0 ? "inUse" : "hidden";
    world.client.setHidden(kind === "hidden");
    await crowd(world);
    seconds[kind].add(Math.floor((await redialMs(world)) / 1_000));
  }
  expect(seconds).toEqual({ inUse: new Set([0, 1]), hidden: new Set([2, 3]) });
});

test("who sends, calls or looks does not wait for a turn; nor does a client that is not quiet", async () => {
  const acts = [
    ({ client }: ClientWorld) => void client.send(1, "now"),
    ({ client }: ClientWorld) => void client.call("listRooms").catch(() => {}),
    ({ client }: ClientWorld) => client.probe(),
  ];
  for (const act of acts) {
    const world = await quietWorld();
    world.client.setHidden(true);
    await crowd(world);
    expect(await redialMs(world, () => act(world))).toBe(10);
  }
  const [sending, older] = [await quietWorld(), await startedWorld(3)];
  void sending.client.send(1, "unanswered");
  for (const world of [sending, older]) {
    await crowd(world);
    expect(await redialMs(world)).toBe(0);
  }
});

test("while all nodes refuse, a crowd's turns stay as short as the first", async () => {
  const world = await quietWorld();
  const { client, clock, cluster } = world;
  client.setHidden(true);
  await crowd(world);
  let lastMs = clock.monotonicMs();
  for (const node of cluster.nodes) node.kill();
  await clock.advance(60_000);
  const halves = cluster.dials.slice(1, 11).map(({ atMs }) => {
    const waitedMs = atMs - lastMs;
    lastMs = atMs;
    return [8_000, 4_000, 2_000].find((halfMs) => waitedMs >= halfMs && waitedMs < 2 * halfMs) ?? 0;
  });
  // In each turn, all three nodes refuse.
  expect(halves).toEqual([2_000, 0, 0, 2_000, 0, 0, 2_000, 0, 0, 2_000]);
});

test("while dials time out, a crowd spreads over twice the time, and then four times", async () => {
  const world = await quietWorld();
  const { client, clock, cluster, node } = world;
  client.setHidden(true);
  await crowd(world);
  for (const one of cluster.nodes) one.greets = false;
  const lostAtMs: number[] = [];
  client.onState(({ connection }) => {
    if (connection === "backoff") lostAtMs[cluster.dials.length - 1] ??= clock.monotonicMs();
  });
  node(1).session.end();
  await clock.advance(100_000);
  const halves = cluster.dials.slice(1, 5).map(({ atMs }, turn) => {
    const waitedMs = atMs - (lostAtMs[turn] ?? Number.NaN);
    return [8_000, 4_000, 2_000].find((halfMs) => waitedMs >= halfMs);
  });
  expect(halves).toEqual([2_000, 4_000, 8_000, 8_000]);
});

test.each([
  { patientReads: true, takeoverMs: 4_000, backAtS: 15, failsAtS: 25 },
  { patientReads: true, takeoverMs: 4_000, backAtS: 60, failsAtS: 30 },
  { patientReads: true, takeoverMs: 4_000, backAtS: 15, deadlineMs: 12_000, failsAtS: 12 },
  { patientReads: true, takeoverMs: 0, backAtS: 15, failsAtS: 10 },
  { patientReads: false, takeoverMs: 4_000, backAtS: 15, failsAtS: 10 },
])("an unanswered read in an outage: %o", async (row) => {
  const world = await startedWorld(1, { quiet: true, patientReads: row.patientReads });
  const { client, clock, node } = world;
  await crowd(world, row.takeoverMs);
  node(1).kill();
  await clock.advance(0);
  const read = watch(client.call("listRooms", {}, { deadlineMs: row.deadlineMs }));
  clock.after(1_000 * row.backAtS, () => {
    node(1).mode = "up";
  });
  await clock.advance(1_000 * row.failsAtS - 1);
  expect(read).toEqual({});
  // The client may dial up to 2 s after the node is back.
  await clock.advance(row.failsAtS > row.backAtS ? 2_001 : 1);
  expect(read.error).toMatchObject({ reason: "DEADLINE_EXCEEDED" });
});

test("a patient read that has a node all the time fails after 10 s", async () => {
  const world = await startedWorld(1, { quiet: true, patientReads: true });
  await crowd(world);
  const read = watch(world.client.call("listRooms"));
  await world.clock.advance(10_000);
  expect(read.error).toMatchObject({ reason: "DEADLINE_EXCEEDED" });
});

test("nodes that are slower than a crowd expects get longer with each turn", async () => {
  const world = await quietWorld();
  const { client, clock, cluster } = world;
  await crowd(world, 8_000);
  for (const node of cluster.nodes) node.greets = false;
  void client.send(1, "skips its turns");
  world.node(1).session.end();
  await clock.advance(100_000);
  const dialMs = (at: number) => cluster.dials[at]?.atMs ?? Number.NaN;
  const seconds = [2, 3, 4, 5].map((at) => Math.floor((dialMs(at) - dialMs(at - 1)) / 1_000));
  expect(seconds).toEqual([5, 9, 18, 32]);
});

test.each([
  ["a majority", [1, 3], 1],
  ["only itself", [1], 5],
])("P7: a silent node's time in a crowd, if the last view hears %s", async (_, heard, seconds) => {
  const world = await quietWorld();
  const { client, clock, cluster, node } = world;
  await crowd(world, 8_000);
  const members = [1, 2, 3].map((nodeId) =>
    messageOf(MemberView, { nodeId, heard: heard.includes(nodeId) }),
  );
  node(1).session.send({ cluster: { ...cluster.view(), members } });
  await clock.advance(0);
  node(2).greets = false;
  for (const id of [1, 3]) node(id).kill();
  void client.send(1, "skips its turns");
  await clock.advance(30_000);
  const at = cluster.dials.findIndex(({ address }) => address === node(2).address);
  const waitedMs = (cluster.dials[at + 1]?.atMs ?? Number.NaN) - (cluster.dials[at]?.atMs ?? 0);
  expect(Math.floor(waitedMs / 1_000)).toBe(seconds);
});

test("a client that dials a dead node in its turn goes on to a live one at once", async () => {
  for (let seed = 0; seed < 10; seed += 1) {
    const world = await quietWorld(seed);
    world.client.setHidden(true);
    await crowd(world);
    for (const id of [1, 2]) world.node(id).kill();
    await world.clock.advance(4_100);
    expect(world.client.state).toMatchObject({ phase: "online", nodeId: 3 });
  }
});

test("P11: no node can make its clients wait for more than 30 s", async () => {
  const world = await quietWorld();
  await crowd(world, 2 ** 32 - 1);
  expect(await redialMs(world)).toBeLessThan(30_000);
});

const hedgedAtMs = ({ cluster: { dials } }: ClientWorld) =>
  (dials[1]?.atMs ?? 0) - (dials[0]?.atMs ?? 0);

test("in a crowd, a slow read or send waits longer before it dials a second node", async () => {
  const [reading, sending] = [await quietWorld(), await quietWorld()];
  for (const world of [reading, sending]) await crowd(world);
  void reading.client.call("listRooms").catch(() => {});
  void sending.client.send(1, "slow");
  for (const { clock } of [reading, sending]) await clock.advance(2_800);
  expect([reading, sending].map(hedgedAtMs)).toEqual([2_700, 2_700]);
});

test("that patience fades slowly when a node tells of no crowd, as one does that has just started", async () => {
  const worlds = [await quietWorld(), await quietWorld()];
  for (const [at, world] of worlds.entries()) {
    await crowd(world);
    for (let beat = 0; beat < 1 + 100 * at; beat += 1) await crowd(world, 0);
    void world.client.call("listRooms").catch(() => {});
    await world.clock.advance(2_800);
  }
  expect(worlds.map(hedgedAtMs)).toEqual([2_500, 700]);
});

test("a client that was stalled has time to read its answer before it dials a second node", async () => {
  const { client, clock, cluster } = await quietWorld();
  void client.call("listRooms").catch(() => {});
  await clock.advance(600);
  const punctualMs = clock.monotonicMs.bind(clock);
  clock.monotonicMs = () => punctualMs() + 1_000;
  await clock.advance(250);
  expect(cluster.dials).toHaveLength(1);
  await clock.advance(100);
  expect(cluster.dials).toHaveLength(2);
});

test("a client that was stalled has time to read its welcome before it gives a dial up", async () => {
  const { clock, cluster, node } = await quietWorld();
  for (const one of cluster.nodes) one.greets = false;
  node(1).kill();
  await clock.advance(1_400);
  const punctualMs = clock.monotonicMs.bind(clock);
  clock.monotonicMs = () => punctualMs() + 1_000;
  await clock.advance(250);
  expect(cluster.dials).toHaveLength(2);
  await clock.advance(100);
  expect(cluster.dials).toHaveLength(3);
});
