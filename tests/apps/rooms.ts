import { BotScope, RoomRole } from "@parley/protocol";
import { expect, test } from "vitest";
import type { Scene } from "./scene.ts";
import { withBot, wordOf } from "./workspace.ts";

const { BOT_SCOPE_ROOMS: ROOMS, BOT_SCOPE_PINS: PINS } = BotScope;

export function roomTests(scene: Scene): void {
  test("a topic shows names and emoji, and a reminder for a person is deleted by their id", async () => {
    const { webThatMay } = await withBot(scene.ann, scene.server.http);
    const web = await webThatMay(
      BotScope.BOT_SCOPE_ROOMS,
      BotScope.BOT_SCOPE_WRITE,
      BotScope.BOT_SCOPE_PEOPLE,
    );
    const bob = (await web.users.info({ user: "bob" })).user?.id ?? "";
    const channel = (await web.conversations.create({ name: "fire" })).channel?.id ?? "";
    const changed = await web.conversations.setTopic({ channel, topic: `:fire: Lead: <@${bob}>` });
    expect(changed.channel?.topic?.value).toBe("🔥 Lead: @bob");
    const post_at = Math.floor(Date.now() / 1_000) + 3_600;
    const { scheduled_message_id = "" } = await web.chat.scheduleMessage({
      channel: bob,
      post_at,
      text: "Now",
    });
    await web.chat.deleteScheduledMessage({ channel: bob, scheduled_message_id });
    expect((await web.chat.scheduledMessages.list()).scheduled_messages).toEqual([]);
  });

  test("a bot runs a private room for an incident, which its first person owns", async () => {
    const { ann, bob, server } = scene;
    const { web, webThatMay } = await withBot(ann, server.http);
    const { conversations, pins } = await webThatMay(ROOMS, PINS);
    const created = await conversations.create({ name: "incident-1", is_private: true });
    const channel = created.channel?.id ?? "";
    const timestamp = (await web.chat.postMessage({ channel, text: "The db is down" })).ts ?? "";
    const cases: (readonly [string, () => Promise<unknown>])[] = [
      ["ok", () => pins.add({ channel, timestamp })],
      ["already_pinned", () => pins.add({ channel, timestamp })],
      ["user_not_found", () => conversations.invite({ channel, users: "bob,U0ZZZZZZZ" })],
      ["ok", () => conversations.invite({ channel, users: "bob,U0ZZZZZZZ,ann", force: true })],
      ["already_in_channel", () => conversations.invite({ channel, users: "ann" })],
      ["restricted_action", () => conversations.kick({ channel, user: "bob" })],
      ["ok", () => conversations.setTopic({ channel, topic: "Sev 1\nLead: Bob" })],
      ["ok", () => conversations.setPurpose({ channel, purpose: "A purpose" })],
      ["ok", () => conversations.rename({ channel, name: "incident-db" })],
      ["not_archived", () => conversations.unarchive({ channel })],
      ["ok", () => conversations.archive({ channel })],
      ["is_archived", () => pins.remove({ channel, timestamp })],
    ];
    for (const [word, call] of cases) expect(await wordOf(call()), String(call)).toBe(word);
    const room = (await bob.call("listRooms")).rooms.find(({ name }) => name === "incident-db");
    const role = RoomRole.ROOM_ROLE_OWNER;
    expect(room).toMatchObject({ role, topic: "Sev 1 Lead: Bob", archived: true });
    const pinned = await bob.call("listPins", { roomId: room?.id ?? 0 });
    expect(pinned.messages).toMatchObject([{ body: "The db is down" }]);
    expect((await web.pins.list({ channel })).items).toMatchObject([
      { message: { ts: timestamp } },
    ]);
  });

  test("P12: in other rooms a bot needs its scope, and the role that a person would", async () => {
    const { ann, bob, server } = scene;
    const {
      web,
      webThatMay,
      roomId,
      roomName: channel,
      name: username,
    } = await withBot(ann, server.http);
    const { conversations } = await webThatMay(ROOMS);
    await bob.call("joinRoom", { roomId });
    expect(await wordOf(web.conversations.create({ name: "mine" }))).toBe("missing_scope");
    expect(await wordOf(conversations.create({ name: channel }))).toBe("name_taken");
    const kick = (user: string) => wordOf(conversations.kick({ channel, user }));
    expect(await kick("bob")).toBe("restricted_action");
    await ann.call("setRole", { roomId, username, role: RoomRole.ROOM_ROLE_ADMIN });
    expect([await kick("bob"), await kick("ann")]).toEqual(["ok", "restricted_action"]);
  });
}
