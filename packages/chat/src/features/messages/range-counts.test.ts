import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  blockCommand,
  deleteCommand,
  joinRoomCommand,
  markReadCommand,
} from "../../../test/commands.ts";
import { World } from "../../../test/world.ts";
import { Connection } from "../../sql/database.ts";
import { ReadContext } from "../../state/context.ts";
import { REMEMBERED_STEPS_MIN, tallyOf } from "./range-counts.ts";

const MESSAGES = 8 * REMEMBERED_STEPS_MIN;

/** Every third message is a reply to the first, and every seventh is Bob's own. */
function roomFullOfMentions() {
  const world = new World();
  const [anna, bob] = [world.register("anna"), world.register("bob")];
  world.upgrade();
  const roomId = world.room(anna, "General");
  world.ok(joinRoomCommand({ roomId, requestId: world.id() }, bob));
  for (let n = 1; n <= MESSAGES; n += 1) {
    const body = ["@bob", "@room", "@bob", "@anna", "@room"][n % 5] as string;
    world.send(n % 7 ? anna : bob, roomId, body, { threadRootSeq: n % 3 ? 0 : 1 });
  }
  const remove = (...seqs: number[]) =>
    world.ok(deleteCommand({ roomId, seqs, requestId: world.id() }, anna));
  return { world, anna, bob, roomId, remove };
}

test("a remembered tally leads to what counting anew gives, for any range and revision", async () => {
  const { world, bob, roomId, remove } = roomFullOfMentions();
  const sentRevision = world.revision;
  const lasting = new Connection(world.db);
  const step = fc.record({
    deleted: fc.array(fc.integer({ min: 2, max: MESSAGES }), { maxLength: 2 }),
    threadRootSeq: fc.nat(1),
    afterSeq: fc.nat(MESSAGES / 4),
    upToSeq: fc.integer({ min: MESSAGES / 2, max: MESSAGES }),
    ago: fc.integer({ min: -2, max: 20 }),
  });
  for (const { deleted, threadRootSeq, ago, ...seqs } of await fc.sample(step, {
    seed: 1,
    numRuns: 300,
  })) {
    if (deleted.length > 0) remove(...deleted);
    const place = { roomId, accountId: bob.accountId, threadRootSeq };
    const range = { ...seqs, revision: Math.max(sentRevision, world.revision - ago) };
    const { steps: _, ...anew } = tallyOf(new ReadContext(new Connection(world.db)), place, range);
    expect(tallyOf(new ReadContext(lasting), place, range)).toMatchObject(anew);
  }
});

test("P11: unread mentions are counted once, not again by each command or event", () => {
  const { world, anna, bob, roomId, remove } = roomFullOfMentions();
  const get = vi.spyOn(Connection.prototype, "get");
  onTestFinished(() => get.mockRestore());
  const stepsOf = (work: () => void) => {
    get.mockClear();
    work();
    const tallies = get.mock.results.filter((_, at) =>
      get.mock.calls[at]?.[0].sql.includes("FILTER"),
    );
    return tallies.reduce((sum, { value }) => sum + value[0], 0);
  };
  const markRead = (seq: number) =>
    world.ok(markReadCommand({ roomId, seq, threadRootSeq: 0 }, bob));
  expect(stepsOf(() => markRead(1))).toBeGreaterThan(MESSAGES / 2);
  world.ok(blockCommand({ blocked: true, requestId: world.id() }, bob, anna.accountId));
  const afterRevision = world.revision;
  const more = () => {
    for (let seq = 2; seq < 20; seq += 1) {
      markRead(seq);
      world.ok(joinRoomCommand({ roomId, requestId: world.id() }, bob));
      remove(100 + seq);
      // Bob is told his counts afresh, since the mention does not reach him.
      world.send(anna, roomId, "@bob");
    }
  };
  expect(stepsOf(more)).toBeLessThan(MESSAGES / 2);
  const query = {
    kind: "catch-up",
    accountId: bob.accountId,
    afterRevision,
    bytesMax: 1e6,
  } as const;
  expect(stepsOf(() => world.read(query))).toBeLessThan(2 * MESSAGES);
});
