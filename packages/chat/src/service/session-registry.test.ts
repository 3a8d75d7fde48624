import { MemberView, messageOf } from "@parley/protocol";
import { expect, test, vi } from "vitest";
import { type TestClient, World } from "../../test/support/server-world.ts";

async function greeted(world: World, count: number, standby?: boolean) {
  const clients = Array.from({ length: count }, () => world.connect());
  for (const client of clients) client.hello({ standby });
  await world.clock.advance(0);
  return clients;
}

test("P11: standbys are no crowd, are limited, and never keep a session out", async () => {
  const world = await World.upgraded({ tuning: { sessionsMax: 10, sessionsMovingAtOnce: 1 } });
  const standbys: TestClient[] = [];
  for (let at = 0; at < 6; at += 1) standbys.push(...(await greeted(world, 1, true)));
  const kept = () => standbys.filter(({ goAway }) => goAway === undefined);
  expect(kept().map(({ frames }) => frames[0]?.welcome?.takeoverMs)).toEqual(
    Array(4).fill(undefined),
  );
  const sessions = await greeted(world, 10);
  expect(sessions.filter(({ goAway }) => goAway !== undefined)).toEqual([]);
  expect(kept()).toEqual([]);
});

test("a lone node sends nobody away before it stops", async () => {
  const world = await World.upgraded({ tuning: { sessionsMovingAtOnce: 1 } });
  const sessions = await greeted(world, 10);
  await world.service.drain();
  expect(sessions.filter(({ goAway }) => goAway !== undefined)).toEqual([]);
});

test.each([
  { takeoverMsPerSession: 5, stepMs: 500, gone: [100, 200] },
  { takeoverMsPerSession: 80, stepMs: 4_000, gone: [50, 100] },
])("before a stop, a crowd leaves evenly, at $takeoverMsPerSession ms each", async (row) => {
  const { takeoverMsPerSession } = row;
  const world = await World.upgraded({ tuning: { sessionsMovingAtOnce: 0, takeoverMsPerSession } });
  const sessions = await greeted(world, 200);
  const view = world.log.view();
  const other = { id: 2, address: "other:1", httpAddress: "" };
  vi.spyOn(world.log, "view").mockReturnValue({
    ...view,
    nodes: [...view.nodes, other],
    members: [messageOf(MemberView, { nodeId: 2, heard: true })],
  });
  const drained = world.service.drain();
  const gone = [];
  for (let step = 0; step < 2; step += 1) {
    await world.clock.advance(row.stepMs);
    gone.push(sessions.filter(({ goAway }) => goAway?.isTurn).length);
  }
  await drained;
  expect(gone).toEqual(row.gone);
});
