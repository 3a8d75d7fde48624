import { LEVELS, LIMITS, type SetNotificationsRequest } from "@parley/protocol";
import { expect, test } from "vitest";
import { team } from "../../../test/support/team.ts";

const NIGHT = { startMinute: 22 * 60, endMinute: 7 * 60, timeZone: "Asia/Kolkata" };

test("settings change one at a time, and only one's own devices learn of them", async () => {
  const { ann, bob } = await team();
  const own = await ann.listen("notificationSettings");
  const others = await bob.listen("notificationSettings");
  await ann.call("setNotifications", { keywords: [" Outage ", "OUTAGE", "火"] });
  await ann.call("setNotifications", { quietHours: NIGHT });
  for (const _ of ["new", "the same"]) await ann.call("setNotifications", { level: LEVELS.all });
  const settings = { level: LEVELS.all, keywords: ["Outage", "火"], quietHours: NIGHT, rooms: [] };
  expect(await ann.call("getNotifications")).toMatchObject({ settings });
  await ann.call("setNotifications", { clearKeywords: true, clearQuietHours: true });
  expect((await own()).slice(2)).toEqual([
    settings,
    { level: LEVELS.all, keywords: [], rooms: [] },
  ]);
  expect(await others()).toEqual([]);
});

test.each<[Partial<SetNotificationsRequest>, string]>([
  [{ keywords: ["fine", "x"] }, '"x" is too short'],
  [{ keywords: ["one, two"] }, "can't contain a comma"],
  [{ keywords: ["\u200b"] }, "must not be empty"],
  [{ keywords: ["x".repeat(LIMITS.keywordBytesMax + 1)] }, "longer than 64 bytes"],
  [{ keywords: Array(LIMITS.keywordsMax + 1).fill("word") }, "up to 50 keywords"],
  [{ quietHours: { ...NIGHT, timeZone: "Mars/Olympus" } }, "time zone is unknown"],
  [{ quietHours: { ...NIGHT, endMinute: 1_440 } }, "between 00:00 and 23:59"],
  [{ quietHours: { ...NIGHT, endMinute: NIGHT.startMinute } }, "at the same time"],
  [{ level: 5 as never }, "level is unknown"],
])("a bad setting is refused with the reason, and changes nothing: %#", async (request, why) => {
  const { world, ann } = await team();
  const { message } = await world.failure(world.start("setNotifications", request, ann.token));
  expect(message).toContain(why);
  expect((await ann.call("getNotifications")).settings).toEqual({
    level: 0,
    keywords: [],
    rooms: [],
  });
});

test("a room's level and its mute are one setting, which ends with the membership", async () => {
  const { ann, bob } = await team();
  const roomId = await ann.room("incidents", 1, "bob");
  const state = async () => [
    (await bob.call("getNotifications")).settings?.rooms.map(({ level }) => level),
    (await bob.call("listRooms")).rooms.find(({ id }) => id === roomId)?.muted,
  ];
  await bob.call("setRoomNotifications", { roomId, level: LEVELS.nothing });
  expect(await state()).toEqual([[LEVELS.nothing], true]);
  await bob.call("setRoomPreference", { roomId, muted: false });
  expect(await state()).toEqual([[], false]);
  await bob.call("setRoomPreference", { roomId, muted: true });
  await bob.call("setRoomNotifications", { roomId, level: LEVELS.all });
  expect(await state()).toEqual([[LEVELS.all], false]);
  for (const muted of [true, false]) await bob.call("setRoomPreference", { roomId, muted });
  expect(await state()).toEqual([[LEVELS.all], false]);
  await bob.call("leaveRoom", { roomId });
  await bob.call("joinRoom", { roomId });
  expect(await state()).toEqual([[], false]);
});

test("a subscriber gets no kind of event from after 0.2.0 unasked, live or catching up", async () => {
  const { world, ann, bob } = await team();
  const roomId = await ann.room("design", 1, "bob");
  await bob.say(roomId, "a question");
  const hello = { token: bob.token, subscribe: true, afterRevision: world.log.appliedRevision };
  const subscribe = async (allEvents?: true) => {
    const client = world.connect();
    client.hello({ ...hello, allEvents });
    await world.clock.advance(100);
    return client;
  };
  const live = await subscribe();
  const dueAtMs = Math.floor(world.clock.wallMs()) + 60_000;
  await bob.call("addReminder", { text: "Call", dueAtMs });
  await bob.call("setNotifications", { keywords: ["outage"] });
  await bob.call("updateSidebar", { quietHidden: true });
  await bob.call("saveMessage", { roomId, seq: 1, saved: true });
  await ann.call("send", { roomId, body: "an answer", clientMessageId: "a", replyToSeq: 1 });
  const [late, asking] = [await subscribe(), await subscribe(true)];
  expect([live, late, asking].map(({ events }) => events.map(({ event }) => event?.$case))).toEqual(
    [
      ["saved", "message"],
      ["saved", "message"],
      ["later", "notificationSettings", "sidebar", "saved", "quoted", "message"],
    ],
  );
});

test("only the quoted author hears of a quote, and only somebody added hears by whom", async () => {
  const { ann, bob, cy } = await team();
  const resets = await bob.listen("roomReset");
  const roomId = await ann.room("design", 1, "bob", "cy");
  const [ofBob, ofCy] = [await bob.listen("quoted"), await cy.listen("quoted")];
  await bob.say(roomId, "a question");
  for (const one of [bob, ann]) {
    await one.call("send", { roomId, body: "an answer", clientMessageId: "a", replyToSeq: 1 });
  }
  expect([await ofBob(), await ofCy()]).toEqual([[{ roomId, seq: 3 }], []]);
  await bob.call("leaveRoom", { roomId });
  await bob.call("joinRoom", { roomId });
  expect(await resets()).toMatchObject([{ added: { byAccountId: ann.id } }, {}]);
  expect((await resets())[1]).not.toHaveProperty("added.byAccountId");
});

test("others see a pause and being away, but not the quiet days", async () => {
  const { ann, bob } = await team();
  const told = await bob.listen("accountChanged");
  const quietDays = { days: [6, 7], timeZone: "Europe/Berlin" };
  const settings = async () => (await ann.call("getNotifications")).settings;
  await ann.call("setNotifications", { quietDays });
  await ann.call("setNotifications", { pausedUntilMs: 9e12 });
  await ann.call("setAway", { away: true });
  expect(await settings()).toMatchObject({ quietDays, pausedUntilMs: 9e12 });
  await ann.call("setNotifications", { pausedUntilMs: 0, quietDays: { days: [], timeZone: "" } });
  expect(await settings()).toEqual({ level: 0, keywords: [], rooms: [] });
  const [paused, away, resumed] = await told();
  expect([paused, away]).toMatchObject([{ pausedUntilMs: 9e12 }, { away: true }]);
  expect(resumed).toEqual({ ...away, pausedUntilMs: undefined });
});
