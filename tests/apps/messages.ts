import { randomBytes } from "node:crypto";
import { isRoomCopy } from "@parley/protocol";
import { expect, test } from "vitest";
import { PIXEL, type Scene } from "./scene.ts";
import { APPROVAL, listening, post, withBot, wordOf } from "./workspace.ts";

export function messageTests(scene: Scene): void {
  test("a tool calls a group by its id, by its label and by its name", async () => {
    const { ann, server } = scene;
    const { web, hook, history } = await withBot(ann, server.http);
    await ann.call("saveUserGroup", { name: "oncall", add: ["ann"] });
    const { usergroups = [] } = await web.usergroups.list({ include_users: true });
    const { id: usergroup = "", users } = usergroups.find((it) => it.handle === "oncall") ?? {};
    expect(users).toHaveLength(1);
    expect((await web.usergroups.users.list({ usergroup })).users).toEqual(users);
    await post(hook, { text: `<!subteam^${usergroup}> down` });
    await post(hook, { text: "<!subteam^S0123ABCD|@oncall> down" });
    await post(hook, { text: "@oncall down", link_names: true });
    await post(hook, { text: "@oncall down" });
    const called = { body: "@oncall down", mentions: [ann.account?.id] };
    expect(await history()).toMatchObject([called, called, called, { mentions: [] }]);
  });

  test("an app reads what a person has typed in Slack's markup", async () => {
    const { ann, server } = scene;
    const { web, bolt, roomId, roomName } = await withBot(ann, server.http);
    await ann.call("saveUserGroup", { name: "cooks" });
    await ann.call("createRoom", { name: "pantry", visibility: 2 });
    const events = await listening(bolt());
    const room = roomName.replace(" ", "-");
    const channel = (await web.conversations.info({ channel: room })).channel?.id;
    const bob = (await web.users.info({ user: "bob" })).user?.id;
    const group = (await web.usergroups.list()).usergroups?.find((it) => it.name === "cooks")?.id;
    const cases = {
      "thanks 🌮 👍🏽 :shipit:": "thanks :taco: :+1::skin-tone-4: :shipit:",
      "**bold** _it_ ~~no~~ a < b": "*bold* _it_ ~no~ a &lt; b",
      "[docs](https://a.test/?x&y) https://b.test/":
        "<https://a.test/?x&amp;y|docs> <https://b.test/>",
      [`#${room} #pantry #1`]: `<#${channel}|${room}> #pantry #1`,
      "@here @room @cooks @bob++ @nobody": `<!here> <!channel> <!subteam^${group}|@cooks> <@${bob}>++ @nobody`,
      "`@bob 🌮`": "`@bob 🌮`",
    };
    for (const typed of Object.keys(cases)) await ann.send(roomId, typed);
    await expect.poll(() => events.map(({ text }) => text)).toEqual(Object.values(cases));
  });

  test("Markdown can be read back, and its mentions and emoji count outside code", async () => {
    const { web, roomName: channel, history } = await withBot(scene.ann, scene.server.http);
    const user = (await web.users.info({ user: "ann" })).user?.id;
    const markdown_text = `**Done** <@${user}> :tada: \`:tada:\``;
    const { ts = "" } = await web.chat.postMessage({ channel, markdown_text });
    const read = async () => (await web.conversations.replies({ channel, ts })).messages;
    expect(await read()).toMatchObject([{ text: markdown_text }]);
    const mentions = [scene.ann.account?.id];
    expect(await history()).toMatchObject([{ body: "Done @ann 🎉 :tada:", mentions }]);
    await web.chat.update({ channel, ts, markdown_text: "Undone" });
    expect(await read()).toMatchObject([{ text: "Undone" }]);
  });

  test("a reply with reply_broadcast is also sent to the room", async () => {
    const { web, roomName: channel, history } = await withBot(scene.ann, scene.server.http);
    const thread_ts = (await web.chat.postMessage({ channel, text: "down" })).ts ?? "";
    await web.chat.postMessage({ channel, thread_ts, text: "up", reply_broadcast: true });
    const [, reply, copy] = await history();
    expect([reply?.threadRootSeq, copy?.body, copy && isRoomCopy(copy)]).toEqual([1, "up", true]);
  });

  test("the team's own emoji are listed, added and heard of by their names", async () => {
    const { ann, server } = scene;
    const { web, bolt, roomId, roomName: channel } = await withBot(ann, server.http);
    await ann.call("addEmoji", { name: "shipped", data: PIXEL });
    const events = await listening(bolt());
    const timestamp = (await web.chat.postMessage({ channel, text: "a" })).ts ?? "";
    await web.reactions.add({ channel, timestamp, name: "shipped" });
    await ann.call("react", { roomId, seq: 1, emoji: ":shipped:", add: true });
    await expect.poll(() => events).toMatchObject([{ reaction: "shipped" }]);
    const { message } = await web.reactions.get({ channel, timestamp });
    expect(message?.reactions).toMatchObject([{ name: "shipped", count: 2 }]);
    const picture = await fetch((await web.emoji.list()).emoji?.shipped ?? "");
    expect(PIXEL.equals(await picture.bytes())).toBe(true);
    expect(await wordOf(web.reactions.get({ file: "F1" }))).toBe("invalid_arguments");
  });

  test("a scheduled message is listed, and posted with its card unless it is deleted", async () => {
    const { web, roomName: channel, history } = await withBot(scene.ann, scene.server.http);
    const schedule = (aheadS: number) =>
      web.chat.scheduleMessage({
        channel,
        ...APPROVAL,
        post_at: Math.ceil(Date.now() / 1_000) + aheadS,
      });
    expect(await wordOf(schedule(-60))).toBe("time_in_past");
    expect(await wordOf(schedule(1e9))).toBe("time_too_far");
    const { scheduled_message_id = "", post_at } = await schedule(3_600);
    await schedule(0);
    await expect.poll(history).toMatchObject([{ body: "Deploy main?\nYes", card: {} }]);
    expect((await web.conversations.history({ channel })).messages).toMatchObject([APPROVAL]);
    const listed = async () =>
      (await web.chat.scheduledMessages.list({ channel })).scheduled_messages;
    expect(await listed()).toMatchObject([{ id: scheduled_message_id, post_at, text: "Deploy?" }]);
    const remove = () => wordOf(web.chat.deleteScheduledMessage({ channel, scheduled_message_id }));
    expect([await remove(), await remove()]).toEqual(["ok", "invalid_scheduled_message_id"]);
    expect(await listed()).toEqual([]);
  });

  test("a large file goes up whole, and files.info shows it only in the bot's rooms", async () => {
    const { ann, server } = scene;
    const { web, roomName, token } = await withBot(ann, server.http);
    const file = randomBytes(9_000_001);
    const channel_id = (await web.conversations.info({ channel: roomName })).channel?.id ?? "";
    await web.filesUploadV2({ channel_id, file, filename: "dump.pdf" });
    const { messages } = await web.conversations.history({ channel: channel_id });
    const info = (await web.files.info({ file: messages?.[0]?.files?.[0]?.id ?? "" })).file;
    expect(info).toMatchObject({ mimetype: "application/pdf", size: file.length });
    const url = info?.url_private ?? "";
    const answer = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
    expect(file.equals(await answer.bytes())).toBe(true);
    const id = `F0${Number(url.split("/").at(-2)).toString(36).toUpperCase().padStart(7, "0")}`;
    const other = await withBot(ann, server.http);
    expect(await wordOf(web.files.info({ file: id }))).toBe("ok");
    expect(await wordOf(other.web.files.info({ file: id }))).toBe("file_not_found");
  });
}
