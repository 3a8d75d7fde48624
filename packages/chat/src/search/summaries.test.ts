// Summaries make a search of a long history quick, and never change what it finds.
import { type DatabaseSync, StatementSync } from "node:sqlite";
import { messageOf, RoomVisibility, SearchRequest, SearchResponse } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { deleteCommand, editCommand } from "../../test/commands.ts";
import { World } from "../../test/world.ts";
import type { Actor } from "../access/actor.ts";
import { ChatReader } from "../machine/reader.ts";
import { SEGMENT_REVISIONS } from "./segments.ts";
import { SPAN_REVISIONS } from "./summaries.ts";

/** A search asks the newest 32 segments one by one. */
const RECENT_REVISIONS = 36 * SEGMENT_REVISIONS;

function chat({ isUpgraded = true } = {}) {
  const world = new World();
  world.db.exec("PRAGMA secure_delete = ON");
  const anna = world.register("anna");
  const roomId = world.room(anna, "General");
  if (isUpgraded) world.upgrade();
  // Otherwise a search would go by the room's few messages.
  const crowdRoom = () => world.db.exec("UPDATE rooms SET last_seq = last_seq + 100000");
  return { world, anna, roomId, crowdRoom };
}

function index({ machine }: World): void {
  while (machine.indexingDue) machine.indexSlice();
  machine.commit();
}

/** Empty entries follow, up to that revision. The index keeps up, as under load. */
function passTo(world: World, revision: number): void {
  while (world.revision < revision) {
    const [first, command] = [world.revision + 1, new Uint8Array(0)];
    const length = Math.min(SEGMENT_REVISIONS, revision - world.revision);
    world.machine.apply(
      Array.from({ length }, (_, at) => ({ index: first + at, term: 1, command })),
    );
    while (world.machine.indexingOverdue) world.machine.indexSlice();
  }
  world.machine.commit();
}

function pageOf(db: DatabaseSync, { accountId }: Actor, query: string, pageToken = "") {
  const fields = messageOf(SearchRequest, { query, pageToken, pageSize: 50 });
  const request = SearchRequest.encode(fields).finish();
  const asked = { kind: "operation", operation: "search", request, sessionId: 0 } as const;
  const answer = new ChatReader(db).read({ ...asked, accountId });
  if (answer.kind !== "response") throw new Error(`the search is ${answer.kind}`);
  return SearchResponse.decode(answer.response);
}

const found = ({ db }: World, actor: Actor, query: string) =>
  pageOf(db, actor, query).hits.map(({ message }) => message?.body);

const summaryBuckets = ({ db }: World) =>
  db.prepare("SELECT count(*) AS n FROM search_buckets WHERE id < 0").get()?.n;

const isInFile = ({ db }: World, word: string) => Buffer.from(db.serialize()).includes(word);

/** One old message, and then so many spans. */
function oldNeedle(spans: number, options = {}) {
  const made = chat(options);
  made.world.send(made.anna, made.roomId, "needle in hay");
  passTo(made.world, spans * SPAN_REVISIONS + RECENT_REVISIONS);
  index(made.world);
  return made;
}

test("a rare word costs one bucket for each span, not one for each segment", () => {
  const { world, anna, crowdRoom } = oldNeedle(6);
  crowdRoom();
  const get = vi.spyOn(StatementSync.prototype, "get");
  onTestFinished(() => get.mockRestore());
  expect(found(world, anna, "needle")).toEqual(["needle in hay"]);
  const statements = get.mock.contexts as StatementSync[];
  expect(statements.filter((one) => one.sourceSQL.includes("buckets")).length).toBeLessThan(48);
});

test("a page that is cut short by its bound ends at the same place, whatever hidden rooms say", () => {
  const tokens = ["needle", "thimble"].map((hiddenWord) => {
    const { world, anna, crowdRoom } = chat();
    const bert = world.register("bert");
    const hiddenId = world.room(bert, "Hidden", RoomVisibility.ROOM_VISIBILITY_PRIVATE);
    for (let id = 1_000; id < SPAN_REVISIONS; id += 2_048) {
      passTo(world, id);
      world.send(bert, hiddenId, hiddenWord);
    }
    passTo(world, SPAN_REVISIONS + RECENT_REVISIONS);
    index(world);
    crowdRoom();
    // As many segments as a chat of 40 million messages has.
    world.db.exec(`
      WITH RECURSIVE ids(id) AS (VALUES (1) UNION SELECT id + 6 FROM ids WHERE id < 60000)
      REPLACE INTO search_segments (first_id, last_id, is_full, checksum)
      SELECT id, id + 5, 1, 0 FROM ids`);
    return pageOf(world.db, anna, "needle").nextPageToken;
  });
  expect(tokens[0]).not.toBe("");
  expect(tokens[1]).toBe(tokens[0]);
});

test("an edit is found at once, and the old word leaves the summary with the old text", () => {
  const { world, anna, roomId, crowdRoom } = oldNeedle(1);
  const whole = summaryBuckets(world);
  const edit = { roomId, seq: 1, body: "thimble in hay", expectedVersion: 0 };
  world.ok(editCommand({ ...edit, requestId: world.id() }, anna));
  expect(isInFile(world, "needle")).toBe(false);
  crowdRoom();
  expect(found(world, anna, "thimble")).toEqual(["thimble in hay"]);
  index(world);
  expect(summaryBuckets(world)).toBe(whole);
  expect(found(world, anna, "thimble")).toEqual(["thimble in hay"]);
});

test("the words of many deleted messages leave the summary, also across the edge of a span", () => {
  const { world, anna, roomId } = chat();
  passTo(world, SPAN_REVISIONS - 10);
  const seqs = Array.from({ length: 20 }, (_, at) => at + 1);
  for (const _ of seqs) world.send(anna, roomId, "needle");
  passTo(world, 2 * SPAN_REVISIONS + RECENT_REVISIONS);
  index(world);
  const whole = summaryBuckets(world);
  world.ok(deleteCommand({ roomId, seqs, requestId: world.id() }, anna));
  expect(isInFile(world, "needle")).toBe(false);
  index(world);
  expect(summaryBuckets(world)).toBe(whole);
});

test("a file that 0.3.0 may still get has no summary, since it would not patch one", () => {
  const { world } = oldNeedle(1, { isUpgraded: false });
  expect(summaryBuckets(world)).toBe(0);
  world.upgrade();
  world.reopen();
  index(world);
  expect(summaryBuckets(world)).toBeGreaterThan(0);
});

test.for([
  "UPDATE search_buckets SET terms = zeroblob(length(terms)) WHERE id < 0",
  "DELETE FROM search_buckets WHERE id < 0; DELETE FROM search_segments WHERE first_id = 1",
  "DELETE FROM search_buckets WHERE id < 1000",
  "UPDATE search_segments SET first_id = first_id + 1",
  "UPDATE search_segments SET last_id = 1",
])("damage hides no message, and is not built into a summary: %s", (damage) => {
  const { world, anna } = oldNeedle(1);
  world.db.exec(damage);
  const everyPage = () => {
    const bodies = [];
    for (let page = pageOf(world.db, anna, "needle"); ; ) {
      bodies.push(...page.hits.map(({ message }) => message?.body));
      if (page.nextPageToken === "") return bodies;
      page = pageOf(world.db, anna, "needle", page.nextPageToken);
    }
  };
  expect(everyPage()).toEqual(["needle in hay"]);
  world.reopen();
  index(world);
  expect(everyPage()).toEqual(["needle in hay"]);
});

test("a stale index's summary is not believed", () => {
  const { world, anna } = oldNeedle(1);
  world.db.exec("UPDATE messages SET body = 'thimble'; UPDATE meta SET search_followed = 0");
  world.reopen();
  world.machine.index();
  index(world);
  expect([found(world, anna, "thimble"), isInFile(world, "needle")]).toEqual([["thimble"], false]);
});

test("the same as a naive scan finds, wherever the words stand in their blocks", async () => {
  const WORDS = ["ant", "antler", "bee", "cow"];
  const message = fc.record({
    block: fc.oneof(fc.integer({ min: 1, max: 66 }), fc.constantFrom(31, 32, 33, 64)),
    offset: fc.oneof(fc.integer({ min: -2, max: 1 }), fc.nat(2_000)),
    words: fc.subarray(WORDS, { minLength: 1 }),
  });
  const property = fc.property(fc.array(message, { minLength: 5, maxLength: 30 }), (messages) => {
    const { world, anna, roomId, crowdRoom } = chat();
    const placed = messages.map((one) => ({ ...one, id: one.block * 2_048 + one.offset }));
    const bodies = placed
      .sort((x, y) => x.id - y.id)
      .map(({ id, words }, at) => {
        passTo(world, id - 1);
        const body = `${words.join(" ")} ${at}`;
        world.send(anna, roomId, body);
        return body;
      })
      .reverse();
    passTo(world, world.revision + RECENT_REVISIONS);
    index(world);
    for (const change of [() => {}, crowdRoom]) {
      change();
      for (const query of ["antler", "bee", "bee cow", "ant*", "cow from:anna"]) {
        const words = query.replace(/\*| from:anna/, "").split(" ");
        const expected = bodies.filter((body) => words.every((word) => body.includes(word)));
        expect(found(world, anna, query)).toEqual(expected);
      }
    }
  });
  await fc.assert(property, { numRuns: 5 });
});

test.for([
  [
    "the parts of compounds",
    "Vertrag",
    "Kaufvertrag",
    "Mietverträge",
    "Werkvertrag",
    "Arbeitsvertrag",
    "Leihvertrag",
  ],
  ["Arabic forms", "مشروع", "المشروع", "بالمشروعات", "ومشروع", "للمشروع", "كالمشروع"],
] as const)(
  "a reader finds %s in few buckets, also those of later edits and sends",
  ([, word, ...forms]) => {
    const [first, edited, sent, sentLater, editedLast] = forms;
    const { world, anna, roomId, crowdRoom } = oldNeedle(1);
    const reader = new ChatReader(world.db);
    world.room(anna, "Other");
    const search = (query: string = word) => {
      crowdRoom();
      const fields = messageOf(SearchRequest, { query, wordForms: "de" });
      const request = SearchRequest.encode(fields).finish();
      const answer = reader.read({ kind: "operation", operation: "search", request, ...anna });
      if (answer.kind !== "response") throw new Error(`the search is ${answer.kind}`);
      return SearchResponse.decode(answer.response).hits.map(({ message }) => message?.body);
    };
    const edit = (seq: number, body: string, expectedVersion = 0) =>
      world.ok(editCommand({ roomId, seq, body, expectedVersion, requestId: world.id() }, anna));
    edit(1, first);
    index(world);
    expect(search()).toEqual([first]);
    edit(1, edited, 1);
    expect(search(`${word} in:Other`)).toEqual([]);
    expect(search()).toEqual([edited]);
    // The last segment grows, and then one reaches into the next span.
    const bodies: string[] = [edited];
    const later = { [sent]: world.revision, [sentLater]: 4 * SPAN_REVISIONS - 1 };
    for (const [body, revision] of Object.entries(later)) {
      passTo(world, revision);
      world.send(anna, roomId, body);
      passTo(world, world.revision + 300);
      index(world);
      bodies.unshift(body);
      expect(search()).toEqual(bodies);
    }
    const get = vi.spyOn(StatementSync.prototype, "get");
    onTestFinished(() => get.mockRestore());
    search();
    const statements = get.mock.contexts as StatementSync[];
    expect(statements.filter((one) => one.sourceSQL.includes("buckets")).length).toBeLessThan(128);

    // More changes than a search follows one by one.
    for (let n = 0; n < 70; n += 1) edit(world.send(anna, roomId, "x").seq, "hay ".repeat(4_000));
    edit(1, editedLast, 2);
    index(world);
    expect(search()).toEqual(bodies.with(-1, editedLast));
  },
);
