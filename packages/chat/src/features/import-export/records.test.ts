import { ImportedKind, ImportedMessage, ImportStatus, LIMITS, messageOf } from "@parley/protocol";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { png, team } from "../../../test/support/team.ts";

const {
  IMPORT_STATUS_UNFINISHED: UNFINISHED,
  IMPORT_STATUS_FINISHED: FINISHED,
  IMPORT_STATUS_UNDOING: UNDOING,
} = ImportStatus;
const UNDONE = "INVALID_ARGUMENT import_undone";

const numbers = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, at) => first + at);

async function chat() {
  const people = await team();
  const { ann } = people;
  /** Without a fingerprint, it imports as 0.4.0 does. */
  const begin = async (fingerprint = "") => {
    const { importId } = fingerprint
      ? await ann.call("beginImport", { fingerprint, source: "slack" })
      : { importId: 0 };
    return {
      importId,
      person: async (name: string, more = {}) =>
        (await ann.call("importPerson", { key: name, name, importId, ...more })).accountId,
      room: async (name: string, more = {}) =>
        (await ann.call("importRoom", { key: name, name, visibility: 1, importId, ...more }))
          .roomId,
      messages(roomId: number, keys: number[], more: Partial<ImportedMessage> = {}) {
        const common = { roomId, authorId: ann.id, ...more };
        const messages = keys.map((key) =>
          messageOf(ImportedMessage, { key: `${1_000 + key}`, body: `${key}`, ...common }),
        );
        return ann.call("importMessages", { messages, importId });
      },
      preview: () => ann.call("previewUndoImports", { importId }),
      async undo() {
        while (!(await ann.call("undoImport", { importId })).done);
      },
    };
  };
  const enter = (roomId: number, accountId: number) =>
    ann.call("importMembers", {
      roomId,
      members: [{ accountId, role: 1, hiddenUpToKey: "", banned: false }],
    });
  const bodiesIn = async (roomId: number) => {
    const bodies: string[] = [];
    for (let beforeSeq = 0; beforeSeq !== 1; ) {
      const { messages } = await ann.call("history", { roomId, beforeSeq, limit: 200 });
      bodies.unshift(...messages.filter(({ deleted }) => !deleted).map(({ body }) => body));
      beforeSeq = messages[0]?.seq ?? 1;
    }
    return bodies;
  };
  const usernames = async () =>
    (await ann.call("listAccounts")).accounts.map(({ username }) => username);
  return { ...people, begin, enter, bodiesIn, usernames };
}

describe("an import's record", () => {
  test("is unfinished until it is finished, and the same export continues it", async () => {
    const { ann } = await chat();
    const request = { fingerprint: "a", source: "mattermost", label: "é".repeat(150) };
    const { importId } = await ann.call("beginImport", request);
    expect(await ann.call("beginImport", request)).toMatchObject({ importId });
    expect((await ann.call("listImports")).imports).toMatchObject([
      { id: importId, label: "é".repeat(100), startedBy: "ann", status: UNFINISHED },
    ]);
    const counts = { people: 1, rooms: 2, messages: 3, files: 4 };
    await ann.call("finishImport", { importId, counts });
    expect((await ann.call("listImports")).imports).toMatchObject([{ status: FINISHED, counts }]);
  });

  test("is left out beyond the limit, and the import goes on (P11)", async () => {
    const { ann, begin } = await chat();
    for (const number of numbers(2, LIMITS.importRecordsMax)) await begin(`${number}`);
    await (await begin("last")).room("recorded");
    expect((await ann.call("listImports")).hasUnrecorded).toBe(false);
    await (await begin("one more")).room("unrecorded");
    const { imports, hasUnrecorded } = await ann.call("listImports");
    expect([imports.length, hasUnrecorded]).toEqual([LIMITS.importRecordsMax, true]);
  });

  test("goes when all imports are undone, which stops a running one", async () => {
    const { ann, begin } = await chat();
    const first = await begin("a");
    await first.messages(await first.room("ops"), [1]);
    while (!(await ann.call("undoImports")).done);
    expect(await ann.call("listImports")).toMatchObject({ imports: [], hasUnrecorded: false });
    expect(await ann.refusal("importPerson", { key: "p", importId: first.importId })).toBe(UNDONE);
    const again = await begin("a");
    await again.messages(await again.room("ops"), [1]);
    expect(await again.preview()).toMatchObject({ rooms: 1, messages: 1 });
  });
});

describe("undoing one import", () => {
  test("names all that goes, and keeps the people, rooms and groups of another", async () => {
    const { ann, begin, usernames } = await chat();
    const first = await begin("a");
    const second = await begin("b");
    for (const { importId, person, room } of [first, second]) {
      await person("both");
      await room("common");
      await ann.call("importUserGroup", { name: "all-hands", importId });
    }
    const roomNames = numbers(1, 26).map((number) => `room-${number}`);
    for (const name of roomNames) await first.room(name);
    await first.room("secret", { visibility: 2 });
    await first.room("talk", { visibility: 3, accountIds: [await first.person("only")] });
    await ann.call("importUserGroup", { name: "elders", importId: first.importId });
    expect(await first.preview()).toMatchObject({
      rooms: 28,
      roomNames,
      keptRooms: 1,
      keptAccounts: 1,
      details: { usernames: ["only"], groupNames: ["elders"], privateRooms: 1, conversations: 1 },
    });
    await first.undo();
    expect(await usernames()).not.toContain("only");
    expect((await ann.call("listRooms", { public: true })).rooms).toMatchObject([
      { name: "common" },
    ]);
    expect(await second.preview()).toMatchObject({
      roomNames: ["common"],
      details: { usernames: ["both"], groupNames: ["all-hands"] },
    });
    expect((await ann.call("listImports")).imports).toMatchObject([{ id: second.importId }]);
    expect((await ann.call("listAudit", { text: "import.undo" })).entries).toHaveLength(1);
  });

  test("removes exactly the messages that no other import contains", async () => {
    const step = fc.record({
      name: fc.constantFrom("", "a", "b", "c"),
      keys: fc.option(fc.shuffledSubarray(numbers(1, 8)), { freq: 3 }),
    });
    const story = fc.property(fc.array(step, { minLength: 10 }), async (steps) => {
      const { ann, begin, bodiesIn } = await chat();
      const roomId = await ann.room("ops", 1);
      await ann.say(roomId, "here");
      const contents = new Map<string, number[]>();
      const contained = () => [...new Set([...contents.values()].flat())].map(String);
      for (const { name, keys } of steps) {
        const run = await begin(name);
        if (keys) {
          await run.messages(await run.room("ops", { merge: true }), keys);
          contents.set(name, [...(contents.get(name) ?? []), ...keys]);
        } else if (name !== "") {
          const before = contained().length;
          contents.delete(name);
          expect((await run.preview()).messages).toBe(before - contained().length);
          await run.undo();
        }
        expect((await bodiesIn(roomId)).sort()).toEqual([...contained().sort(), "here"]);
      }
    });
    await fc.assert(story, { numRuns: 15 });
  });

  test("goes on after a stop, and the room goes with the last import that contains it", async () => {
    const { ann, begin, enter, bodiesIn } = await chat();
    const first = await begin("a");
    const later = await begin("b");
    const roomId = await first.room("ops");
    await first.messages(roomId, [1, 2]);
    await enter(roomId, ann.id);
    await later.messages(await later.room("ops"), numbers(1, 450));
    const { importId } = later;
    await ann.call("undoImport", { importId });
    expect((await ann.call("listImports")).imports[0]).toMatchObject({ status: UNDOING });
    expect(await later.preview()).toMatchObject({ messages: 248, details: { sharedMessages: 2 } });
    await expect(later.messages(roomId, [451])).rejects.toThrow("partly undone");
    await expect(begin("b")).rejects.toThrow("partly undone");
    expect(await ann.refusal("finishImport", { importId })).toBe(UNDONE);
    await later.undo();
    expect(await bodiesIn(roomId)).toEqual(["1", "2"]);
    expect(await ann.refusal("undoImport", { importId })).toBe(UNDONE);
    await first.undo();
    expect(await ann.refusal("history", { roomId })).toBe("ROOM_NOT_FOUND");
  });

  test("leaves no key behind, so that all can be imported again", async () => {
    const { ann, begin } = await chat();
    const first = await begin("a");
    const second = await begin("b");
    await second.room("shared");
    const kind = ImportedKind.IMPORTED_KIND_MISSING_ROOT;
    for (const name of ["shared", "own"])
      await first.messages(await first.room(name), [1], { kind });
    await first.undo();
    await second.undo();
    expect(await ann.call("undoImports")).toMatchObject({ done: true });
  });

  test("is refused only by a legal hold on one of its own rooms (P15)", async () => {
    const { ann, begin } = await chat();
    const held = await begin("a");
    const free = await begin("b");
    await free.room("free");
    await ann.call("setRetention", { roomId: await held.room("held"), hold: true });
    expect(await held.preview()).toMatchObject({ heldRooms: 1 });
    await expect(held.undo()).rejects.toThrow("legal hold");
    await free.undo();
    expect((await ann.call("listImports")).imports).toMatchObject([{ status: UNFINISHED }]);
  });

  test("lifts no deactivation, and no ban from another import's room (P12, P13)", async () => {
    const { ann, begin, enter } = await chat();
    const roomId = await (await begin("other")).room("ops");
    await enter(roomId, ann.id);
    const first = await begin("a");
    const ids = [await first.person("leaver"), await first.person("troll")];
    await ann.call("setAccountActive", { username: "leaver", active: false });
    await ann.call("removeMember", { roomId, username: "troll", ban: true });
    await first.undo();
    const again = await begin("a");
    expect([await again.person("leaver"), await again.person("troll")]).toEqual(ids);
  });

  test("does not end another import's private room by deleting its last member", async () => {
    const { begin, enter } = await chat();
    const first = await begin("a");
    const second = await begin("b");
    const roomId = await first.room("legal", { visibility: 2 });
    await enter(roomId, await first.person("sue"));
    await second.messages(await second.room("legal", { visibility: 2 }), [1]);
    await first.undo();
    expect(await second.preview()).toMatchObject({ rooms: 1, messages: 1 });
  });
});

test.each(["one import", "all imports"])(
  "undoing %s lifts no ban from an older room that has no record (P12)",
  async (scope) => {
    const { ann, begin, enter } = await chat();
    const roomId = await (await begin()).room("ops");
    await enter(roomId, ann.id);
    const first = await begin("a");
    const trollId = await first.person("troll");
    await ann.call("removeMember", { roomId, username: "troll", ban: true });
    if (scope === "one import") await first.undo();
    // One step, which stops short of the room.
    else await ann.call("undoImports");
    expect(await (await begin("a")).person("troll")).toBe(trollId);
  },
);

test.each(["one import", "all imports"])(
  "undoing %s with a former colleague keeps the state hash right (P3)",
  async (scope) => {
    const { world, ann, begin, usernames } = await chat();
    const first = await begin("a");
    await first.person("gone", { standing: { deactivated: true } });
    if (scope === "one import") await first.undo();
    else while (!(await ann.call("undoImports")).done);
    expect(await usernames()).not.toContain("gone");
    expect(() => world.log.checkReplay(1)).not.toThrow();
  },
);

test("only an imported account that nobody has used gets a job title and a picture", async () => {
  const { ann, bob, begin } = await chat();
  const { person } = await begin("a");
  const jobTitle = "Cook";
  const ids = [
    await person("sue", { jobTitle }),
    await person("b", { jobTitle, accountId: bob.id }),
  ];
  for (const accountId of ids) {
    const isNew = accountId !== bob.id;
    const stored = await ann.call("importPicture", { accountId, data: png(8) });
    expect(stored.hasPicture).toBe(isNew);
    expect((await ann.call("getAvatar", { accountId })).data.length > 0).toBe(isNew);
    expect((await ann.call("getProfileDetails", { accountId })).jobTitle).toBe(
      isNew ? jobTitle : "",
    );
  }
});
