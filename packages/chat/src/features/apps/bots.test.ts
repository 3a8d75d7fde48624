import {
  AppManifest,
  BotDialect,
  BotScope,
  BotTokenKind,
  Card,
  CardPart,
  CardPartKind,
  CardSpan,
  Command,
  encode,
  LIMITS,
  MattermostSettings,
  messageOf,
  type OperationName,
  type RequestOf,
  roomCopyId,
} from "@parley/protocol";
import { expect, onTestFinished, test } from "vitest";
import { World } from "../../../test/support/server-world.ts";
import { png, team } from "../../../test/support/team.ts";
import { NOBODY } from "../../access/actor.ts";
import { commandOf, raiseStateVersionCommand } from "../../machine/commands.ts";
import type { AppReceiver } from "../../service/app-link.ts";
import { STATE_VERSION_0_5_0, STATE_VERSION_0_6_0 } from "../../state-version.ts";
import type { AppEvent } from "./app-events.ts";

const SECRET = "s".repeat(22);
const DAY_MS = 24 * 60 * 60 * 1000;

/** Ann's bot is in her room, with Bob. */
async function withBot(scopes: BotScope[] = [], home?: World) {
  const people = await team(home);
  const { ann, world } = people;
  const botId = (await ann.call("createBot", { name: "bot" })).account?.id ?? 0;
  const roomId = await ann.room("ops", 1, "bob", "bot");
  await ann.call("createBotToken", {
    botId,
    kind: BotTokenKind.BOT_TOKEN_KIND_API,
    secret: SECRET,
    scopes,
  });
  const bot = <N extends OperationName>(name: N, request: Partial<RequestOf<N>> = {}) =>
    world.call(name, request, `xoxb-${SECRET}`);
  const listed = async () => (await ann.call("listBots")).bots[0];
  /** Connects an app, which acknowledges while `isWell`, and what it `takes`. */
  async function connect(isWell = () => true, takes = (_: AppEvent) => true) {
    const { bots } = world.service;
    const identity = bots.answering(botId);
    const caller = { identity, remote: "", deadlineMs: world.clock.monotonicMs() + 1_000 };
    const [events, calls] = [[] as AppEvent[], [] as string[]];
    const answer = <T>(list: T[], item: T, isTaken = true) => {
      list.push(item);
      return isWell() && isTaken ? Promise.resolve() : new Promise<void>(() => {});
    };
    const receiver: AppReceiver = {
      event: (event) => answer(events, event, takes(event)),
      probe: () => answer([], 0),
      interaction: ({ text }) => answer(calls, text).then(() => ({})),
      end() {},
    };
    const link = bots.link(identity, await world.clock.finish(bots.announceApp(caller)), receiver);
    const bodies = async () => {
      await world.clock.advance(100);
      return events.map(({ post }) => post?.message.body);
    };
    return { link, events, calls, bodies };
  }
  return { ...people, botId, roomId, bot, listed, connect };
}

const cardWith = (span: object) =>
  Card.decode(
    Card.encode({
      sender: "",
      sections: [
        {
          framed: false,
          colour: "",
          parts: [
            {
              kind: 1,
              rows: [],
              buttons: [],
              spans: [
                {
                  text: "a",
                  bold: false,
                  italic: false,
                  struck: false,
                  code: false,
                  url: "",
                  accountId: 0,
                  atMs: 0,
                  ...span,
                },
              ],
            },
          ],
        },
      ],
    }).finish(),
  );

test("a bot's token outlasts any sign-in, shows its last use, and ends when it is revoked", async () => {
  const { world, ann, bot, listed } = await withBot();
  expect(await listed()).toMatchObject({ account: { bot: true }, tokens: [{ usedAtMs: 0 }] });
  for (let day = 0; day < 40; day += 1) {
    await world.clock.advance(DAY_MS - 1_000);
    await ann.call("updateProfile", { displayName: `Ann ${day}` });
  }
  await bot("getAccount");
  await world.clock.advance(2_000);
  const [token] = (await listed())?.tokens ?? [];
  expect(world.clock.wallMs() - (token?.usedAtMs ?? 0)).toBeLessThan(2_000);
  await ann.call("revokeBotToken", { tokenId: token?.id ?? 0 });
  await expect(bot("getAccount")).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
});

test("a bot gets no password, and owns neither a room nor the instance", async () => {
  const { ann, roomId } = await withBot();
  const username = "bot";
  expect([
    await ann.refusal("resetPassword", { username, newPassword: "a new password" }),
    await ann.refusal("createPasswordLink", { username, secret: SECRET }),
    await ann.refusal("transferOwnership", { username }),
    await ann.refusal("setRole", { roomId, username, role: 3 }),
  ]).toEqual(Array(4).fill("INVALID_ARGUMENT"));
  expect(await ann.refusal("createAccount", { username, secret: SECRET, renewLink: true })).toBe(
    "USERNAME_TAKEN",
  );
});

test("a bot finds nothing of a public room that it is not in", async () => {
  const { ann, bot } = await withBot();
  await ann.say(await ann.room("lounge", 1), "whisper");
  expect((await bot("search", { query: "whisper", publicRooms: true })).hits).toEqual([]);
  await expect(bot("search", { query: "whisper in:#lounge" })).rejects.toMatchObject({
    reason: "ROOM_NOT_FOUND",
  });
});

test("events need the scope to read", async () => {
  const { world } = await withBot([BotScope.BOT_SCOPE_WRITE]);
  const client = world.connect();
  client.hello({ token: `xoxb-${SECRET}`, subscribe: true });
  await world.clock.advance(100);
  expect(client.frames.map(({ goAway }) => goAway?.reason)).toEqual(["PERMISSION_DENIED"]);
});

test("a room's admins manage its webhook, and the owner can't turn it into a reader", async () => {
  const { ann, bob, cy } = await team();
  const roomId = await bob.room("den", 2, "cy");
  const { account } = await bob.call("createWebhook", { roomId, name: "Größe CI", secret: SECRET });
  const botId = account?.id ?? 0;
  expect(account).toMatchObject({ username: `grosse-ci-${botId}`, displayName: "Größe CI" });
  await bob.call("setAvatar", { accountId: botId, data: png(9) });
  expect(await cy.refusal("deleteBot", { botId })).toBe("PERMISSION_DENIED");
  expect(await ann.refusal("createBotToken", { botId, kind: 1, secret: SECRET })).toBe(
    "PERMISSION_DENIED",
  );
  const address = { botId, requestUrl: "https://a.test/", signingSecret: SECRET };
  expect(await ann.refusal("updateBot", address)).toBe("PERMISSION_DENIED");
  for (const person of [bob, cy]) await person.call("leaveRoom", { roomId });
  expect((await ann.call("listBots")).bots).toEqual([]);
});

test("P12, P13: only its maker and the owner give a bot a manifest, and its URLs end at adoption", async () => {
  const { ann, bob, cy } = await team();
  for (const username of ["bob", "cy"]) await ann.call("setAccountRole", { username, role: 3 });
  const botId = (await bob.call("createBot", { name: "bot" })).account?.id ?? 0;
  const manifest = messageOf(AppManifest, { events: ["team_join"] });
  expect(await cy.refusal("updateBot", { botId, manifest })).toBe("PERMISSION_DENIED instance");
  const otherUrls = { urls: [{ use: "interactions", url: "https://bob.test/clicks" }] };
  expect(await cy.refusal("updateBot", { botId, otherUrls })).toBe("INVALID_ARGUMENT");
  const address = { requestUrl: "https://bob.test/", signingSecret: SECRET, otherUrls };
  await bob.call("updateBot", { botId, manifest, ...address });
  expect((await ann.call("listBots")).bots).toMatchObject([{ manifest, otherUrls }]);
  await ann.call("adoptBot", { botId });
  expect((await ann.call("listBots")).bots).toMatchObject([{ manifest, otherUrls: undefined }]);
});

test("a card's words are its body, its links are checked, and an edit or a deletion removes it", async () => {
  const { bot, roomId } = await withBot();
  const post = (card: Card, clientMessageId: string) =>
    bot("post", { roomId, card, clientMessageId });
  await expect(post(cardWith({ url: "javascript:alert(1)" }), "0")).rejects.toMatchObject({
    reason: "INVALID_ARGUMENT",
  });
  await expect(post(messageOf(Card, {}), "0")).rejects.toMatchObject({
    reason: "INVALID_ARGUMENT",
  });
  const card = cardWith({ url: "https://a.test/" });
  for (const id of ["1", "2", "2"]) {
    expect((await post(card, id)).message).toMatchObject({
      seq: Number(id),
      body: "[a](https://a.test/)",
      card,
    });
  }
  await bot("edit", { roomId, seq: 1, body: "plain" });
  await bot("delete", { roomId, seqs: [2] });
  expect((await bot("history", { roomId })).messages).toMatchObject([
    { card: undefined },
    { card: undefined },
  ]);
});

test.each([
  [STATE_VERSION_0_5_0, "web · 3"],
  [STATE_VERSION_0_6_0, "web ·  · ~~3~~"],
])("P2: at state version %d, every node gives a table's row the body %j", async (version, body) => {
  const world = await World.start();
  const caller = { identity: undefined, remote: "", deadlineMs: world.clock.monotonicMs() + 5_000 };
  await world.clock.finish(world.service.node.submit(raiseStateVersionCommand(version), caller));
  const { bot, roomId } = await withBot([], world);
  const cells = ["web", "", "3"].map((text) => ({
    spans: [messageOf(CardSpan, { text, struck: text === "3" })],
  }));
  const rows = [{ cells, wide: false }];
  const parts = [messageOf(CardPart, { kind: CardPartKind.CARD_PART_KIND_TABLE, rows })];
  const card: Card = { sender: "", sections: [{ framed: false, colour: "", parts }] };
  expect((await bot("post", { roomId, card, clientMessageId: "1" })).message?.body).toBe(body);
});

test("P11: a page of the largest cards fits into a frame, and their last words are found", async () => {
  const { bot, roomId } = await withBot();
  const card = cardWith({ text: `${"é ".repeat(5_400)}needle` });
  const { message } = await bot("post", { roomId, card, clientMessageId: "1" });
  const bytes = Buffer.byteLength(message?.body ?? "") + Card.encode(card).finish().length;
  expect(bytes * LIMITS.historyPageMax).toBeLessThan(LIMITS.serverFrameBytesMax - 512 * 1024);
  expect((await bot("search", { query: "needle" })).hits).toHaveLength(1);
});

test("an app gets what happens in its rooms after its first connection, and the newest link takes over", async () => {
  const { ann, roomId, connect, listed } = await withBot();
  await ann.say(roomId, "too early");
  const older = await connect();
  await ann.say(await ann.room("lounge", 1), "elsewhere");
  await ann.say(roomId, "one");
  expect(await older.bodies()).toEqual(["one"]);
  const newer = await connect();
  await ann.say(roomId, "two");
  expect([await older.bodies(), await newer.bodies()]).toEqual([["one"], ["two"]]);
  expect(await listed()).toMatchObject({ waitingEvents: 0, missedEvents: 0 });
});

test("an app that was away hears once of a reply that was sent to the room too, and then edited", async () => {
  const { ann, roomId, connect } = await withBot();
  await ann.say(roomId, "root");
  (await connect()).link.close();
  const text = { roomId, body: "deploy mian" };
  await ann.call("send", { ...text, threadRootSeq: 1, clientMessageId: "a" });
  await ann.call("send", { ...text, replyToSeq: 1, clientMessageId: roomCopyId("a") });
  await ann.call("edit", { roomId, seq: 2, body: "deploy main" });
  const { bodies, events } = await connect();
  expect(await bodies()).toEqual(["deploy main", "deploy main"]);
  expect(events).toMatchObject([{ kind: "sent" }, { kind: "edited" }]);
});

const isGreeting = ({ post }: AppEvent) => post?.message.body.startsWith("hello") === true;

test("events that a running app ignores hold up no other, and are given up after three retries", async () => {
  const { world, ann, roomId, connect, listed } = await withBot();
  const app = await connect(undefined, isGreeting);
  const chatter = Array.from({ length: 20 }, (_, at) => `lunch ${at}?`);
  for (const body of [...chatter, "hello"]) await ann.say(roomId, body);
  await world.clock.advance(5_000);
  expect([...new Set(await app.bodies())]).toEqual([...chatter, "hello"]);
  expect(await listed()).toMatchObject({ waitingEvents: 20, ignoredEvents: undefined });
  await ann.call("delete", { roomId, seqs: [1] });
  await world.clock.advance(60_000);
  const tries = Map.groupBy(await app.bodies(), (body) => body);
  expect(["lunch 0?", "lunch 1?", "hello"].map((it) => tries.get(it)?.length)).toEqual([2, 4, 1]);
  expect(await listed()).toMatchObject({
    waitingEvents: 0,
    ignoredEvents: 20,
    failures: { failures: [{ what: "event", error: expect.stringContaining("given up") }] },
  });
});

test("the acknowledged half of a mention does not come again on a new link", async () => {
  const { world, ann, roomId, connect } = await withBot();
  const first = await connect(undefined, ({ part }) => part !== 2);
  for (const body of ["@bot ping", "later"]) await ann.say(roomId, body);
  await world.clock.advance(2_000);
  expect(first.events.map(({ part }) => part)).toEqual([1, 2, 0]);
  first.link.close();
  const second = await connect();
  await second.bodies();
  expect(second.events.map(({ part }) => part)).toEqual([2]);
});

test("an app that is linked but away loses nothing, and gets its backlog in order", async () => {
  const { world, ann, roomId, connect, listed } = await withBot();
  let isWell = false;
  const app = await connect(() => isWell);
  const bodies = Array.from({ length: 12 }, (_, at) => `message ${at}`);
  for (const body of bodies) await ann.say(roomId, body);
  await world.clock.advance(600_000);
  expect(await listed()).toMatchObject({ waitingEvents: 12, ignoredEvents: undefined });
  isWell = true;
  app.events.length = 0;
  await world.clock.advance(40_000);
  expect(await app.bodies()).toEqual(bodies);
});

test("with the strict order an ignored event holds up the next, until the order is relaxed", async () => {
  const { world, ann, botId, roomId, connect, listed } = await withBot();
  await ann.call("createBotToken", {
    botId,
    kind: BotTokenKind.BOT_TOKEN_KIND_APP,
    secret: SECRET,
  });
  await ann.call("updateBot", { botId, strictOrder: true });
  const app = await connect(undefined, isGreeting);
  for (const body of ["lunch?", "hello"]) await ann.say(roomId, body);
  await world.clock.advance(600_000);
  expect(await app.bodies()).not.toContain("hello");
  expect(await listed()).toMatchObject({ strictOrder: true, waitingEvents: 2 });
  await ann.call("updateBot", { botId, strictOrder: false });
  await world.clock.advance(40_000);
  expect(await app.bodies()).toContain("hello");
});

test("P11: an app's backlog is bounded by count and by age, and what is dropped is counted", async () => {
  const before = { ...LIMITS };
  Object.assign(LIMITS, { appBacklogEventsMax: 2 });
  onTestFinished(() => void Object.assign(LIMITS, before));
  const { world, ann, roomId, connect, listed } = await withBot();
  (await connect()).link.close();
  for (const word of ["a", "b", "c"]) await ann.say(roomId, word);
  expect(await listed()).toMatchObject({ waitingEvents: 2, missedEvents: 1 });
  for (const word of ["d", "e"]) {
    await world.clock.advance(0.6 * DAY_MS);
    await ann.say(roomId, word);
  }
  await world.clock.advance(0.6 * DAY_MS);
  expect(await (await connect()).bodies()).toEqual(["e"]);
  expect(await listed()).toMatchObject({ waitingEvents: 0, missedEvents: 4 });
});

test("an edit's former text is not delivered once the message is deleted, nor anything after a kick", async () => {
  const { ann, roomId, connect } = await withBot();
  (await connect()).link.close();
  await ann.say(roomId, "a password");
  await ann.call("edit", { roomId, seq: 1, body: "oops" });
  await ann.call("delete", { roomId, seqs: [1] });
  const app = await connect();
  await app.bodies();
  expect(app.events).toMatchObject([{ kind: "deleted", detail: "" }]);
  app.link.close();
  await ann.say(roomId, "later");
  await ann.call("removeMember", { roomId, username: "bot" });
  expect(await (await connect()).bodies()).toEqual([]);
});

test("a command reaches the app once, however often it is retried, and fails if the app is silent", async () => {
  const { world, ann, bob, cy, botId, roomId, connect } = await withBot();
  await ann.call("updateBot", {
    botId,
    commands: { commands: [{ name: "/Deploy", about: "Ships it" }] },
  });
  expect((await bob.call("listCommands", { roomId })).commands).toEqual([
    { name: "deploy", about: "Ships it" },
  ]);
  expect((await cy.call("listCommands", { roomId })).commands).toEqual([]);
  let isWell = true;
  const { calls } = await connect(() => isWell);
  const requestId = `${Math.floor(world.clock.wallMs()).toString(16).padStart(12, "0").replace(/.{8}/, "$&-")}-7000-8000-000000000000`;
  for (const _ of [1, 2])
    await bob.call("runCommand", { roomId, name: "deploy", text: "main", requestId });
  expect(calls).toEqual(["main"]);
  isWell = false;
  expect(await bob.refusal("runCommand", { roomId, name: "deploy" })).toBe("APP_UNAVAILABLE");
});

test("a dropped scheduled post is among its bot's failures, once for each cause", async () => {
  const { ann, world, bot, roomId, listed } = await withBot();
  const post = { roomId, body: "later", dueAtMs: Math.floor(world.clock.wallMs()) };
  const scheduled = [await bot("schedulePost", post), await bot("schedulePost", post)];
  await ann.call("removeMember", { roomId, username: "bot" });
  expect((await listed())?.failures).toBeUndefined();
  for (const { id } of scheduled) {
    const stampMs = Math.floor(world.clock.wallMs());
    world.log.append(encode(Command, { ...commandOf("fireLater", { id }, NOBODY), stampMs }));
  }
  await world.clock.advance(100);
  expect((await listed())?.failures?.failures).toMatchObject([
    { what: "scheduled post", error: "dropped, because the bot was no longer in its room" },
  ]);
});

test("a send without an id is told the field's name", async () => {
  const { bot, roomId } = await withBot();
  await expect(bot("send", { roomId, body: "a" })).rejects.toThrow("client_message_id");
});

test("a secret from Mattermost must be whole, hard to guess, and free", async () => {
  const { ann, roomId } = await withBot();
  const dialect = BotDialect.BOT_DIALECT_MATTERMOST;
  const botId = (await ann.call("createBot", { name: "tool", dialect })).account?.id ?? 0;
  await ann.call("inviteMember", { roomId, username: "tool" });
  const mattermost = messageOf(MattermostSettings, {});
  const ofRoom = (secret: string) => ann.call("createWebhook", { roomId, secret, dialect });
  const ofBot = (secret: string) => ann.call("createBotToken", { botId, roomId, secret, kind: 3 });
  const asToken = (signingSecret: string) =>
    ann.call("updateBot", { botId, requestUrl: "https://a.test/", signingSecret, mattermost });
  const secret = "8gqj1ye3pfbmxkcw5hn9atrd4o";
  for (const keep of [ofRoom, ofBot, asToken]) {
    await expect(keep(secret.slice(8))).rejects.toThrow("Copy the whole");
    await expect(keep("x".repeat(26))).rejects.toThrow("easy to guess");
  }
  await ofRoom(secret);
  for (const keep of [ofRoom, ofBot]) await expect(keep(secret)).rejects.toThrow("in use");
});

test("P12: only those who may read as a bot give it trigger words", async () => {
  const { ann, bob } = await withBot();
  const dialect = BotDialect.BOT_DIALECT_MATTERMOST;
  const botId = (await ann.call("createBot", { name: "tool", dialect })).account?.id ?? 0;
  await ann.call("setAccountRole", { username: "bob", role: 3 });
  const change = (word: string) => ({
    botId,
    mattermost: messageOf(MattermostSettings, { triggerWords: [word] }),
  });
  await expect(bob.call("updateBot", change("*"))).rejects.toMatchObject({
    reason: "PERMISSION_DENIED",
  });
  await expect(ann.call("updateBot", change("two words"))).rejects.toThrow("without spaces");
  await ann.call("updateBot", change("*"));
  // The page sends the whole form, also when another admin only turns the tool off.
  await bob.call("updateBot", { ...change("*"), requestUrl: "" });
});
