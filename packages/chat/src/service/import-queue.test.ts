// Imports over a log whose commits take a round trip, in virtual time.
import { ImportedKind, ImportedMessage, LIMITS, messageOf, ParleyError } from "@parley/protocol";
import { expect, test, vi } from "vitest";
import { team } from "../../test/support/team.ts";

const BATCH = LIMITS.importMessagesMax;

/** Commands queue up for `workMs` each, as on a thin line or a slow processor. */
async function importing(roundTripMs: number, workMs = 0) {
  const { world, ann } = await team();
  const { clock, log } = world;
  const lobbyId = await ann.room("lobby", 1);
  const { roomId } = await ann.call("importRoom", { key: "r", name: "past", visibility: 1 });
  const lostKeys = new Set<string>();
  const propose = log.propose.bind(log);
  let freeAtMs = 0;
  log.propose = (command, proposer) => {
    const { op } = command;
    const isLost = op?.$case === "importMessage" && lostKeys.delete(op.value.message?.key ?? "");
    freeAtMs = Math.max(freeAtMs, clock.monotonicMs()) + workMs;
    clock.after(Math.ceil(freeAtMs - clock.monotonicMs()) + roundTripMs, () => {
      if (isLost) proposer.onFailed(new ParleyError("OUTCOME_UNKNOWN", "the leader has changed"));
      else propose(command, proposer);
    });
  };
  const readIndex = vi.spyOn(log, "readIndex");
  const said = (key: number, kind: ImportedKind = 0) =>
    messageOf(ImportedMessage, { roomId, authorId: ann.id, key: `${key}`, body: `${key}`, kind });
  const start = (messages: ImportedMessage[]) =>
    world.start("importMessages", { messages }, ann.token);
  let nextKey = 100_000;
  const startBatch = () => start(Array.from({ length: BATCH }, () => said(nextKey++)));
  async function tookMs(work: Promise<unknown>) {
    const startMs = clock.monotonicMs();
    return (await clock.finish(work.then(() => clock.monotonicMs()))) - startMs;
  }
  return { world, ann, lobbyId, roomId, lostKeys, readIndex, said, start, startBatch, tookMs };
}

test("between distant nodes the window grows, until a request takes one round trip", async () => {
  const { startBatch, tookMs, readIndex } = await importing(100, 0.02);
  const roundTrips = [];
  for (let at = 0; at < 3; at += 1) roundTrips.push(Math.floor((await tookMs(startBatch())) / 100));
  expect(roundTrips).toEqual([3, 1, 1]);
  expect(readIndex).not.toHaveBeenCalled();
});

test.each([
  { where: "between near nodes", roundTripMs: 1, workMs: 0.04, sendMsMax: 30 },
  { where: "on a thin line", roundTripMs: 100, workMs: 0.4, sendMsMax: 360 },
])("$where the importer's own message waits for only one share", async (line) => {
  const { roundTripMs, workMs, sendMsMax } = line;
  const { world, ann, lobbyId, startBatch, tookMs } = await importing(roundTripMs, workMs);
  await tookMs(startBatch());
  const batch = startBatch();
  await world.clock.advance(1);
  const message = { roomId: lobbyId, body: "hello", clientMessageId: "m" };
  expect(await tookMs(world.start("send", message, ann.token))).toBeLessThan(sendMsMax);
  expect(await world.clock.finish(batch)).toMatchObject({ added: BATCH });
});

test.each([
  { between: "a new message", key: 5, kind: ImportedKind.IMPORTED_KIND_UNSPECIFIED },
  { between: "a repeated one", key: 3, kind: ImportedKind.IMPORTED_KIND_UNSPECIFIED },
  { between: "an old thread's root", key: 2, kind: ImportedKind.IMPORTED_KIND_MISSING_ROOT },
  { between: "a deletion", key: 2, kind: ImportedKind.IMPORTED_KIND_DELETION },
  { between: "an edit", key: 2, kind: ImportedKind.IMPORTED_KIND_EDIT },
])("P3: no message overtakes a lost one, with $between between them", async ({ key, kind }) => {
  const { world, ann, roomId, lostKeys, said, start } = await importing(100);
  await world.clock.finish(start([said(2)]));
  const messages = [said(3), said(4), said(key, kind), said(6)];
  lostKeys.add("4");
  expect(await world.failure(start(messages))).toMatchObject({ reason: "OUTCOME_UNKNOWN" });
  // A resumed import begins again with what is stored.
  await world.clock.finish(start([said(2), ...messages]));
  const history = await ann.call("history", { roomId });
  const bodies = history.messages.slice(1).map(({ body }) => body);
  expect(bodies).toEqual(key === 5 ? ["3", "4", "5", "6"] : ["3", "4", "6"]);
});

test("a node that is behind catches up before it refuses an author", async () => {
  const { world, ann, said, start } = await importing(0);
  world.log.behind = true;
  void world.start("importPerson", { key: "p", name: "elder" }, ann.token);
  await world.clock.advance(10);
  const imported = start([{ ...said(1), authorId: world.log.lastIndex }]);
  await world.clock.advance(10);
  world.log.catchUp();
  expect(await world.clock.finish(imported)).toMatchObject({ added: 1, problems: [] });
});
