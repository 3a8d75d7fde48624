// One account's flood leaves another's wait short. A wait is counted in the work that is ahead.
import { ParleyError } from "@parley/protocol";
import { expect, test, vi } from "vitest";
import { World, type WorldOptions } from "../../test/support/server-world.ts";

async function pair(options?: WorldOptions) {
  const world = await World.upgraded(options);
  const [ann, bob] = [await world.register("ann"), await world.register("bob")];
  const { room } = await world.call("createRoom", { name: "lounge", visibility: 1 }, ann.token);
  const roomId = room?.id ?? 0;
  await world.call("joinRoom", { roomId }, bob.token);
  let sent = 0;
  const send = (token: string, body: string, timeoutMs = 10_000) =>
    world.start("send", { roomId, body, clientMessageId: `m${sent++}` }, token, { timeoutMs });
  return { world, ann, bob, roomId, send };
}

const times = <T>(count: number, make: () => T) => Array.from({ length: count }, make);
const reasonsOf = (world: World, calls: readonly Promise<unknown>[]) =>
  world.clock.finish(
    Promise.all(
      calls.map((call) =>
        call.then(
          () => "ok",
          (error) => error.reason,
        ),
      ),
    ),
  );
/** Costs as much as 300 short messages. */
const LONG = "я".repeat(8_000);

test("P3, P11: a send passes another account's costly ones, which keep their order", async () => {
  const { world, ann, bob, send } = await pair();
  const flood = times(50, () => send(ann.token, LONG));
  const [own, other] = [send(ann.token, "last"), send(bob.token, "hello")];
  const seqOf = async (sent: typeof own) => (await world.clock.finish(sent)).message?.seq;
  expect(await seqOf(other)).toBeLessThan(10);
  const seqs = [];
  for (const sent of [...flood, own]) seqs.push((await seqOf(sent)) ?? 0);
  expect(seqs).toEqual(seqs.toSorted((x, y) => x - y));
  expect(world.service.load.pendingWrites).toBe(0);
});

test("hundreds of short sends of one account go at once", async () => {
  const { world, ann, send } = await pair();
  world.log.behind = true;
  const sends = times(900, () => send(ann.token, "x".repeat(200)));
  await world.clock.advance(1);
  expect(world.log.pendingWrites).toBe(900);
  world.log.catchUp();
  await world.clock.finish(Promise.all(sends));
});

test("P11: reads and catch-ups pass another account's, and ended ones are not run", async () => {
  const { world, ann, bob, roomId } = await pair();
  world.log.readDelayMs = 10;
  const read = vi.spyOn(world.log.chatStore, "read");
  const flood = times(300, () => world.start("unread", {}, ann.token));
  const client = world.connect();
  const hello = { token: ann.token, subscribe: true, afterRevision: 1, maxCatchUpEvents: 100 };
  times(300, () => client.hello(hello));
  await world.call("history", { roomId }, bob.token);
  expect(read.mock.calls.length).toBeLessThan(8);
  await world.clock.finish(Promise.all(flood));
  expect(read.mock.calls.length).toBeLessThan(310);
  expect(client.cursor).toBe(world.log.appliedRevision);
});

test("an account's waiting reads share a turn, as far as the reader has time", async () => {
  const { world, ann, roomId } = await pair();
  const { chatStore } = world.log;
  const ask = () =>
    reasonsOf(world, [
      world.start("unread", {}, ann.token),
      world.start("history", { roomId: 999 }, ann.token),
      world.start("history", { roomId }, ann.token),
    ]);
  const whole = chatStore.read.bind(chatStore);
  const read = vi.spyOn(chatStore, "read");
  expect(await ask()).toEqual(["ok", "ROOM_NOT_FOUND", "ok"]);
  expect(read).toHaveBeenCalledTimes(1);
  read.mockImplementation((query) =>
    whole(query.kind === "several" ? { ...query, queries: query.queries.slice(0, 1) } : query),
  );
  expect(await ask()).toEqual(["ok", "ROOM_NOT_FOUND", "ok"]);
  expect(read).toHaveBeenCalledTimes(4);
});

test("P11: on a full node, the account with the longest line is refused", async () => {
  const tuning = { pendingWritesMax: 20, pendingReadsMax: 20 };
  const { world, ann, bob, send } = await pair({ tuning });
  world.log.readDelayMs = 10;
  const calls = [
    (token: string) => send(token, LONG),
    (token: string) => world.start("unread", {}, token),
  ];
  for (const call of calls) {
    const all = [...times(20, () => call(ann.token)), ...times(3, () => call(bob.token))];
    expect(await reasonsOf(world, all)).toEqual([
      ...times(17, () => "ok"),
      ...times(3, () => "OVERLOADED"),
      ...times(3, () => "ok"),
    ]);
  }
  expect(world.service.load).toMatchObject({ pendingReads: 0, pendingWrites: 0 });
});

test("P6: a waiting write ends at its own deadline, and is never proposed", async () => {
  const { world, ann, send } = await pair();
  world.log.behind = true;
  world.log.hasQuorum = false;
  const ahead = times(10, () => send(ann.token, LONG));
  expect(await reasonsOf(world, [send(ann.token, "late", 300)])).toEqual(["NO_QUORUM"]);
  world.log.catchUp();
  expect(await reasonsOf(world, ahead)).toEqual(times(10, () => "ok"));
  expect(JSON.stringify(world.log.proposed)).not.toContain('"late"');
});

test("P11: giving up on writes makes no room for more at once", async () => {
  const { world, ann, send } = await pair();
  const propose = vi.spyOn(world.log, "propose").mockImplementation((_, proposer) => {
    proposer.onFailed(new ParleyError("OUTCOME_UNKNOWN", "not confirmed"));
  });
  await reasonsOf(
    world,
    times(50, () => send(ann.token, LONG, 200)),
  );
  expect(propose.mock.calls.length).toBeLessThan(10);
});

test("a long line of writes that the node refuses ends cleanly", async () => {
  const { world, ann, send } = await pair();
  world.log.behind = true;
  const sends = times(9_000, () => send(ann.token, "x"));
  await world.clock.advance(1);
  vi.spyOn(world.log, "propose").mockImplementation((_, proposer) => {
    proposer.onFailed(new ParleyError("SHUTTING_DOWN", "stopping"));
  });
  world.log.catchUp();
  expect(new Set(await reasonsOf(world, sends))).toEqual(new Set(["ok", "SHUTTING_DOWN"]));
  expect(world.service.load.pendingWrites).toBe(0);
});

test("P11: one account's uploads leave a place for another's", async () => {
  const { world, ann, bob } = await pair();
  const piece = { clientFileId: "f", name: "a", size: 1, sha256: new Uint8Array(32) };
  const upload = (token: string) =>
    world.start("upload", { ...piece, data: new Uint8Array(1) }, token);
  const reasons = await reasonsOf(world, [
    ...times(65, () => upload(ann.token)),
    upload(bob.token),
  ]);
  expect(reasons.slice(63)).toEqual(["ok", "RATE_LIMITED", "ok"]);
});
