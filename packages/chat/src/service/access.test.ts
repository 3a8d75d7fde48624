// Every operation's samples, by every kind of person, in every kind of room. No answer or refusal
// may leak a text that the caller must not see.
import { OPERATIONS } from "@parley/protocol";
import { beforeAll, expect, test } from "vitest";
import {
  CALLS,
  CALLS_BY_ROLE,
  CALLS_IN_ROOMS,
  type NamedCall,
  SAMPLES,
} from "../../test/samples/index.ts";
import { type Outcome, outcomeIn } from "../../test/samples/permissions.ts";
import {
  PEOPLE,
  PermissionFixture,
  type Place,
  type PlaceName,
  SCOPES,
  WHISPERS,
} from "../../test/support/permission-fixture.ts";

let fixture: PermissionFixture;
beforeAll(async () => {
  fixture = await PermissionFixture.build();
});

async function ask(who: string, { name, request }: NamedCall, place: Place) {
  const answer = await fixture.ask(who, name, request(place, who));
  const heard = Object.entries(WHISPERS).filter(([text]) => answer.words.includes(text));
  const leaks = heard.filter(([, readers]) => !readers.some((reader) => reader === who));
  expect(leaks, `${name} tells ${who}`).toEqual([]);
  return answer;
}

/** Where something else came out than the sample says. */
async function differences(
  asked: Iterable<readonly [string, NamedCall, PlaceName, Outcome]>,
): Promise<string[]> {
  const found: string[] = [];
  for (const [who, row, where, expected] of asked) {
    const { outcome } = await ask(who, row, fixture.places[where]);
    if (outcome === expected) continue;
    found.push(`${row.name} as ${who} in the ${where}: ${outcome}, and not ${expected}`);
  }
  return found;
}

test("what people may do in a room is what they are there", async () => {
  const asked = CALLS_IN_ROOMS.flatMap((row) => {
    const { stranger, banned, blocked, moderator, ...members } = row.inRoom;
    const inside = Object.entries(members).flatMap(([who, expected]) => {
      return [
        [who, row, "square", outcomeIn("public", expected)] as const,
        [who, row, "attic", outcomeIn("private", expected)] as const,
      ];
    });
    const outside = ["stranger", "removed"].map((who) => [who, row, "square", stranger] as const);
    const others = [
      ["root", row, "square", moderator],
      ["deputy", row, "square", moderator],
      ["banned", row, "square", banned],
      ["blocked", row, "apart", blocked],
    ] as const;
    return [...inside, ...outside, ...others];
  });
  expect(await differences(asked)).toEqual([]);
});

test("a room that one may not see can't be told from none", async () => {
  const { places } = fixture;
  const outsiders = {
    attic: ["stranger", "removed", "banned", "root", "deputy"],
    pair: ["stranger", "member", "root", "deputy", "guest"],
    square: ["visitor"],
    apart: ["stranger", "root"],
  } as const;
  for (const row of CALLS_IN_ROOMS) {
    for (const [where, people] of Object.entries(outsiders)) {
      const place = places[where as keyof typeof outsiders];
      for (const who of people) {
        const there = await ask(who, row, place);
        const nowhere = await ask(who, row, { ...places.nowhere, visibility: place.visibility });
        expect(there, `${row.name} as ${who} in the ${where}`).toEqual(nowhere);
        expect(there.outcome).toMatch(
          /guest|visitor/.test(who) ? /_NOT_FOUND$/ : /^(ROOM|FILE)_NOT_FOUND$/,
        );
      }
    }
  }
});

test("what is about no room depends on the role in the instance", async () => {
  const asked = CALLS_BY_ROLE.flatMap((row) => [
    ["stranger", row, "attic", row.byRole.member] as const,
    ["guest", row, "attic", row.byRole.guest] as const,
    ["deputy", row, "attic", row.byRole.admin] as const,
    ["root", row, "attic", row.byRole.owner] as const,
  ]);
  expect(await differences(asked)).toEqual([]);
  // Lists and searches go over all that there is.
  const reads = CALLS_BY_ROLE.filter(({ name }) => OPERATIONS[name].kind === "read");
  for (const who of PEOPLE) {
    if (who !== "gone") for (const row of reads) await ask(who, row, fixture.places.attic);
  }
});

test("every write that takes an admin's rights is in the audit log", async () => {
  const rows = [
    ...CALLS_BY_ROLE.filter(({ byRole }) => byRole.owner === "ok" && byRole.member !== "ok"),
    ...CALLS_IN_ROOMS.filter(({ inRoom }) => inRoom.moderator !== inRoom.stranger),
  ].filter(({ name }) => OPERATIONS[name].kind === "write");
  expect(rows.length).toBeGreaterThan(30);
  await fixture.ask("root", "getTeam", {});
  const before = await fixture.newestAuditId();
  for (const row of rows) {
    await ask("root", row, fixture.places.square);
    expect(await fixture.newestAuditId(), row.name).toBeGreaterThan(before);
  }
});

test("without a sign-in that counts there is nothing but what needs none", async () => {
  const nobodies = ["no sign-in", "garbage", "signed out", "revoked", "gone", "app"];
  const asked = CALLS.flatMap((row) => {
    const isOpen = OPERATIONS[row.name].auth === "none";
    const expected = isOpen && "byRole" in row ? row.byRole.member : "UNAUTHENTICATED";
    return nobodies.map((who) => [who, row, "square", expected] as const);
  });
  expect(await differences(asked)).toEqual([]);
});

/** Some uses of an operation need more than the operation does. */
function scopeOf({ name, request }: NamedCall): string | undefined {
  const fields = request(fixture.places.square, "bot");
  if (name === "listRooms" && "public" in fields) return "join";
  if (name === "getAccount" && "username" in fields) return "people";
  if (name === "updateRoom" && ("visibility" in fields || "history" in fields)) return undefined;
  return SAMPLES[name].scope;
}

test("a bot's token does only what its scopes allow", async () => {
  const rows = CALLS.filter(({ name }) => OPERATIONS[name].auth !== "none");
  for (const row of rows) {
    for (const who of [...SCOPES, "bot"]) {
      const needed = scopeOf(row);
      const has = needed !== undefined && [who, "any"].includes(who === "bot" ? who : needed);
      const { words } = await ask(who, row, fixture.places.square);
      expect(words.includes('"subject":"scope"'), `${row.name} with ${who}`).toBe(!has);
    }
  }
});

test("with its scopes, a bot is a member in its rooms, and a stranger to the others", async () => {
  const rows = CALLS_IN_ROOMS.filter((row) => scopeOf(row) !== undefined);
  const asked = rows.map(
    (row) => ["bot", row, "square", outcomeIn("public", row.inRoom.member)] as const,
  );
  expect(await differences(asked)).toEqual([]);
  const posts = CALLS_BY_ROLE.filter(({ name }) => /post/i.test(name));
  for (const row of [...rows, ...posts]) {
    const { outcome } = await ask("bot", row, fixture.places.attic);
    expect(outcome, row.name).toMatch(/^(ROOM|FILE)_NOT_FOUND$/);
  }
  for (const row of CALLS_BY_ROLE) await ask("bot", row, fixture.places.attic);
});
