// A quiet client says what it shows, and leaves the signs of life to its node.
import { expect, test } from "vitest";
import { newWorld, startedWorld } from "./client-world.ts";

async function quietWorld() {
  const world = newWorld(3, { quiet: true });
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
