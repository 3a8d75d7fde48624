// Holds the errors that the .proto files list for each chat operation against what it really does.
// Every operation is asked by many people, with many odd values, and in a few rare situations. It
// must fail with each reason that it lists, and with no other that is special to it.

import { sha256Of } from "@parley/chat";
import {
  AppManifest,
  Card,
  CardButton,
  CardPart,
  CardPartKind,
  LIMITS,
  messageOf,
  OPERATIONS,
  type OperationName,
  ParleyError,
  PushSubscription,
  type Reason,
  type RequestOf,
  ViewContent,
} from "@parley/protocol";
import { beforeAll, expect, test } from "vitest";
import { makeRequestId } from "../../packages/chat/src/request-id.ts";
import { MemoryBucket } from "../../packages/chat/test/support/bucket.ts";
import { COMPANY, codeAt, FACTOR_SECRET } from "../../packages/chat/test/support/company.ts";
import {
  FILE,
  PermissionFixture,
  type Place,
} from "../../packages/chat/test/support/permission-fixture.ts";
import { plainHasher, seededRandom, World } from "../../packages/chat/test/support/server-world.ts";
import { png } from "../../packages/chat/test/support/team.ts";
import { isTransient } from "../../packages/client/src/retry.ts";
import { camelCase, operationsOf, readContract } from "../../scripts/generate/contract.ts";

const SECRET = "x".repeat(22);
const NEW_PASSWORD = "a new password";
const UNKNOWN = 999;

/** By the name of a request's field: an ordinary value, then odd ones to try one at a time. */
const valuesFor = (place: Place, me: string): Record<string, readonly unknown[]> => ({
  ...Object.fromEntries(Object.entries({ ...FILE, ...place }).map(([name, one]) => [name, [one]])),
  accountId: [0, UNKNOWN],
  add: [true],
  afterClientMessageId: ["", "unknown"],
  banned: [false, true],
  blocked: [true],
  body: ["hello"],
  botId: [place.botId, UNKNOWN],
  bytes: [2 ** 30],
  clientFileIds: [[], ["unknown"]],
  clientMessageId: ["new"],
  durationMs: [1_000],
  email: ["me@example.org", "nina@example.org"],
  groupId: [place.groupId, 0, UNKNOWN],
  newUsername: ["saul", "nina"],
  url: ["{}", "refused", '{"login":"paul"}'],
  emoji: ["👍"],
  expectedVersion: [0, 1],
  inviteSecret: ["", SECRET],
  kind: [3],
  markedSeq: [undefined, UNKNOWN],
  mode: [1],
  muted: [true],
  name: ["Cellar", "Square", "paul", "go"],
  newPassword: [NEW_PASSWORD],
  offset: [0],
  password: [`${me}-password`, "a wrong password"],
  pinned: [true],
  query: ["hello", "from:@nobody", "in:#nowhere"],
  removedFileIds: [[], [UNKNOWN]],
  role: [1],
  saved: [true],
  secret: [SECRET],
  seq: [2, UNKNOWN],
  seqs: [[2], [UNKNOWN]],
  sessionId: [UNKNOWN],
  threadRootSeq: [2, UNKNOWN],
  tokenId: [place.botId + 1, UNKNOWN],
  username: ["paul", "nobody", "nina", "owner", "blocker"],
  usernames: [
    ["nina", "paul"],
    ["nina", "nobody"],
    ["nina", "blocker"],
  ],
  visibility: [1],
});

const ASKERS = [
  ...["root", "owner", "member", "muted", "stranger", "banned", "guest"].map((who) => [
    who,
    "square",
  ]),
  ["owner", "attic"],
  ["member", "attic"],
  ["blocked", "apart"],
  ["owner", "nowhere"],
] as [string, keyof PermissionFixture["places"]][];

const contract = readContract();
const reasons = contract.flatMap((file) => file.reasons);
const NAMES = Object.keys(OPERATIONS) as OperationName[];
const seen = new Map(NAMES.map((name) => [name, new Set<string>()]));

/** Runs a call, and notes how it fails. */
async function note(name: OperationName, call: Promise<unknown>): Promise<void> {
  await call.catch((cause: unknown) => seen.get(name)?.add(ParleyError.from(cause).reason));
}

/** The ordinary request of an operation, then those with one odd value. */
function requestsOf(name: OperationName, place: Place, me: string): object[] {
  const blank = OPERATIONS[name].request.decode(new Uint8Array());
  const values = Object.entries(valuesFor(place, me)).filter(
    ([field]) => field in blank && !(name === "saveUserGroup" && field === "add"),
  );
  const ordinary = Object.fromEntries(values.map(([field, [first]]) => [field, first]));
  const odd = values.flatMap(([field, [, ...others]]) =>
    others.map((value) => ({ ...ordinary, [field]: value })),
  );
  return [ordinary, ...odd];
}

/** Makes every limit on a count zero while `run` lasts. */
async function withLimitsReached(run: () => Promise<unknown>): Promise<void> {
  const before = { ...LIMITS };
  const counts = Object.keys(LIMITS).filter((name) =>
    /(Per(Account|Room|Message)|customEmoji)Max$/.test(name),
  );
  Object.assign(LIMITS, Object.fromEntries(counts.map((name) => [name, 0])));
  await run().finally(() => Object.assign(LIMITS, before));
}

async function askEverybody(fixture: PermissionFixture, name: OperationName): Promise<void> {
  const ask = async (who: string, request: object) =>
    seen.get(name)?.add((await fixture.ask(who, name, request)).outcome);
  for (const [who, where] of ASKERS) {
    const [ordinary = {}, ...odd] = requestsOf(name, fixture.places[where], who);
    const isThorough = who === "blocked" || (where === "square" && /root|owner|member/.test(who));
    for (const request of isThorough ? [ordinary, ...odd] : [ordinary]) await ask(who, request);
  }
  for (const who of ["owner", "stranger"]) {
    for (const request of requestsOf(name, fixture.places.square, who)) {
      // Any request first undoes the last write by a replay, which needs the true limits.
      await fixture.ask("no sign-in", "logout", {});
      await withLimitsReached(() => ask(who, request));
    }
  }
}

/** Root owns the instance and a room with one message. Ann is no member of it. */
async function smallWorld(options: Parameters<typeof World.upgraded>[0] = {}) {
  const world = await World.upgraded(options);
  const root = await world.register("root");
  const ann = await world.register("ann");
  const by =
    ({ token }: { token: string }) =>
    <N extends OperationName>(name: N, request: Partial<RequestOf<N>>) =>
      world.call(name, request, token);
  const tries =
    (who: { token: string }) =>
    <N extends OperationName>(name: N, request: Partial<RequestOf<N>>) =>
      note(name, by(who)(name, request));
  const { room } = await by(root)("createRoom", { name: "Square", visibility: 1 });
  const roomId = room?.id ?? 0;
  await by(root)("send", { roomId, body: "hello", clientMessageId: "1" });
  return {
    world,
    roomId,
    annToken: ann.token,
    by,
    tries,
    asRoot: by(root),
    asAnn: by(ann),
    root: tries(root),
    ann: tries(ann),
  };
}

const NEWCOMER = { username: "newcomer", password: NEW_PASSWORD };
const BUTTONS = messageOf(CardPart, {
  kind: CardPartKind.CARD_PART_KIND_BUTTONS,
  buttons: [messageOf(CardButton, { label: "Go", action: "go" })],
});

/** What the fixture lacks. */
const SITUATIONS: Record<string, () => Promise<void>> = {
  async "an account is deactivated or deleted"() {
    const { world, roomId, asRoot, asAnn, root, ann } = await smallWorld();
    await world.register("ben");
    const { room } = await asRoot("openDirect", { username: "ann" });
    const send = { roomId: room?.id ?? 0, body: "hello", clientMessageId: "2" };
    await asRoot("setAccountActive", { username: "ben", active: false });
    await root("openGroup", { usernames: ["ann", "ben"] });
    await root("inviteMember", { roomId, username: "ben" });
    await ann("openDirect", { username: "ben" });
    await ann("login", { username: "ben", password: "ben-password" });
    await asAnn("deleteAccount", { password: "ann-password" });
    await root("send", send);
    await root("scheduleMessage", send);
    const other = await smallWorld();
    const direct = await other.asRoot("openDirect", { username: "ann" });
    await other.asRoot("setAccountActive", { username: "ann", active: false });
    await other.root("send", { ...send, roomId: direct.room?.id ?? 0 });
    await other.root("scheduleMessage", { ...send, roomId: direct.room?.id ?? 0 });
  },
  async "somebody is blocked, or is invited to a full room"() {
    const { roomId, asRoot, asAnn, root } = await smallWorld();
    await asAnn("block", { username: "root", blocked: true });
    await root("inviteMember", { roomId, username: "ann" });
    await asRoot("createInvite", { roomId, secret: SECRET });
    await withLimitsReached(() => root("register", { ...NEWCOMER, inviteSecret: SECRET }));
  },
  async "registration is restricted, or repeated with another password"() {
    const { world, asRoot, root } = await smallWorld();
    const requestId = makeRequestId(world.clock, seededRandom(1));
    await asRoot("register", { ...NEWCOMER, requestId });
    await root("register", { ...NEWCOMER, requestId, password: "another password" });
    for (const mode of [2, 3] as const) {
      await asRoot("setRegistration", { mode });
      await root("register", NEWCOMER);
    }
    const unowned = await World.upgraded({ setupToken: "secret" });
    await note("register", unowned.call("register", NEWCOMER));
  },
  async "a password changes while it is checked"() {
    const password = "ann-password";
    for (const name of ["login", "changePassword", "deleteAccount", "addSecondFactor"] as const) {
      let interfere = async (): Promise<unknown> => undefined;
      const verify = async (...given: [string, string]) => {
        await interfere();
        return plainHasher.verify(...given);
      };
      const { world, ann, annToken } = await smallWorld({ hasher: { ...plainHasher, verify } });
      const change = () =>
        world.start("changePassword", { password, newPassword: password }, annToken);
      const meanwhile = async () => {
        interfere = async () => undefined;
        await change();
        interfere = meanwhile;
      };
      interfere = meanwhile;
      await ann(name, {
        username: "ann",
        password,
        newPassword: NEW_PASSWORD,
        secret: FACTOR_SECRET,
        code: codeAt(world),
      } as never);
    }
  },
  async "a name is taken, or a picture is somebody else's"() {
    const { world, roomId, asRoot, root, ann } = await smallWorld();
    await asRoot("createRoom", { name: "Cellar", visibility: 1 });
    await root("updateRoom", { roomId, name: "Cellar" });
    // It is in Cyrillic letters, and looks like "cop".
    const { id } = await world.register("cop");
    await root("createAccount", { username: "\u0441\u043e\u0440", secret: SECRET });
    await ann("setAvatar", { accountId: id });
    await ann("setAvatar", { accountId: UNKNOWN });
  },
  async "a scheduled message's thread is deleted"() {
    const { world, roomId, asRoot, root } = await smallWorld();
    const dueAtMs = Math.floor(world.clock.wallMs()) + 60_000;
    const { id } = await asRoot("scheduleMessage", {
      roomId,
      threadRootSeq: 1,
      body: "a",
      dueAtMs,
    });
    await asRoot("delete", { roomId, seqs: [1] });
    await root("sendScheduled", { id });
  },
  async "an app shows views, and is away"() {
    const { world, roomId, asRoot, asAnn, root, ann, by, tries } = await smallWorld();
    const botId = (await asRoot("createBot", { name: "robot" })).account?.id ?? 0;
    await asRoot("createBotToken", { botId, kind: 1, secret: SECRET });
    const shortcuts = [
      { id: "go", name: "Go", about: "", ofMessages: false },
      { id: "quote", name: "Quote", about: "", ofMessages: true },
    ];
    await asRoot("updateBot", { botId, manifest: messageOf(AppManifest, { shortcuts }) });
    const [asBot, bot] = [by({ token: `xoxb-${SECRET}` }), tries({ token: `xoxb-${SECRET}` })];
    await root("authorizeApp", { botId });
    await root("authorizeApp", { botId: UNKNOWN });
    await bot("authorizeApp", { botId });
    const shortcut = { use: 2 as const, botId, shortcutId: "go" };
    await root("useApp", shortcut);
    for (const joiner of [asBot, asAnn]) await joiner("joinRoom", { roomId });
    await asRoot("muteMember", { roomId, username: "ann", muted: true });
    await ann("useApp", { ...shortcut, shortcutId: "quote", roomId, seq: 1 });
    let trigger = "";
    const { bots } = world.service;
    bots.link(bots.answering(botId), 1, {
      interaction: async (interaction) => {
        ({ trigger } = interaction);
        return { staysOpen: true };
      },
      ...{ event: async () => {}, probe: async () => {}, end() {} },
    });
    await asRoot("useApp", shortcut);
    const content = messageOf(ViewContent, { submit: "Send" });
    const viewId = (await asBot("showView", { step: 1, trigger, content })).place?.id ?? 0;
    await bot("showView", { step: 1, trigger });
    await bot("showView", { step: 3, viewId, version: 1 });
    await bot("showView", { step: 3, viewId: UNKNOWN });
    await bot("showView", { step: 4, accountId: UNKNOWN });
    await root("useApp", { use: 5, viewId: UNKNOWN });
    await root("useApp", { use: 3, viewId });
    for (let top = viewId, count = 0; count < LIMITS.modalsMax; count += 1) {
      await asRoot("useApp", { use: 5, viewId: top });
      const push = { step: 2 as const, trigger, content };
      if (count === LIMITS.modalsMax - 1) await bot("showView", push);
      else top = (await asBot("showView", push)).place?.id ?? 0;
    }
  },
  async "a bot is kept out, muted or blocked, or has all the tokens it may"() {
    const { world, roomId, asRoot, asAnn, root, by, tries } = await smallWorld();
    const botId = (await asRoot("createBot", { name: "robot" })).account?.id ?? 0;
    await asRoot("createBotToken", { botId, kind: 1, secret: SECRET });
    await root("createBotToken", { botId, kind: 3, secret: SECRET, roomId });
    const [asBot, bot] = [by({ token: `xoxb-${SECRET}` }), tries({ token: `xoxb-${SECRET}` })];
    const annId = (await asAnn("getAccount", {})).account?.id ?? 0;
    const postIn = async (id: number, more = {}) => {
      const post = { roomId: id, body: "a", clientMessageId: `${world.log.lastIndex}`, ...more };
      await bot("post", post);
      await bot("schedulePost", { dueAtMs: Math.floor(world.clock.wallMs()) + 1e9, ...post });
      await bot("updatePost", { seq: 1, ...post });
      await bot("postEphemeral", { accountId: annId, ...post });
    };
    await postIn(UNKNOWN);
    await postIn(roomId);
    await asBot("joinRoom", { roomId });
    await postIn(roomId, { threadRootSeq: UNKNOWN, seq: UNKNOWN });
    await postIn(roomId, { clientFileIds: ["unknown"] });
    const own = await asBot("post", { roomId, body: "own", clientMessageId: "own" });
    await bot("updatePost", { roomId, seq: own.message?.seq ?? 0, body: "b", version: 1 });
    const card = messageOf(Card, { sections: [{ framed: false, colour: "", parts: [BUTTONS] }] });
    const soon = { roomId, body: "a", dueAtMs: Math.floor(world.clock.wallMs()) + 1e9 };
    await withLimitsReached(() => bot("schedulePost", soon));
    const { message } = await asBot("post", { roomId, card, clientMessageId: "card" });
    await root("click", { roomId, seq: message?.seq ?? 0, action: "go" });
    await asRoot("muteMember", { roomId, username: "robot", muted: true });
    await postIn(roomId);
    await asRoot("removeMember", { roomId, username: "robot", ban: true });
    await postIn(roomId);
    const directId = (await asBot("openDirect", { username: "ann" })).room?.id ?? 0;
    await postIn(directId);
    await asAnn("block", { username: "robot", blocked: true });
    await postIn(directId);
    await asAnn("deleteAccount", { password: "ann-password" });
    await postIn(directId);
    for (let n = 0; n < LIMITS.botTokensMax; n += 1) {
      await root("createBotToken", { botId, kind: 1, secret: SECRET + n });
    }
    await withLimitsReached(() => root("createBot", { name: "another" }));
    // A webhook's name ends with its id.
    await world.register(`ci-${world.log.lastIndex + 2}`);
    await root("createWebhook", { roomId, name: "CI", secret: SECRET });
  },
  async "a sidebar has all the sections it may"() {
    const { root } = await smallWorld();
    await withLimitsReached(() => root("saveSection", { name: "Work" }));
  },
  async "emoji are somebody else's, or too many"() {
    const { asRoot, root, ann } = await smallWorld();
    const ship = { name: "ship", data: png(8) };
    await withLimitsReached(() => root("addEmoji", ship));
    await asRoot("addEmoji", ship);
    await ann("addEmoji", ship);
    await ann("removeEmoji", ship);
  },
  async "retention is for a room that is not there"() {
    const { root } = await smallWorld();
    await root("setRetention", { roomId: UNKNOWN, keepMs: 60_000 });
    await root("previewRetention", { roomId: UNKNOWN, keepMs: 60_000 });
  },
  async "there is no provider and no mail, a room is archived, or a group names what is not there"() {
    const { roomId, asRoot, root, ann } = await smallWorld();
    await root("beginSignOn", { secret: SECRET });
    await root("forgotPassword", { name: "ann" });
    await root("testMail", { email: "a@example.org" });
    await root("setOwnEmail", { email: "a@example.org", password: "root-password" });
    await root("saveUserGroup", { name: "crew", add: ["nobody"] });
    await root("saveUserGroup", { name: "crew", rooms: { ids: [UNKNOWN] } });
    await asRoot("setEmail", { username: "ann", email: "a@example.org" });
    await root("createAccount", { username: "bo", email: "a@example.org", secret: SECRET });
    await asRoot("setRoomRules", { roomId, archived: true });
    await ann("joinRoom", { roomId });
  },
  async "a second factor is missing or wrong, or somebody who signs on is deactivated"() {
    const { world, asRoot, asAnn, ann } = await smallWorld(COMPANY);
    const login = { username: "ann", password: "ann-password" };
    const factor = { ...login, secret: FACTOR_SECRET, code: codeAt(world) };
    await asRoot("updateTeam", { factorRule: 3 });
    await ann("login", login);
    for (const odd of [{ password: "wrong" }, { code: "1" }, {}, {}])
      await ann("addSecondFactor", { ...factor, ...odd });
    for (const code of ["", "1"]) {
      await ann("login", { ...login, code });
      await ann("removeSecondFactor", { code });
    }
    await asAnn("linkProvider", { password: "ann-password", secret: SECRET, url: "{}" });
    await asRoot("createPasswordLink", { username: "ann", secret: SECRET });
    await asRoot("updateTeam", { passwordsOff: true });
    await ann("usePasswordLink", { secret: SECRET, newPassword: SECRET });
    await asRoot("setAccountActive", { username: "ann", active: false });
    await ann("finishSignOn", { secret: SECRET, url: "{}" });
  },
  async "an upload meets a full disk, a quota, a wrong hash and a failing bucket"() {
    const full = await smallWorld({ logStore: { freeBytes: async () => 0 } });
    const piece = { data: FILE.data, sha256: sha256Of(FILE.data) };
    await full.root("uploadPiece", { ...(await full.asRoot("beginUpload", FILE)), ...piece });
    const bucket = new MemoryBucket();
    const { root, asRoot, roomId } = await smallWorld({ bucket });
    const { fileId } = await asRoot("beginUpload", FILE);
    await root("uploadPiece", { ...FILE, fileId });
    for (bucket.isDown of [true, false]) await root("uploadPiece", { ...piece, fileId });
    await asRoot("send", { roomId, clientMessageId: "2", clientFileIds: [FILE.clientFileId] });
    bucket.objects.clear();
    for (bucket.isDown of [true, false]) await root("download", { fileId });
    await asRoot("setFileQuota", { bytes: 2 ** 23 });
    await root("beginUpload", { ...FILE, clientFileId: "large", size: 2 ** 24 });
  },
  async "the owner has too many bots to adopt another"() {
    const { asRoot, asAnn, root } = await smallWorld();
    await asRoot("setAccountRole", { username: "ann", role: 3 });
    const botId = (await asAnn("createBot", { name: "robot" })).account?.id ?? 0;
    await withLimitsReached(() => root("adoptBot", { botId }));
  },
  async "an import names what is not there, or is not the owner's"() {
    const { asRoot, root, ann } = await smallWorld();
    const room = { key: "r", visibility: 1 } as const;
    await ann("importRoom", room);
    await ann("importPerson", { key: "p" });
    await ann("beginExport", { everything: true });
    await root("importPerson", { key: "p", accountId: UNKNOWN });
    for (const ask of [root, ann])
      await ask("reassignImported", { accountId: UNKNOWN, receiverId: UNKNOWN + 1 });
    await root("importRoom", { key: "d", visibility: 3, accountIds: [UNKNOWN] });
    const { accountId } = await asRoot("importPerson", { key: "p" });
    await withLimitsReached(() =>
      root("importRoom", { key: "d", visibility: 3, accountIds: [accountId] }),
    );
    await asRoot("deleteRoom", await asRoot("importRoom", room));
    await root("importRoom", room);
  },

  async "push is turned off, and an upload has expired"() {
    const { root } = await smallWorld();
    const keys = { p256dh: new Uint8Array(65), auth: new Uint8Array(16) };
    const subscription = messageOf(PushSubscription, { ...keys, endpoint: "https://push.test/" });
    await root("setPush", { subscription });
    await root("upload", { ...FILE, size: 2, offset: 1 });
  },
};

beforeAll(async () => {
  const fixture = await PermissionFixture.build();
  for (const name of NAMES) await askEverybody(fixture, name);
  for (const situation of Object.values(SITUATIONS)) await situation();
}, 400_000);

const operations = operationsOf(contract, "Chat").filter(({ isStreaming }) => !isStreaming);

test.each(operations)(
  "$name fails with the reasons that it lists",
  { tags: "slow" },
  ({ name, options }) => {
    const sources = ["SOURCE_ANY_OPERATION", options?.kind === "KIND_WRITE" && "SOURCE_ANY_WRITE"];
    const common = reasons.filter(({ source }) => source && sources.includes(source));
    const special = [...(seen.get(camelCase(name) as OperationName) ?? [])].filter(
      (outcome) => outcome !== "ok" && !common.some((reason) => reason.name === outcome),
    );
    const hint = "Mend its `errors`, or provoke the missing one with a value or a situation here";
    expect(special.sort(), hint).toEqual(options?.errors?.toSorted() ?? []);
  },
);

test("the SDK repeats a request for exactly the reasons that say so", {
  tags: "slow",
}, () => {
  const listed = operations.flatMap(({ options }) => options?.errors ?? []);
  for (const { name, source = "", retry } of reasons) {
    if (!source.startsWith("SOURCE_ANY") && !listed.includes(name)) continue;
    expect(isTransient(new ParleyError(name as Reason, "")), name).toBe(retry !== undefined);
  }
});
