// Every operation, by every kind of person, in every kind of room. An operation that is in neither
// table fails here. No answer or refusal may leak a text that the caller must not see.
import {
  OPERATIONS,
  type OperationName,
  RegistrationMode,
  type RequestOf,
  RoomRole,
  RoomVisibility,
} from "@parley/protocol";
import { beforeAll, expect, test } from "vitest";
import {
  FILE,
  PEOPLE,
  type Place,
  type PlaceName,
  PermissionFixture,
  WHISPERS,
} from "../../test/support/permission-fixture.ts";

const { ROOM_VISIBILITY_PUBLIC: PUBLIC, ROOM_VISIBILITY_PRIVATE: PRIVATE } = RoomVisibility;
const { ROOM_ROLE_ADMIN: ADMIN } = RoomRole;
const { REGISTRATION_MODE_CLOSED: CLOSED } = RegistrationMode;

interface Row<Column extends string> {
  readonly name: OperationName;
  readonly request: (place: Place, me: string) => object;
  readonly expected: Readonly<Record<Column, string>>;
}

/** What the tables say for short; "a/b": a in the public room, b in the private one. */
const REASONS: Readonly<Record<string, string>> = {
  outside: "NOT_A_MEMBER",
  banned: "BANNED",
  muted: "MUTED",
  blocked: "BLOCKED",
  denied: "PERMISSION_DENIED",
  direct: "DIRECT_ROOM",
  file: "FILE_NOT_FOUND",
  invite: "INVITE_NOT_FOUND",
  session: "SESSION_NOT_FOUND",
  link: "PASSWORD_LINK_NOT_FOUND",
  last: "LAST_OWNER",
};

function rows<Column extends string>(columns: readonly Column[]) {
  return <N extends OperationName>(
    name: N,
    expected: string,
    request: (place: Place, me: string) => Partial<RequestOf<N>>,
  ): Row<Column> => {
    const words = expected.trim().split(/\s+/);
    expect(words, name).toHaveLength(columns.length);
    const cells = columns.map((column, at) => [column, words[at]]);
    return { name, request, expected: Object.fromEntries(cells) };
  };
}

// The last column is a direct room with somebody who blocked the caller. Message 2 is by the owner
// or the blocker. Paul is a member, and nina is not.
const inRoom = rows(["stranger", "banned", "muted", "member", "admin", "owner", "blocked"]);
// biome-ignore format: a table
const IN_ROOMS = [
  //                           stranger banned  muted     member    admin   owner  blocked
  inRoom("history",           "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("thread",            "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, threadRootSeq: 2 })),
  inRoom("listPins",          "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("listInvites",       "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("listMembers",       "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("listMembers",       "denied   banned  denied    denied    ok      ok     denied",  ({ roomId }) => ({ roomId, banned: true })),
  inRoom("download",          "ok       file    ok        ok        ok      ok     ok",      ({ fileId }) => ({ fileId })),
  inRoom("joinRoom",          "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("leaveRoom",         "outside  banned  ok        ok        ok      ok     direct",  ({ roomId }) => ({ roomId })),
  inRoom("markRead",          "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, seq: 1 })),
  inRoom("followThread",      "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, seq: 2, follow: true })),
  inRoom("saveMessage",       "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, seq: 2, saved: true })),
  inRoom("setRoomPreference", "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, starred: true })),
  inRoom("send",              "outside  banned  muted     ok        ok      ok     blocked", ({ roomId }) => ({ roomId, body: "hi", clientMessageId: "hi" })),
  inRoom("react",             "outside  banned  muted     ok        ok      ok     blocked", ({ roomId }) => ({ roomId, seq: 2, emoji: "👍", add: true })),
  inRoom("edit",              "outside  banned  muted     denied    denied  ok     blocked", ({ roomId }) => ({ roomId, seq: 2, body: "hi" })),
  inRoom("delete",            "outside  banned  denied    denied    ok      ok     denied",  ({ roomId }) => ({ roomId, seqs: [2] })),
  inRoom("pin",               "outside  banned  denied    denied    ok      ok     blocked", ({ roomId }) => ({ roomId, seq: 2, pinned: true })),
  inRoom("inviteMember",      "outside  banned  ok        ok        ok      ok     direct",  ({ roomId }) => ({ roomId, username: "nina" })),
  inRoom("createInvite",      "outside  banned  ok/denied ok/denied ok      ok     direct",  ({ roomId }) => ({ roomId, secret: "s".repeat(22) })),
  inRoom("muteMember",        "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, username: "paul", muted: true })),
  inRoom("removeMember",      "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, username: "paul", ban: true })),
  inRoom("setRole",           "outside  banned  denied    denied    denied  ok     direct",  ({ roomId }) => ({ roomId, username: "paul", role: ADMIN })),
  inRoom("updateRoom",        "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, topic: "news" })),
  inRoom("updateRoom",        "outside  banned  denied    denied    denied  ok     direct",  ({ roomId, visibility }) => ({ roomId, visibility: visibility === PUBLIC ? PRIVATE : PUBLIC })),
  inRoom("deleteRoom",        "outside  banned  denied    denied    denied  ok     direct",  ({ roomId }) => ({ roomId })),
];

// What is about no room.
const elsewhere = rows(["anybody", "instance's owner"]);
const password = "a new password";
const secret = "x".repeat(22);
// biome-ignore format: a table
const ELSEWHERE = [
  //                               anybody  instance's owner
  elsewhere("getRegistration",    "ok       ok",      () => ({})),
  elsewhere("register",           "ok       ok",      () => ({ username: "newcomer", password })),
  elsewhere("login",              "ok       ok",      () => ({ username: "nina", password: "nina-password" })),
  elsewhere("usePasswordLink",    "link     link",    () => ({ secret, newPassword: password })),
  elsewhere("listSessions",       "ok       ok",      () => ({})),
  elsewhere("listAccounts",       "ok       ok",      () => ({})),
  elsewhere("getAccount",         "ok       ok",      () => ({ username: "paul" })),
  elsewhere("listRooms",          "ok       ok",      () => ({})),
  elsewhere("listRooms",          "ok       ok",      () => ({ public: true })),
  elsewhere("listInvites",        "ok       ok",      () => ({})),
  elsewhere("listBlocked",        "ok       ok",      () => ({})),
  elsewhere("listSaved",          "ok       ok",      () => ({})),
  elsewhere("getAvatar",          "ok       ok",      () => ({ accountId: 2 })),
  elsewhere("unread",             "ok       ok",      () => ({})),
  elsewhere("search",             "ok       ok",      () => ({ query: "whisper" })),
  elsewhere("logout",             "ok       ok",      () => ({})),
  elsewhere("updateProfile",      "ok       ok",      () => ({ displayName: "me" })),
  elsewhere("setReadReceipts",    "ok       ok",      () => ({ shown: false })),
  elsewhere("createRoom",         "ok       ok",      () => ({ name: "mine", visibility: PRIVATE })),
  elsewhere("openDirect",         "ok       ok",      () => ({ username: "nina" })),
  elsewhere("openDirect",         "ok       ok",      () => ({ username: "nina,paul" })),
  elsewhere("openGroup",          "ok       ok",      () => ({ usernames: ["nina", "paul"] })),
  elsewhere("setStatus",          "ok       ok",      () => ({ emoji: "🌴", durationMs: 1_000 })),
  elsewhere("setAvatar",          "ok       ok",      () => ({})),
  elsewhere("getPush",            "ok       ok",      () => ({})),
  elsewhere("setPush",            "ok       ok",      () => ({})),
  // Push is turned off in the fixture.
  elsewhere("createPushKey",      "denied   denied",  () => ({})),
  elsewhere("block",              "ok       ok",      () => ({ username: "nina", blocked: true })),
  elsewhere("upload",             "ok       ok",      () => FILE),
  elsewhere("revokeSession",      "session  session", () => ({ sessionId: 2 })),
  elsewhere("revokeInvite",       "invite   ok",      ({ inviteId }) => ({ inviteId })),
  elsewhere("resetPassword",      "denied   ok",      () => ({ username: "nina", newPassword: password })),
  elsewhere("createPasswordLink", "denied   ok",      () => ({ username: "nina", secret })),
  elsewhere("createAccount",      "denied   ok",      () => ({ username: "newcomer", secret })),
  elsewhere("setAccountActive",   "denied   ok",      () => ({ username: "nina", active: false })),
  elsewhere("transferOwnership",  "denied   ok",      () => ({ username: "nina" })),
  elsewhere("setAvatar",          "denied   ok",      () => ({ accountId: 3 })),
  elsewhere("setFileQuota",       "denied   ok",      () => ({ bytes: 2 ** 30 })),
  elsewhere("setRegistration",    "denied   ok",      () => ({ mode: CLOSED })),
  elsewhere("changePassword",     "ok       ok",      (_, me) => ({ password: `${me}-password`, newPassword: password })),
  elsewhere("deleteAccount",      "ok       last",    (_, me) => ({ password: `${me}-password` })),
];

let fixture: PermissionFixture;
beforeAll(async () => {
  fixture = await PermissionFixture.build();
});

async function ask(who: string, { name, request }: Row<string>, place: Place) {
  const answer = await fixture.ask(who, name, request(place, who));
  const heard = Object.entries(WHISPERS).filter(([text]) => answer.words.includes(text));
  const leaks = heard.filter(([, readers]) => !readers.some((reader) => reader === who));
  expect(leaks, `${name} tells ${who}`).toEqual([]);
  return answer;
}

/** Where something else came out than the table says. */
async function differences(
  asked: Iterable<readonly [string, Row<string>, PlaceName, string]>,
): Promise<string[]> {
  const found: string[] = [];
  for (const [who, row, where, expected] of asked) {
    const { outcome } = await ask(who, row, fixture.places[where]);
    if (outcome === (REASONS[expected] ?? expected)) continue;
    found.push(`${row.name} as ${who} in the ${where}: ${outcome}, and not ${expected}`);
  }
  return found;
}

test("every operation stands in a table", () => {
  const named = new Set([...IN_ROOMS, ...ELSEWHERE].map(({ name }) => name));
  expect([...named].sort()).toEqual(Object.keys(OPERATIONS).sort());
});

test("what people may do in a room is what they are there", async () => {
  const asked = IN_ROOMS.flatMap((row) => {
    const { stranger, banned, blocked, ...members } = row.expected;
    const inside = Object.entries(members).flatMap(([who, expected]) => {
      const [open = "", closed = open] = expected.split("/");
      return [[who, row, "square", open] as const, [who, row, "attic", closed] as const];
    });
    const outside = ["stranger", "removed", "root"].map(
      (who) => [who, row, "square", stranger] as const,
    );
    const others = [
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
    attic: ["stranger", "removed", "banned", "root"],
    pair: ["stranger", "member", "root"],
    apart: ["stranger", "root"],
  } as const;
  for (const row of IN_ROOMS) {
    for (const [where, people] of Object.entries(outsiders)) {
      const place = places[where as keyof typeof outsiders];
      for (const who of people) {
        const there = await ask(who, row, place);
        const nowhere = await ask(who, row, { ...places.nowhere, visibility: place.visibility });
        expect(there, `${row.name} as ${who} in the ${where}`).toEqual(nowhere);
        expect(there.outcome).toMatch(/^(ROOM|FILE)_NOT_FOUND$/);
      }
    }
  }
});

test("what is about no room is for everybody, or for the instance's owner", async () => {
  const asked = ELSEWHERE.flatMap((row) => [
    ["stranger", row, "attic", row.expected.anybody] as const,
    ["root", row, "attic", row.expected["instance's owner"]] as const,
  ]);
  expect(await differences(asked)).toEqual([]);
  // Lists and searches go over all that there is.
  const reads = ELSEWHERE.filter(({ name }) => OPERATIONS[name].kind === "read");
  for (const who of PEOPLE) {
    if (who !== "gone") for (const row of reads) await ask(who, row, fixture.places.attic);
  }
});

test("without a sign-in that counts there is nothing but what needs none", async () => {
  const guests = ["no sign-in", "garbage", "signed out", "revoked", "gone"];
  const asked = [...IN_ROOMS, ...ELSEWHERE].flatMap((row) => {
    const isOpen = OPERATIONS[row.name].auth === "none";
    const expected = isOpen ? (row as Row<"anybody">).expected.anybody : "UNAUTHENTICATED";
    return guests.map((who) => [who, row, "square", expected] as const);
  });
  expect(await differences(asked)).toEqual([]);
});
