// In a crowd, a tab in use keeps an idle link to a second node.
import { expect, test } from "vitest";
import { type ClientWorld, newWorld } from "./client-world.ts";
import { SeededRandom } from "./virtual-world.ts";

/** `takers`: the nodes that have room for standbys. The client is on node 1. */
async function worldOf(takers = [1, 2, 3], seed = 1) {
  const world = newWorld(3, { quiet: true, random: new SeededRandom(seed) });
  for (const node of world.cluster.nodes) {
    node.heedsFocus = true;
    node.takesStandby = takers.includes(node.id);
  }
  await world.client.start();
  await world.clock.advance(0);
  return world;
}

/** All sessions get their signs of life, which name a crowd unless `takeoverMs` is 0. */
async function live({ clock, cluster }: ClientWorld, seconds: number, takeoverMs = 4_000) {
  for (let beat = 0; beat < seconds / 2; beat += 1) {
    for (const session of cluster.nodes.flatMap(({ sessions }) => sessions))
      session.send({ pong: { nonce: 0, serverTimeMs: session.node.wallMs(), takeoverMs } });
    await clock.advance(2_000);
  }
}

const standbysOf = ({ cluster }: ClientWorld) =>
  cluster.nodes
    .flatMap(({ sessions }) => sessions)
    .filter(({ closed, hellos }) => !closed && hellos.at(-1)?.standby);

test("a tab in use moves over its standby at once, without a dial, and gets a new one", async () => {
  const world = await worldOf();
  await live(world, 26);
  const [standby, ...more] = standbysOf(world);
  expect([standby?.hellos[0]?.token, more]).toEqual(["", []]);
  world.node(1).kill();
  await world.clock.advance(0);
  expect(world.client.state).toMatchObject({ phase: "online", nodeId: standby?.node.id });
  expect(world.cluster.dials).toHaveLength(2);
  await live(world, 60);
  expect(standbysOf(world)).toHaveLength(1);
  await world.client.close();
  expect(standbysOf(world)).toEqual([]);
});

test("there is none without a crowd, for a hidden tab, or on a node of 0.3.0", async () => {
  const [few, hidden, older] = [await worldOf(), await worldOf(), await worldOf([])];
  hidden.client.setHidden(true);
  await live(few, 60, 0);
  for (const world of [hidden, older]) await live(world, 60);
  expect([few, hidden, older].map(({ cluster }) => cluster.dials.length)).toEqual([1, 1, 1]);
});

test("P11: nodes that take no standby are asked ever more rarely", async () => {
  const world = await worldOf([1]);
  await live(world, 600);
  expect(standbysOf(world)).toEqual([]);
  expect(world.cluster.dials.length).toBeGreaterThan(2);
  expect(world.cluster.dials.length).toBeLessThan(9);
});

test("a tab that stays hidden gives its standby up", async () => {
  const world = await worldOf();
  await live(world, 26);
  world.client.setHidden(true);
  await live(world, 590);
  expect(standbysOf(world)).toHaveLength(1);
  await live(world, 20);
  expect(standbysOf(world)).toEqual([]);
});

test("P7: a standby that has died with the other link delays the move by 1.5 s", async () => {
  const world = await worldOf();
  await live(world, 26);
  for (const { node } of [world.node(1).session, ...standbysOf(world)]) node.mode = "stopped";
  world.client.probe();
  await world.clock.advance(500 + 1_500);
  world.client.probe();
  await world.clock.advance(0);
  expect(world.cluster.dials).toHaveLength(3);
});

test("a slow send is repeated over the standby, and dials no third node", async () => {
  for (let seed = 0; seed < 8; seed += 1) {
    const world = await worldOf([1, 2, 3], seed);
    await live(world, 26);
    const [standby] = standbysOf(world);
    void world.client.send(1, "slow").catch(() => {});
    await world.clock.advance(700);
    expect(world.client.state.connection).toBe("racing");
    expect([standby?.hellos.length, world.cluster.dials.length]).toEqual([2, 2]);
  }
});

test("P7: a dead standby gets no longer when a slow send has already taken it", async () => {
  const world = await worldOf();
  await live(world, 26);
  for (const { node } of [world.node(1).session, ...standbysOf(world)]) node.mode = "stopped";
  void world.client.send(1, "slow").catch(() => {});
  await world.clock.advance(1_000 + 500 + 1_500);
  expect(world.cluster.dials).toHaveLength(3);
});

test("a hidden tab that a stopping node sends away does not wait for its turn", async () => {
  const world = await worldOf();
  world.client.setHidden(true);
  await live(world, 2);
  const goAway = { reason: "SHUTTING_DOWN", cursor: 0, retryAfterMs: 1_000, isTurn: true };
  world.node(1).session.send({ goAway });
  await world.clock.advance(0);
  expect(world.client.state).toMatchObject({ phase: "online", nodeId: expect.toBeOneOf([2, 3]) });
});
