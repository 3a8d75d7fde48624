// Search finds exactly the visible matches, however far behind the index is.
import { readFileSync } from "node:fs";
import { DatabaseSync, StatementSync } from "node:sqlite";
import { gunzipSync } from "node:zlib";
import {
  BlockList,
  Command,
  LIMITS,
  MentionList,
  messageOf,
  SearchRequest,
  SearchResponse,
} from "@parley/protocol";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { IS_SOAK } from "../../../../../tests/harness/soak.ts";
import { arbitraryCuts, arbitraryLog, asEntries, cut } from "../../../test/arbitrary-log.ts";
import {
  blockCommand,
  deleteCommand,
  deleteRoomCommand,
  editCommand,
  inviteMemberCommand,
  joinRoomCommand,
  leaveRoomCommand,
  openDirectCommand,
  pinCommand,
  reactCommand,
  removeMemberCommand,
  sendCommand,
  uploadCommand,
} from "../../../test/commands.ts";
import { HOUR_MS, START_MS, World } from "../../../test/world.ts";
import type { Actor } from "../../access/actor.ts";
import { ChatMachine } from "../../machine/machine.ts";
import { ChatReader } from "../../machine/reader.ts";
import { SEARCH_TABLES, SEGMENT_REVISIONS } from "../../search/segments.ts";
import { UNICODE_MARKS, unicodeMark } from "../../search/unicode.ts";
import { mentionsIn } from "./mentions.ts";

function ask(db: DatabaseSync, accountId: number, fields: Partial<SearchRequest>) {
  const request = SearchRequest.encode(messageOf(SearchRequest, fields)).finish();
  const query = {
    kind: "operation",
    operation: "search",
    request,
    accountId,
    sessionId: 0,
  } as const;
  const answer = new ChatReader(db).read(query);
  if (answer.kind === "refused") return answer.error;
  if (answer.kind !== "response") throw new Error(`the search is ${answer.kind}`);
  return SearchResponse.decode(answer.response);
}

function pageOf(db: DatabaseSync, accountId: number, fields: Partial<SearchRequest>) {
  const answer = ask(db, accountId, fields);
  if ("reason" in answer) throw new Error(answer.message);
  return answer;
}

/** Returns a function that puts the index back as it is now. */
function keepIndex(db: DatabaseSync) {
  const tables = Object.keys(SEARCH_TABLES);
  for (const name of tables) db.exec(`CREATE TEMP TABLE old_${name} AS SELECT * FROM ${name}`);
  return () => {
    for (const name of tables) {
      db.exec(`DELETE FROM ${name}; INSERT INTO ${name} SELECT * FROM old_${name}`);
      db.exec(`DROP TABLE old_${name}`);
    }
  };
}

/** All pages of a search together. */
function hitsOf(db: DatabaseSync, accountId: number, query: string, pageSize = 50) {
  const hits: SearchResponse["hits"] = [];
  for (let pageToken = "", pages = 0; pages < 1_000; pages += 1) {
    const page = pageOf(db, accountId, { query, pageSize, pageToken });
    hits.push(...page.hits);
    pageToken = page.nextPageToken;
    if (pageToken === "") return hits;
  }
  throw new Error("the pages have no end");
}

function bodiesOf(world: World, { accountId }: Actor, query: string): string[] {
  return hitsOf(world.db, accountId, query).map(({ message }) => message?.body ?? "");
}

function reasonOf(world: World, { accountId }: Actor, query: string): string {
  const answer = ask(world.db, accountId, { query });
  return "reason" in answer ? answer.reason : "ok";
}

function trio() {
  const world = new World();
  const anna = world.register("anna");
  const bob = world.register("bob");
  const carol = world.register("carol");
  const roomId = world.room(anna, "General");
  world.ok(joinRoomCommand({ roomId, requestId: world.id() }, bob));
  world.upgrade();
  return { world, anna, bob, carol, roomId };
}

test("words, phrases, beginnings; letter case and accents do not matter; the newest first", () => {
  const { world, anna, bob, roomId } = trio();
  world.send(anna, roomId, "The Café is open");
  world.send(bob, roomId, "is the cafe open?");
  world.send(anna, roomId, "opening hours of the café-bar");
  for (const isIndexed of [false, true]) {
    if (isIndexed) world.machine.index();
    expect(bodiesOf(world, bob, "CAFE")).toEqual([
      "opening hours of the café-bar",
      "is the cafe open?",
      "The Café is open",
    ]);
    expect(bodiesOf(world, bob, "is open cafe")).toHaveLength(2);
    expect(bodiesOf(world, bob, '"cafe open"')).toEqual(["is the cafe open?"]);
    expect(bodiesOf(world, bob, "cafe-bar")).toEqual(["opening hours of the café-bar"]);
    expect(bodiesOf(world, bob, "open*")).toHaveLength(3);
    expect(bodiesOf(world, bob, "cafe ope")).toHaveLength(3);
    expect(bodiesOf(world, bob, "ope cafe")).toEqual([]);
    expect(bodiesOf(world, bob, '"ope"')).toEqual([]);
    expect(bodiesOf(world, bob, "r4")).toEqual([]);
  }
});

test("a word is found in every script, with and without its marks, and within sentences that have no spaces", () => {
  const { world, anna, roomId } = trio();
  const found: Record<string, readonly string[]> = {
    "Καλημέρα σε όλους": ["καλημερα", "ΚΑΛΗΜΕΡΑ", "ΌΛΟΥΣ", "ολους", "καλημ"],
    "Ещё раз спасибо": ["еще", "ЕЩЁ", "спас"],
    "мой за́мок": ["замок", "мой"],
    "مُحَمَّد كَتَبَ إلى الأســرة ٣٦٩٩": ["محمد", "كتب", "الاسره", "الأسرة", "3699"],
    "שָׁלוֹם לכולם": ["שלום", "לכו"],
    "Łódź, Gdańsk": ["lodz", "ŁÓDŹ", "Łódź", "gdan"],
    smørrebrød: ["smorrebrod", "SMØRREBRØD"],
    smorrebrod2: ["smørrebrød2"],
    "Große Straße": ["strasse", "STRASSE", "STRAẞE", "straß", "grosse"],
    "Đà Nẵng": ["da nang", "đà nẵng"],
    "İstanbul, Isparta, ılık": ["istanbul", "ISTANBUL", "ısparta", "ilik"],
    "Ísafjörður, Þór": ["isafjordur", "thor", "þór"],
    "हिन्दी फ़ाइल हँसना": ["हिन्दी", "फाइल", "हंसना", "हिन्"],
    "我家在上海东边。": ["上海", "我家", "东边", "海"],
    "病院は機能していない、コーヒー": ["機能", "ｺｰﾋｰ", "病院 ない"],
    ภาษาไทยง่ายนิดเดียว: ["ไทย", "ภาษา", "นิด"],
    "ພາສາລາວ ភាសាខ្មែរ မြန်မာဘာသာ": ["ລາວ", "ខ្មែរ", "ဘာသာ"],
    "사진파일을 보내": ["파일", "파이", "사진", "파일 보내"],
    안녕ㅠㅠ: ['"안녕"', "ㅠㅠ"],
    "ＰＬＴ－３６９９ ＡＢＣ": ["plt-3699", "abc", "3699"],
  };
  for (const body of Object.keys(found)) world.send(anna, roomId, body);
  for (const isIndexed of [false, true]) {
    if (isIndexed) world.machine.index();
    for (const [body, queries] of Object.entries(found)) {
      for (const query of queries) {
        for (const form of ["NFC", "NFD"] as const) {
          const bodies = bodiesOf(world, anna, query.normalize(form));
          expect([query, form, bodies]).toEqual([query, form, expect.arrayContaining([body])]);
        }
      }
    }
    // Other letters, not the same one with a mark.
    expect(bodiesOf(world, anna, "мои")).toEqual([]);
    expect(bodiesOf(world, anna, "海上")).toEqual([]);
    expect(bodiesOf(world, anna, '"파이"')).toEqual([]);
  }
});

test("words are found with and without their apostrophes and half-spaces", () => {
  const { world, anna, roomId } = trio();
  const groups = [
    ["I don't know", "I don’t know", "I dont know"],
    ["می\u200cخواهم بروم", "میخواهم بروم"],
    ["by e-mail only", "by email only"],
  ];
  const others = ["à l'école", "Ann's cake", "می خواهم", "hello", "海 isn't"];
  for (const body of [...groups.flat(), ...others]) world.send(anna, roomId, body);
  for (const isIndexed of [false, true]) {
    if (isIndexed) world.machine.index();
    const found = (query: string) => bodiesOf(world, anna, query).toReversed();
    for (const group of groups) {
      for (const body of group) expect([found(body), found(`"${body}"`)]).toEqual([group, group]);
    }
    expect(found("don´t")).toEqual(groups[0]);
    expect(found("ecole")).toEqual(["à l'école"]);
    expect(found("ann cake")).toEqual(["Ann's cake"]);
    expect(found('"می\u200cخواهم"')).toEqual([...(groups[1] ?? []), "می خواهم"]);
    expect(found('"海 isnt"')).toEqual(["海 isn't"]);
    expect(found("he'll")).toEqual([]);
  }
});

test("a hit says where the words are, in UTF-16 code units", () => {
  const { world, anna, roomId } = trio();
  const body = "👍 Café, and two words: two\u0301 words";
  world.send(anna, roomId, body);
  const marked = (query: string) =>
    hitsOf(world.db, anna.accountId, query)[0]?.ranges.map(({ start, end }) =>
      body.slice(start, end),
    );
  expect(marked("cafe and")).toEqual(["Café", "and"]);
  expect(marked('"two words"')).toEqual(["two words", "two\u0301 words"]);
  expect(marked("wor* from:anna")).toEqual(["words", "words"]);
  expect(marked("and caf")).toEqual(["Café", "and"]);
  expect(marked("from:anna")).toEqual([]);
  expect(marked('ca* café "two words" two')).toEqual(["Café", "two words", "two\u0301 words"]);
  world.send(anna, roomId, "many ".repeat(100));
  expect(hitsOf(world.db, anna.accountId, "many")[0]?.ranges).toHaveLength(LIMITS.searchRangesMax);
});

test("filters: who, where, when, and what a message has", () => {
  const { world, anna, bob, carol, roomId } = trio();
  const attic = world.room(bob, "The Attic");
  world.ok(openDirectCommand({ requestId: world.id() }, anna, bob.accountId));
  const direct = world.revision;
  world.send(anna, roomId, "one https://example.org/path");
  world.send(bob, attic, "two");
  world.send(bob, direct, "three");
  world.nowMs += 24 * HOUR_MS;
  world.send(bob, roomId, "four", {});
  const mentions = mentionsIn({ body: "five @anna" }, 0, world.accessCache);
  const parts = {
    roomId,
    replyToSeq: 0,
    threadRootSeq: 0,
    clientMessageId: "five",
    afterClientMessageId: "",
    clientFileIds: [],
  };
  world.ok(sendCommand({ ...parts, body: "five @anna" }, bob, mentions));
  world.ok(pinCommand({ roomId, seq: 2, pinned: true, requestId: world.id() }, anna));
  const reaction = { roomId, seq: 1, emoji: "👍", add: true, requestId: world.id() };
  world.ok(reactCommand(reaction, bob));
  const day = new Date(START_MS).toISOString().slice(0, 10);
  for (const isIndexed of [false, true]) {
    if (isIndexed) world.machine.index();
    expect(bodiesOf(world, bob, "from:@anna")).toEqual(["one https://example.org/path"]);
    expect(bodiesOf(world, bob, "from:ANNA from:bob")).toHaveLength(5);
    expect(bodiesOf(world, bob, 'in:"the attic"')).toEqual(["two"]);
    expect(bodiesOf(world, bob, "in:@anna")).toEqual(["three"]);
    expect(bodiesOf(world, bob, "in:#general from:bob")).toEqual(["five @anna", "four"]);
    expect(bodiesOf(world, bob, 'in:@anna in:"The Attic"')).toEqual(["three", "two"]);
    expect(bodiesOf(world, bob, "has:link")).toEqual(["one https://example.org/path"]);
    expect(bodiesOf(world, bob, "has:pin")).toEqual(["four"]);
    expect(bodiesOf(world, bob, "has:reaction one")).toHaveLength(1);
    expect(bodiesOf(world, anna, "has:mention")).toEqual(["five @anna"]);
    expect(bodiesOf(world, bob, "has:mention")).toEqual([]);
    for (const blocked of [true, false]) {
      world.ok(blockCommand({ blocked, requestId: world.id() }, anna, bob.accountId));
      expect(bodiesOf(world, anna, "has:mention")).toEqual(blocked ? [] : ["five @anna"]);
      expect(bodiesOf(world, anna, "five")).toEqual(["five @anna"]);
    }
    expect(bodiesOf(world, bob, `after:${day}`)).toEqual(["five @anna", "four"]);
    expect(bodiesOf(world, bob, `before:${day}`)).toEqual([]);
    const next = new Date(START_MS + 24 * HOUR_MS).toISOString().slice(0, 10);
    expect(bodiesOf(world, bob, `before:${next} t*`.replace("t*", "tw*"))).toEqual(["two"]);
    // Carol is in no room; a public one's messages may be read before joining, where she names it.
    expect(bodiesOf(world, carol, "one")).toEqual([]);
    expect(bodiesOf(world, carol, "one in:General")).toHaveLength(1);
  }
  expect(reasonOf(world, carol, "in:@bob")).toBe("ROOM_NOT_FOUND");
  expect(reasonOf(world, bob, "in:nowhere")).toBe("ROOM_NOT_FOUND");
  expect(reasonOf(world, bob, "from:nobody")).toBe("ACCOUNT_NOT_FOUND");
  expect(reasonOf(world, bob, `from:${"x".repeat(500)}`)).toBe("ACCOUNT_NOT_FOUND");
  expect(reasonOf(world, bob, "👍")).toBe("INVALID_ARGUMENT");
});

test("what one may no longer see is no longer found: edited, deleted, left, kicked, banned, room deleted", () => {
  const { world, anna, bob, roomId } = trio();
  const secret = world.room(anna, "Secret", 2);
  world.send(bob, roomId, "early words");
  world.send(bob, roomId, "late words");
  world.send(anna, secret, "secret words");
  world.machine.index();
  expect(bodiesOf(world, bob, "words")).toEqual(["late words", "early words"]);
  expect(reasonOf(world, bob, "in:Secret")).toBe("ROOM_NOT_FOUND");
  const edit = { roomId, seq: 2, body: "other text", expectedVersion: 0, requestId: world.id() };
  world.ok(editCommand(edit, bob));
  world.ok(deleteCommand({ roomId, seqs: [1], requestId: world.id() }, bob));
  for (const isIndexed of [false, true]) {
    if (isIndexed) world.machine.index();
    expect(bodiesOf(world, bob, "words")).toEqual([]);
    expect(bodiesOf(world, bob, "text")).toEqual(["other text"]);
  }
  const kick = { roomId, username: "bob", ban: false, requestId: world.id() };
  world.ok(removeMemberCommand(kick, anna, bob.accountId));
  expect(bodiesOf(world, bob, "text")).toEqual([]);
  // It is a public room, and its history too may be read again.
  expect(bodiesOf(world, bob, "text in:General")).toEqual(["other text"]);
  world.ok(removeMemberCommand({ ...kick, ban: true, requestId: world.id() }, anna, bob.accountId));
  expect(reasonOf(world, bob, "text in:General")).toBe("BANNED");
  world.ok(deleteRoomCommand({ roomId, requestId: world.id() }, anna));
  expect(bodiesOf(world, anna, "text")).toEqual([]);
  expect(bodiesOf(world, anna, "words")).toEqual(["secret words"]);
  const leave = leaveRoomCommand({ roomId: secret, requestId: world.id() }, anna);
  if (world.reason(leave) === "ok") expect(bodiesOf(world, anna, "words")).toEqual([]);
});

test("a deleted message's words leave the file with it", () => {
  const { world, anna, roomId } = trio();
  const has = (text: string) => Buffer.from(world.db.serialize()).includes(text);
  world.db.exec("PRAGMA secure_delete = ON");
  for (let n = 0; n < 40; n += 1) world.send(anna, roomId, `ordinary talk ${n}`);
  world.send(anna, roomId, "the xylophone");
  world.machine.index();
  expect(has("xylophone")).toBe(true);
  world.ok(deleteCommand({ roomId, seqs: [41], requestId: world.id() }, anna));
  expect(has("xylophone")).toBe(false);
  expect(bodiesOf(world, anna, "talk")).toHaveLength(40);
  const edit = { roomId, seq: 1, body: "the zither", expectedVersion: 0, requestId: world.id() };
  world.ok(editCommand(edit, anna));
  expect(bodiesOf(world, anna, "zither")).toEqual(["the zither"]);
  world.ok(editCommand({ ...edit, body: "the", expectedVersion: 1, requestId: world.id() }, anna));
  expect(has("zither")).toBe(false);
  expect(world.machine.indexingDue).toBe(false);
});

test("pages continue where the last one ended, whatever is written meanwhile; a token fits its search alone", () => {
  const { world, anna, bob, roomId } = trio();
  for (let n = 1; n <= 7; n += 1) world.send(anna, roomId, `message ${n}`);
  world.machine.index();
  for (let n = 8; n <= 10; n += 1) world.send(anna, roomId, `message ${n}`);
  const seqs = (page: SearchResponse) => page.hits.map(({ message }) => message?.seq);
  const first = pageOf(world.db, anna.accountId, { query: "message", pageSize: 4 });
  expect(seqs(first)).toEqual([10, 9, 8, 7]);
  world.send(anna, roomId, "message 11");
  const fields = { query: "message", pageSize: 6, pageToken: first.nextPageToken };
  const second = pageOf(world.db, anna.accountId, fields);
  expect(seqs(second)).toEqual([6, 5, 4, 3, 2, 1]);
  expect(second.nextPageToken).toBe("");
  const refusal = (accountId: number, more: Partial<SearchRequest>) => {
    const answer = ask(world.db, accountId, { ...fields, ...more });
    return "reason" in answer ? answer.reason : "ok";
  };
  expect(refusal(anna.accountId, {})).toBe("ok");
  expect(refusal(bob.accountId, {})).toBe("INVALID_ARGUMENT");
  expect(refusal(anna.accountId, { query: "messages" })).toBe("INVALID_ARGUMENT");
  expect(refusal(anna.accountId, { pageToken: "7" })).toBe("INVALID_ARGUMENT");
  expect(refusal(anna.accountId, { pageSize: 51 })).toBe("INVALID_ARGUMENT");
});

test("P11: a page looks at so many messages and no more, and the search goes on with the next one", () => {
  const { world, anna, bob, roomId } = trio();
  const alone = world.room(bob, "Alone");
  for (let n = 0; n < 70; n += 1) world.room(anna, `Room ${n}`);
  world.send(anna, roomId, "needle");
  world.sendAll(bob, alone, Array(5_100).fill("hay 🌾"));
  const page = pageOf(world.db, bob.accountId, { query: "needle" });
  expect(page.hits).toEqual([]);
  expect(page.nextPageToken).not.toBe("");
  expect(bodiesOf(world, bob, "needle")).toEqual(["needle"]);
  while (world.machine.indexingDue) world.machine.index();
  expect(pageOf(world.db, bob.accountId, { query: "needle" })).toMatchObject({
    nextPageToken: "",
    hits: [{ message: { body: "needle" } }],
  });
  // What everybody says, where the searcher is not.
  expect(pageOf(world.db, anna.accountId, { query: "hay" })).toMatchObject({
    hits: [],
    nextPageToken: "",
  });
});

test("no page tells what hidden, deleted or others' messages say", () => {
  const { world, anna, bob } = trio();
  const [roomId, elsewhere] = [world.room(anna, "Board", 2), world.room(anna, "Other", 2)];
  world.send(anna, roomId, "floored é");
  world.send(anna, elsewhere, "foreign é");
  world.ok(inviteMemberCommand({ roomId, requestId: world.id() }, anna, bob.accountId));
  const { seq } = world.send(anna, roomId, "deleted é");
  // These use up a page's budget, so one more candidate would give it a token.
  const guesses = "floored foreign deleted absent ".padEnd(LIMITS.bodyBytesMax, ".");
  for (let n = 0; n < 64; n += 1) world.send(bob, roomId, guesses);
  world.ok(deleteCommand({ roomId, seqs: [seq], requestId: world.id() }, anna));
  const tokensOf = () =>
    ["floored", "foreign", "deleted", "absent"].map(
      (word) => pageOf(world.db, bob.accountId, { query: `"${word} ${word}"` }).nextPageToken,
    );
  expect(tokensOf()).toEqual(["", "", "", ""]);
  while (world.machine.indexingDue) world.machine.index();
  expect(tokensOf()).toEqual(["", "", "", ""]);
  world.send(bob, roomId, guesses);
  expect(tokensOf()).not.toContain("");
});

test("P11: a page sifts so many revisions and no more, and ends at none of the messages", () => {
  const { world, anna, roomId } = trio();
  world.send(anna, roomId, "needle");
  const command = new Uint8Array(0);
  const first = world.revision + 1;
  world.machine.apply(
    Array.from({ length: 140_000 }, (_, at) => ({ index: first + at, term: 1, command })),
  );
  world.machine.commit();
  const { hits, nextPageToken } = pageOf(world.db, anna.accountId, { query: "needle" });
  expect([hits, nextPageToken.slice(16)]).toEqual([[], `${world.revision + 1 - 131_072}`]);
  expect(bodiesOf(world, anna, "needle")).toEqual(["needle"]);
});

/** Adds so many full segments without a message. */
function passSegments(world: World, count: number): void {
  const [first, command] = [world.revision + 1, new Uint8Array(0)];
  const length = count * SEGMENT_REVISIONS;
  world.machine.apply(Array.from({ length }, (_, at) => ({ index: first + at, term: 1, command })));
  while (world.machine.indexingDue) world.machine.index();
}

test.each([
  { few: "its rooms", query: "needle", moreMessages: 0 },
  { few: "its author", query: "needle from:anna", moreMessages: 100_000 },
])("a search skips the segments that have none of the few messages of $few", (row) => {
  const { world, anna, roomId } = trio();
  world.send(anna, roomId, "needle one");
  passSegments(world, 2);
  world.send(anna, roomId, "needle two");
  world.send(anna, roomId, "hay");
  passSegments(world, 60);
  world.send(anna, roomId, "needle three");
  world.db.exec(`UPDATE rooms SET last_seq = last_seq + ${row.moreMessages}`);
  const get = vi.spyOn(StatementSync.prototype, "get");
  onTestFinished(() => get.mockRestore());
  expect(bodiesOf(world, anna, row.query)).toEqual(["needle three", "needle two", "needle one"]);
  const statements = get.mock.contexts as StatementSync[];
  expect(statements.filter((one) => one.sourceSQL.includes("buckets")).length).toBeLessThan(40);
});

test("P11: a stale index goes a slice at a time, and nothing of it stays", () => {
  const { world, anna, roomId } = trio();
  passSegments(world, 4);
  world.send(anna, roomId, "bygone");
  world.machine.index();
  world.db.exec(`PRAGMA secure_delete = ON; UPDATE messages SET body = 'newer';
    UPDATE meta SET search_followed = 0`);
  const hasBygone = () => Buffer.from(world.db.serialize()).includes("bygone");
  world.reopen();
  world.machine.index();
  expect([hasBygone(), bodiesOf(world, anna, "bygone")]).toEqual([true, []]);
  while (world.machine.indexingDue) world.machine.index();
  expect([hasBygone(), bodiesOf(world, anna, "newer")]).toEqual([false, ["newer"]]);
});

test("a file that a program without an index has written gets one, whole, in slices", () => {
  const { world, anna, roomId } = trio();
  for (let n = 1; n <= 600; n += 1) world.send(anna, roomId, `message ${n} `.padEnd(1_000, "."));
  while (world.machine.indexingDue) world.machine.index();
  // As such a program leaves it: what it applies is not noted.
  const kept = world.db.prepare("SELECT search_indexed, search_followed FROM meta").get();
  const restoreIndex = keepIndex(world.db);
  world.ok(deleteCommand({ roomId, seqs: [1], requestId: world.id() }, anna));
  const edit = { roomId, seq: 2, body: "edited", expectedVersion: 0, requestId: world.id() };
  world.ok(editCommand(edit, anna));
  world.send(anna, roomId, "message 601");
  world.db.exec(
    `UPDATE meta SET search_indexed = ${kept?.search_indexed}, search_followed = ${kept?.search_followed}`,
  );
  restoreIndex();
  world.machine = ChatMachine.open(world.db);
  const check = () => {
    expect(bodiesOf(world, anna, "message")).toHaveLength(599);
    expect(bodiesOf(world, anna, "message 2")).toEqual([]);
    expect(bodiesOf(world, anna, "edited")).toEqual(["edited"]);
  };
  check();
  world.send(anna, roomId, "another");
  check();
  let slices = 0;
  for (; world.machine.indexingDue; slices += 1) {
    world.machine.index();
    check();
    if (slices === 1) world.machine = ChatMachine.open(world.db);
  }
  expect(slices).toBeGreaterThan(1);
  // And one whose tables are older than the index.
  const older = new DatabaseSync(":memory:");
  older.deserialize(world.db.serialize());
  older.exec(`DROP TABLE search_segments; DROP TABLE search_buckets;
    UPDATE meta SET search_followed = applied_index`);
  const machine = ChatMachine.open(older);
  expect(machine.indexingDue).toBe(true);
  while (machine.indexingDue) {
    expect(hitsOf(older, anna.accountId, "message")).toHaveLength(599);
    machine.index();
  }
  expect(hitsOf(older, anna.accountId, "message")).toHaveLength(599);
  expect(machine.stateHash(0)).toEqual(world.machine.stateHash(0));
});

test("a file of a program with the older index gets this one, and that program makes its own anew when it comes back", () => {
  // A file with the older index, in which one message was then deleted and one edited. Both lanes
  // of its hash are negative, as in one file of four.
  const db = new DatabaseSync(":memory:");
  db.deserialize(
    gunzipSync(readFileSync(new URL("../../../test/older-index.db.gz", import.meta.url))),
  );
  const has = (text: string) => Buffer.from(db.serialize()).includes(text);
  const ANNA = 1;
  const check = () => {
    const found = ["καλημερα", "上海", "lodz", "CAFE", "καλησπερα", "message", "xylophone"].map(
      (query) => hitsOf(db, ANNA, query).length,
    );
    expect(found).toEqual([1, 1, 1, 1, 1, 2, 0]);
  };
  db.exec("PRAGMA secure_delete = ON");
  const machine = ChatMachine.open(db);
  const hash = machine.stateHash(0);
  expect(has("xylophone")).toBe(true);
  check();
  expect(machine.indexingDue).toBe(true);
  machine.index();
  expect(machine.indexingDue).toBe(false);
  check();
  expect(has("xylophone")).toBe(false);
  expect(machine.stateHash(0)).toEqual(hash);
  // It trusts an index that reached the applied index, and creates missing tables.
  const names = db.prepare("SELECT name FROM sqlite_schema WHERE name GLOB 'search_index*'");
  expect(names.all()).toEqual([]);
  const meta = db.prepare("SELECT search_followed <> applied_index AS isOther FROM meta");
  expect(meta.get()).toEqual({ isOther: 1 });
});

test.for([
  ["another version of Unicode", "search_followed + 1"],
  ["the word rules of 0.2.0", `-1 - applied_index * ${UNICODE_MARKS} - ${unicodeMark()}`],
])("an index that was made with %s is made anew", ([, mark]) => {
  const { world, anna, roomId } = trio();
  world.send(anna, roomId, "older");
  world.machine.index();
  // To that version the text had another word, and its mark is another one.
  world.db.exec(`UPDATE messages SET body = 'newer';
    UPDATE meta SET search_followed = ${mark}`);
  world.reopen();
  expect(bodiesOf(world, anna, "newer")).toEqual(["newer"]);
  while (world.machine.indexingDue) world.machine.index();
  expect(bodiesOf(world, anna, "newer")).toEqual(["newer"]);
});

test.for([
  "UPDATE search_buckets SET terms = zeroblob(length(terms))",
  "DELETE FROM search_buckets",
  "UPDATE search_segments SET first_id = first_id + 1",
  "UPDATE search_segments SET first_id = 1e9",
  "UPDATE search_segments SET last_id = 1",
  "UPDATE search_segments SET last_id = 1e9",
])("a damaged index hides no message and keeps no deleted word: %s", (damage) => {
  const { world, anna, roomId } = trio();
  world.db.exec("PRAGMA secure_delete = ON");
  world.send(anna, roomId, "needle");
  world.machine.index();
  world.db.exec(damage);
  expect(bodiesOf(world, anna, "needle")).toEqual(["needle"]);
  world.reopen();
  while (world.machine.indexingDue) world.machine.index();
  expect(bodiesOf(world, anna, "needle")).toEqual(["needle"]);
  world.ok(deleteCommand({ roomId, seqs: [1], requestId: world.id() }, anna));
  expect(Buffer.from(world.db.serialize()).includes("needle")).toBe(false);
});

test("P11: edits before every slice do not keep new messages out of the index", () => {
  const { world, anna, roomId } = trio();
  for (let seq = 1; seq <= 40; seq += 1) {
    world.send(anna, roomId, "hay ".repeat(4_000));
    const edit = {
      roomId,
      seq: 1,
      body: `v${seq}`,
      expectedVersion: seq - 1,
      requestId: world.id(),
    };
    world.ok(editCommand(edit, anna));
    world.machine.index();
  }
  const lag = world.db.prepare(
    "SELECT count(*) AS n FROM messages m, meta WHERE m.id > search_indexed",
  );
  expect(lag.get()?.n).toBeLessThan(6);
  expect(bodiesOf(world, anna, "hay")).toHaveLength(39);
});

const COVERED = "SELECT sum(last_id - first_id + 1) = max(last_id) AS whole FROM search_segments";

test("P11: an edit of an old message rewrites only the buckets of the words that differ", () => {
  const { world, anna, roomId } = trio();
  for (let n = 0; n < 300; n += 1) world.send(anna, roomId, `${n} bales of hay `.padEnd(900, "."));
  while (world.machine.indexingDue) world.machine.index();
  const changes = () => Number(world.db.prepare("SELECT total_changes() AS n").get()?.n);
  const before = changes();
  const edit = { roomId, seq: 8, body: "7 bales of straw", expectedVersion: 0 };
  world.ok(editCommand({ ...edit, requestId: world.id() }, anna));
  expect(changes() - before).toBeLessThan(10);
  expect(world.machine.indexingDue).toBe(false);
  expect(["7 straw", "7 hay"].map((query) => bodiesOf(world, anna, query).length)).toEqual([1, 0]);
  // For many neighbours, building their segment again is less work.
  const seqs = Array.from({ length: 20 }, (_, at) => at + 1);
  world.ok(deleteCommand({ roomId, seqs, requestId: world.id() }, anna));
  expect(world.machine.indexingDue).toBe(true);
});

test("P11: segments that edits have grown are built again, and stay exact meanwhile", () => {
  const { world, anna, roomId } = trio();
  for (let n = 0; n < 60; n += 1) world.send(anna, roomId, "straw");
  world.machine.index();
  for (let seq = 1; seq <= 40; seq += 1) {
    const words = Array.from({ length: 2_000 }, (_, n) => `${n}x${seq}`);
    const edit = { roomId, seq, body: `needle ${words.join(" ")}`, expectedVersion: 0 };
    world.ok(editCommand({ ...edit, requestId: world.id() }, anna));
  }
  let slices = 0;
  for (; world.machine.indexingDue; slices += 1) {
    if (slices === 3) world.reopen();
    world.machine.index();
    expect(["needle", "straw"].map((word) => bodiesOf(world, anna, word).length)).toEqual([40, 20]);
  }
  expect(slices).toBeGreaterThan(3);
  expect(world.db.prepare(COVERED).get()).toEqual({ whole: 1 });
});

test("P11: deleting much text drops segments, and no batch has to build more than one again", () => {
  const { world, anna, roomId } = trio();
  for (let n = 0; n < 200; n += 1) world.send(anna, roomId, "hay ".padEnd(16_000, "."));
  while (world.machine.indexingDue) world.machine.index();
  const seqs = Array.from({ length: 100 }, (_, at) => 2 * at + 1);
  world.ok(deleteCommand({ roomId, seqs, requestId: world.id() }, anna));
  expect(world.machine.indexingOverdue).toBe(true);
  // The apply thread goes on only after a slice that covered new revisions.
  expect(world.machine.indexSlice()).toBe(0);
  world.machine.commit();
  expect(bodiesOf(world, anna, "hay")).toHaveLength(100);
  while (world.machine.indexingDue) world.machine.index();
  expect(world.db.prepare(COVERED).get()).toEqual({ whole: 1 });
});

test("P11: the index may lag by one segment, of many messages or of much text", () => {
  const { world, anna, bob, roomId } = trio();
  world.machine.index();
  world.send(anna, roomId, "A NEEDLE, @bob: HTTPS://example.org");
  world.sendAll(bob, roomId, Array(3_500).fill("hay"));
  expect([world.machine.indexingDue, world.machine.indexingOverdue]).toEqual([true, false]);
  for (const query of ["needle", "nee*", '"a needle"', "from:@anna", "has:link", "has:mention"]) {
    const { hits, nextPageToken } = pageOf(world.db, bob.accountId, { query });
    expect([hits.length, nextPageToken], query).toEqual([1, ""]);
  }
  for (let n = 0; n < 300; n += 1) world.send(bob, roomId, "сено ".repeat(200));
  expect(world.machine.indexingOverdue).toBe(true);
  world.reopen();
  expect(world.machine.indexingOverdue).toBe(true);
  while (world.machine.indexingOverdue) world.machine.index();
  expect(world.machine.indexingDue).toBe(false);
});

test("a begun word is found once in each message, across segments", () => {
  const { world, anna, roomId } = trio();
  // Texts that are not plain are candidates, whatever they say.
  const sent = Array.from({ length: 8_500 }, (_, n) =>
    n % 100 === 0 ? `needle ${n}` : n % 9 ? "hay" : "сено",
  );
  world.sendAll(anna, roomId, sent);
  const bodies = sent.filter((body) => body.startsWith("needle")).reverse();
  while (world.machine.indexingDue) world.machine.index();
  expect(bodiesOf(world, anna, "need")).toEqual(bodies);
});

test("a member of many rooms finds each message once, however much others say the same", () => {
  const { world, anna, bob } = trio();
  const alone = world.room(bob, "Alone");
  const bodies = Array.from({ length: 12 }, (_, n) => {
    const { body } = world.send(anna, world.room(anna, `Room ${n}`), `hay ${n}`);
    for (let more = 0; more < 63; more += 1) world.send(bob, alone, "hay");
    return body;
  });
  for (let slice = 0; slice < 4; slice += 1) world.machine.index();
  expect(bodiesOf(world, anna, "hay")).toEqual(bodies.toReversed());
  expect(bodiesOf(world, anna, "hay 7")).toEqual(["hay 7"]);
});

test("every word of an ASCII text leaves the index, also before its slice was committed", () => {
  const { world, anna, roomId } = trio();
  const body = Array.from({ length: 127 }, (_, n) => `Ab${String.fromCharCode(n + 1)}c${n}`);
  world.send(anna, roomId, body.join(" "));
  world.machine.indexSlice();
  const deletion = deleteCommand({ roomId, seqs: [1], requestId: world.id() }, anna);
  const command = Command.encode({ ...deletion, stampMs: world.nowMs }).finish();
  world.machine.apply([{ index: world.revision + 1, term: 1, command }]);
  world.machine.index();
  expect(world.db.prepare("SELECT * FROM search_buckets WHERE length(terms) > 0").all()).toEqual(
    [],
  );
});

test.each(["unchanged", "edited", "deleted"])(
  "new messages are indexed from memory just as from the file, with one %s",
  (fate) => {
    const { world, anna, roomId } = trio();
    world.send(anna, roomId, "straw ".repeat(2_700));
    for (let n = 0; n < 4; n += 1) world.send(anna, roomId, `${"hay ".repeat(4_000)}${n}`);
    world.machine.index();
    for (const body of ["first", "needle", "Größe https://example.org"]) {
      world.send(anna, roomId, body);
    }
    const target = { roomId, requestId: world.id() };
    const edit = { ...target, seq: 7, body: "thread", expectedVersion: 0 };
    if (fate === "edited") world.ok(editCommand(edit, anna));
    if (fate === "deleted") world.ok(deleteCommand({ ...target, seqs: [7] }, anna));
    const copy = new DatabaseSync(":memory:");
    copy.deserialize(world.db.serialize());
    ChatMachine.open(copy).index();
    const reads = vi.spyOn(StatementSync.prototype, "iterate");
    onTestFinished(() => reads.mockRestore());
    world.machine.index();
    expect(reads).toHaveBeenCalledTimes(fate === "unchanged" ? 0 : 1);
    const indexIn = (db: DatabaseSync) => db.prepare("SELECT * FROM search_buckets").all();
    expect(indexIn(world.db)).toEqual(indexIn(copy));
    expect(bodiesOf(world, anna, "needle")).toEqual(fate === "unchanged" ? ["needle"] : []);
  },
);

test("a copy carries the index, and goes on from it", () => {
  const { world, anna, roomId } = trio();
  for (let n = 1; n <= 300; n += 1) world.send(anna, roomId, `message ${n}`);
  world.machine.index();
  const copy = new DatabaseSync(":memory:");
  copy.deserialize(world.db.serialize());
  const machine = ChatMachine.open(copy);
  expect(machine.indexingDue).toBe(false);
  expect(copy.prepare("SELECT search_indexed AS n FROM meta").get()?.n).toBeGreaterThan(250);
  const entries = world.log.slice();
  world.send(anna, roomId, "one more");
  machine.apply(world.log.slice(entries.length));
  machine.commit();
  expect(hitsOf(copy, anna.accountId, "one more")).toHaveLength(1);
  machine.index();
  expect(hitsOf(copy, anna.accountId, "one more")).toHaveLength(1);
});

// ---- Against a naive scan

interface Plain {
  readonly id: number;
  readonly roomId: number;
  /** The names that mean its author after `from:`. */
  readonly from: readonly string[];
  readonly words: readonly string[];
  readonly hasReaction: boolean;
  readonly isPinned: boolean;
  readonly hasFiles: boolean;
  readonly mentioned: readonly number[];
}

const NOBODY = new Uint8Array(0);

/** 0 stands for everybody. */
function mentionedIn(list: unknown): readonly number[] {
  const { accountIds, room } = MentionList.decode((list ?? NOBODY) as Uint8Array);
  return room ? [0, ...accountIds] : accountIds;
}

/** By account id: the username, and the display name unless that is somebody's username. */
function namesKnownTo(db: DatabaseSync, accountId: number): Map<number, string[]> {
  const known = db
    .prepare(
      `SELECT a.id, a.username_key, iif(a.deleted, '', lower(a.display_name)) AS display_name
       FROM accounts a JOIN accounts me ON me.id = ?
       WHERE NOT me.guest OR a.id = me.id OR a.deleted OR EXISTS (
         SELECT 1 FROM members own JOIN members other USING (room_id)
         WHERE own.account_id = me.id AND own.role <> 0 AND other.account_id = a.id AND other.role <> 0)`,
    )
    .all(accountId);
  const usernames = new Set(known.map((row) => row.username_key));
  return new Map(
    known.map(({ id, username_key, display_name }) => {
      const names = usernames.has(display_name) ? [username_key] : [username_key, display_name];
      return [Number(id), names.map(String)];
    }),
  );
}

/** Everything that an account may search, the newest first, straight from the tables. */
function scan(db: DatabaseSync, accountId: number): Plain[] {
  const rows = db
    .prepare(
      `SELECT m.id, m.room_id, m.body, m.reactions, m.pinned_revision, m.attachments, m.author_id, m.mentions
       FROM messages m JOIN rooms r ON r.id = m.room_id
       JOIN members w ON w.room_id = m.room_id AND w.account_id = ?
       WHERE m.deleted = 0 AND r.deleted = 0 AND w.role <> 0
         AND (m.seq > w.hidden_up_to_seq OR w.joined_revision <= r.history_opened_revision) ORDER BY m.id DESC`,
    )
    .all(accountId);
  const account = db.prepare("SELECT blocked FROM accounts WHERE id = ?").get(accountId);
  const blocked = BlockList.decode((account?.blocked ?? NOBODY) as Uint8Array).accountIds;
  const names = namesKnownTo(db, accountId);
  return rows.map((row) => ({
    id: Number(row.id),
    roomId: Number(row.room_id),
    from: names.get(Number(row.author_id)) ?? [],
    words: String(row.body)
      .toLowerCase()
      .split(/[^a-z]+/),
    hasReaction: row.reactions !== null,
    isPinned: Number(row.pinned_revision) > 0,
    hasFiles: row.attachments !== null,
    mentioned: blocked.includes(Number(row.author_id)) ? [] : mentionedIn(row.mentions),
  }));
}

type Oracle = (message: Plain, accountId: number) => boolean;
const ORACLES: readonly (readonly [string, Oracle])[] = [
  ["hello", ({ words }) => words.includes("hello")],
  ["you HOW", ({ words }) => words.includes("how") && words.includes("you")],
  ['"are how"', () => false],
  ['"how are"', ({ words }) => words.join(" ").includes("how are")],
  ["hel*", ({ words }) => words.some((word) => word.startsWith("hel"))],
  ["hel has:pin", ({ isPinned, words }) => isPinned && words.includes("hello")],
  ["hello again", ({ words }) => words.includes("hello") && words.includes("again")],
  ["from:anna", ({ from }) => from.includes("anna")],
  ["from:bob bet*", ({ from, words }) => from.includes("bob") && words.includes("better")],
  ["has:reaction", ({ hasReaction }) => hasReaction],
  ["has:pin hello", ({ isPinned, words }) => isPinned && words.includes("hello")],
  ["has:mention", ({ mentioned }, id) => mentioned.includes(id) || mentioned.includes(0)],
  ["has:file", ({ hasFiles }) => hasFiles],
  ["has:link", ({ words }) => words.includes("https")],
];

test("the same as a naive scan finds, for everybody, after any log, however far the index is", async () => {
  let found = 0;
  await fc.assert(
    fc.property(
      arbitraryLog,
      arbitraryCuts,
      fc.array(fc.constantFrom("index", "reopen", "older", "nothing", "nothing"), { minLength: 1 }),
      fc.integer({ min: 1, max: 5 }),
      (commands, cuts, steps, pageSize) => {
        const db = new DatabaseSync(":memory:");
        let machine = ChatMachine.open(db);
        for (const [at, batch] of cut(asEntries(commands), cuts).entries()) {
          const step = steps[at % steps.length];
          const before = db.prepare("SELECT search_followed AS n FROM meta").get()?.n;
          const restoreIndex = step === "older" ? keepIndex(db) : undefined;
          machine.apply(batch);
          machine.commit();
          if (step === "index") machine.index();
          if (step === "older") db.exec(`UPDATE meta SET search_followed = ${before}`);
          restoreIndex?.();
          if (step === "older" || step === "reopen") machine = ChatMachine.open(db);
        }
        for (const accountId of [1, 2, 3, 4]) {
          const messages = scan(db, accountId);
          for (const [query, oracle] of ORACLES) {
            const answer = ask(db, accountId, { query });
            if ("reason" in answer) {
              expect(["ACCOUNT_NOT_FOUND", "UNAUTHENTICATED"]).toContain(answer.reason);
              continue;
            }
            const ids = hitsOf(db, accountId, query, pageSize).map(({ message }) => message?.id);
            const due = messages.filter((message) => oracle(message, accountId));
            expect([accountId, query, ids]).toEqual([accountId, query, due.map(({ id }) => id)]);
            found += ids.length;
          }
        }
        expect(machine.recomputeHash()).toBe(machine.stateHash(0)?.hash);
      },
    ),
    { numRuns: IS_SOAK ? 60 : 15 },
  );
  expect(found).toBeGreaterThan(0);
});

test("the names of files are matched on request, and leave the file with their message", () => {
  const { world, anna, roomId } = trio();
  const names = ["notes.txt", "Quarterly-report-2026.pdf"];
  for (const name of names) {
    const file = { clientFileId: name.slice(0, 5), name, size: 1, sha256: new Uint8Array(32) };
    world.ok(
      uploadCommand(
        { ...file, offset: 0, data: new Uint8Array(1), preview: new Uint8Array() },
        anna,
      ),
    );
  }
  world.send(anna, roomId, "as promised", { clientFileIds: ["notes", "Quart"] });
  const hits = (query: string, fileNames = true) =>
    pageOf(world.db, anna.accountId, { query, fileNames }).hits;
  for (const isIndexed of [false, true]) {
    if (isIndexed) world.machine.index();
    for (const query of ["quarterly", "Quarterly-report-2026.pdf", "has:file repo"]) {
      expect(hits(query), query).toHaveLength(1);
      expect(hits(query, false), query).toEqual([]);
    }
    const inFiles = { files: [{ ranges: [] }, { ranges: [{ start: 10, end: 16 }] }] };
    expect(hits("promised report")).toMatchObject([{ ranges: [{ start: 3, end: 11 }], inFiles }]);
    expect(hits("promised")[0]?.inFiles).toBeUndefined();
  }
  const isInIndex = () =>
    world.db
      .prepare("SELECT 1 FROM search_buckets WHERE instr(terms, CAST('quarterly' AS BLOB))")
      .get() !== undefined;
  expect(isInIndex()).toBe(true);
  world.ok(deleteCommand({ roomId, seqs: [1], requestId: world.id() }, anna));
  expect([hits("quarterly"), isInIndex()]).toEqual([[], false]);
});

test("word forms are found and marked on request, and quotes, stars and exclusions stay exact", () => {
  const { world, anna, bob, roomId } = trio();
  for (const text of ["zwei Kundenrechnungen an Mueller", "eine Rechnung an Müller"])
    world.send(anna, roomId, text);
  world.send(bob, world.room(bob, "Board", 2), "Geheimrechnung");
  const marked = (query: string, wordForms = "de") =>
    pageOf(world.db, anna.accountId, { query, wordForms, lenient: true }).hits.map(
      ({ message, ranges }) =>
        ranges.map(({ start, end }) => message?.body.slice(start, end)).join(),
    );
  for (const isIndexed of [false, true]) {
    for (let n = 0; isIndexed && n < 256; n += 1) world.send(anna, roomId, "hay");
    while (isIndexed && world.machine.indexingDue) world.machine.index();
    expect(marked("Müller Rechnung")).toEqual(["Rechnung,Müller", "Kundenrechnungen,Mueller"]);
    expect(marked("Rechnung", "")).toEqual(["Rechnung"]);
    expect(marked('"Rechnung"')).toEqual(["Rechnung"]);
    expect(marked('"Mueller"')).toEqual(["Mueller"]);
    expect(marked("Rechnung*")).toEqual(["Rechnung"]);
    expect(marked("Mueller -Rechnung")).toEqual(["Mueller"]);
  }
});

test("by relevance: words together, as typed, in a short text, as forms, and last as parts", () => {
  const { world, anna, roomId } = trio();
  const best = [
    "hier ist noch eine offene Rechnung vom Mai",
    "Rechnung, eine offene",
    "die Rechnung vom Mai ist die letzte offene in diesem Jahr",
    "offene Rechnungen",
    "offene Kundenrechnung",
  ];
  for (const text of best) world.send(anna, roomId, text);
  const fields = { query: "offene Rechnung", wordForms: "de", byRelevance: true };
  const { hits, note, nextPageToken } = pageOf(world.db, anna.accountId, fields);
  expect(hits.map(({ message }) => message?.body)).toEqual(best);
  expect([note, nextPageToken]).toEqual([undefined, ""]);
});

test.for(["needle", "need", '"needle"', "needles", "needle -hay", "dont", "from:@me"])(
  "both orders have the same hits and marks for %s",
  (query) => {
    const { world, anna, roomId } = trio();
    for (const text of ["needle needle", "don't needle", "needles in hay", "needless", "hay"])
      world.send(anna, roomId, text);
    const hitsBy = (byRelevance: boolean) =>
      pageOf(world.db, anna.accountId, { query, wordForms: "en", lenient: true, byRelevance }).hits;
    expect(hitsBy(true)).not.toEqual([]);
    expect(new Set(hitsBy(true))).toEqual(new Set(hitsBy(false)));
    if (query.includes("need") && query !== "needles")
      expect(hitsBy(true)[0]?.message?.body).toBe("needle needle");
  },
);

test("P11: by relevance, older batches follow with a note, and each match comes once", () => {
  const { world, anna, roomId } = trio();
  const sent = Array.from({ length: LIMITS.searchRankedMax + 70 }, (_, at) =>
    world.send(anna, roomId, `needle${" hay".repeat(at % 7)}`),
  );
  const seqs: number[] = [];
  const notes = new Set<string | undefined>();
  let pageToken = "";
  do {
    const fields = { query: "needle", byRelevance: true, pageSize: 50, pageToken };
    const page = pageOf(world.db, anna.accountId, fields);
    seqs.push(...page.hits.map(({ message }) => message?.seq ?? 0));
    notes.add(page.note?.subject);
    pageToken = page.nextPageToken;
    world.send(anna, roomId, "needle");
    world.ok(deleteCommand({ roomId, seqs: seqs.slice(-1), requestId: world.id() }, anna));
  } while (pageToken !== "");
  expect(seqs.toSorted((x, y) => x - y)).toEqual(sent.map(({ seq }) => seq));
  expect([...notes]).toEqual(["search_ranked", undefined]);
});
