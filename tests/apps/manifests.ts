import { newSecret } from "@parley/client";
import { actionsOf } from "@parley/protocol/cards";
import { HTTPReceiver } from "@slack/bolt";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../harness/ports.ts";
import type { Scene } from "./scene.ts";
import { APPROVAL, listening, withBot, wordOf } from "./workspace.ts";

const subscribing = (...bot_events: string[]) => ({
  oauth_config: { scopes: { bot: ["channels:history", "channels:read"] } },
  settings: { event_subscriptions: { bot_events } },
});

export function manifestTests(scene: Scene): void {
  test("an app gets only the events that it subscribes to, and none of others' private rooms", async () => {
    const { ann, bob, server } = scene;
    const { bolt, applyManifest, roomId, name } = await withBot(ann, server.http);
    const ofRooms = ["created", "rename", "archive", "unarchive", "deleted"].map(
      (it) => `channel_${it}`,
    );
    await applyManifest(subscribing("app_mention", "member_left_channel", "team_join", ...ofRooms));
    const events = await listening(bolt());
    const heard = async (work: Promise<unknown>, ...expected: object[]) => {
      await work;
      await expect.poll(() => events).toMatchObject(expected);
      events.length = 0;
    };
    await ann.send(roomId, "not for the bot");
    await bob.call("joinRoom", { roomId });
    await ann.call("createRoom", { name: "war room", visibility: 2 });
    await heard(ann.send(roomId, `@${name} hi`), { type: "app_mention" });
    await heard(bob.call("leaveRoom", { roomId }), { type: "member_left_channel" });
    const joining = ann.call("createAccount", { username: "newbie", secret: newSecret() });
    await heard(joining, { type: "team_join", user: { name: "newbie", tz: "UTC" } });
    const creating = ann.call("createRoom", { name: "launch", visibility: 1 });
    await heard(creating, { type: "channel_created", channel: { name: "launch" } });
    const room = { roomId: (await creating).room?.id ?? 0 };
    const renaming = ann.call("updateRoom", { ...room, name: "liftoff" });
    await heard(renaming, { type: "channel_rename", channel: { name: "liftoff" } });
    await heard(ann.call("setRoomRules", { ...room, archived: true }), { type: "channel_archive" });
    await heard(ann.call("setRoomRules", { ...room, archived: false }), {
      type: "channel_unarchive",
    });
    await heard(ann.call("deleteRoom", room), { type: "channel_deleted" });
  });

  test("events, clicks and each command go to their own URLs, with the verification token", async () => {
    const { ann, server } = scene;
    const { web, bolt, applyManifest, roomId, roomName, history } = await withBot(ann, server.http);
    const port = await freePort();
    const url = (path: string) => `http://127.0.0.1:${port}${path}`;
    const { signingSecret, verificationToken: token } = await applyManifest({
      features: { slash_commands: [{ command: "/give", url: url("/give"), should_escape: true }] },
      oauth_config: { scopes: { bot: ["reactions:read"] } },
      settings: {
        event_subscriptions: { request_url: url("/events"), bot_events: ["reaction_added"] },
        interactivity: { request_url: url("/clicks") },
      },
    });
    const calls: object[] = [];
    const app = bolt(onTestFinished, {
      receiver: new HTTPReceiver({
        signingSecret,
        endpoints: ["/give", "/events", "/clicks"],
        customPropertiesExtractor: (request) => ({ path: request.url }),
      }),
    });
    app.use(async ({ body, context, ack }) => {
      calls.push({ ...body, path: context.path });
      await ack?.();
    });
    await app.start({ port, host: "127.0.0.1" });
    const channel = (await web.chat.postMessage({ channel: roomName, ...APPROVAL })).channel;
    const room = roomName.replace(" ", "-");
    await ann.call("react", { roomId, seq: 1, emoji: "🎉", add: true });
    await expect.poll(() => calls).toHaveLength(1);
    await ann.call("runCommand", { roomId, name: "give", text: `@bob **1** #${room}` });
    const [{ card } = {}] = await history();
    await ann.call("click", { roomId, seq: 1, action: (card && actionsOf(card)[0]?.action) ?? "" });
    const bob = (await web.users.info({ user: "bob" })).user?.id;
    expect(token).toMatch(/^\w{24}$/);
    await expect
      .poll(() => calls)
      .toMatchObject([
        { path: "/events", token, type: "event_callback" },
        { path: "/give", token, text: `<@${bob}|bob> **1** <#${channel}|${room}>` },
        { path: "/clicks", token, type: "block_actions" },
      ]);
  });

  test("with chat:write.public a bot joins a public room to post there, but no private one", async () => {
    const { ann, server } = scene;
    const [{ web, applyManifest }, other] = [
      await withBot(ann, server.http),
      await withBot(ann, server.http),
    ];
    await ann.call("createRoom", { name: "cellar", visibility: 2 });
    await applyManifest({ oauth_config: { scopes: { bot: ["chat:write.public"] } } });
    await web.chat.postMessage({ channel: other.roomName, text: "hello" });
    expect(await other.history()).toMatchObject([{ body: "hello" }]);
    expect(await wordOf(web.chat.postMessage({ channel: "cellar", text: "a" }))).toBe(
      "channel_not_found",
    );
  });
}
