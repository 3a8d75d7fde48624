import { newSecret } from "@parley/client";
import { IncomingWebhook } from "@slack/webhook";
import { expect, onTestFinished, test } from "vitest";
import { startServer } from "../harness/running-server.ts";
import type { Scene } from "./scene.ts";
import { post, signedUp, withBot } from "./workspace.ts";

export function webhookTests(scene: Scene): void {
  test("Slack's client posts a line as a plain message, and an attachment as a card", async () => {
    const { hook, history, name } = await withBot(scene.ann, scene.server.http);
    const webhook = new IncomingWebhook(hook);
    await webhook.send("Backup done");
    await webhook.send({
      attachments: [{ color: "danger", title: "Disk full", text: "on *db_1*" }],
    });
    const [line, alert] = await history();
    expect(line).toMatchObject({ author: name, body: "Backup done", card: undefined });
    expect(alert?.card?.sections).toMatchObject([{ framed: true, colour: "#d50200" }]);
    const { hits } = await scene.ann.search({ query: "full db_1" });
    expect(hits.map(({ message }) => message?.id)).toEqual([alert?.id]);
  });

  test("a body works however a script sends it", async () => {
    const { hook, history } = await withBot(scene.ann, scene.server.http);
    const json = '{"text": "1+1 & 100% größe"}';
    const form = new FormData();
    form.set("payload", json);
    const bodies = [
      json,
      `\ufeff${json}\r\n`,
      `payload=${json}`,
      `payload=${encodeURIComponent(json)}`,
      Buffer.from(json, "latin1"),
    ];
    for (const body of bodies) expect(await post(hook, body)).toBe("200 ok");
    expect((await fetch(hook, { method: "POST", body: form })).status).toBe(200);
    expect(await post(hook, '{"text": "one\ntwo"}')).toBe("200 ok");
    const expected = [...Array(6).fill("1+1 & 100% größe"), "one\ntwo"];
    expect((await history()).map(({ body }) => body)).toEqual(expected);
  });

  test("P2: with an Idempotency-Key a post is stored once, and without one each time", async () => {
    const { hook, history } = await withBot(scene.ann, scene.server.http);
    const keyed = (text: string) => post(hook, { text }, { "idempotency-key": "alert 7" });
    expect(await Promise.all([keyed("once"), keyed("once")])).toEqual(["200 ok", "200 ok"]);
    expect(await keyed("other")).toBe("422 idempotency_key_reused");
    for (const _ of [1, 2]) await post(hook, { text: "twice" });
    expect((await history()).map(({ body }) => body)).toEqual(["once", "twice", "twice"]);
  });

  test("`channel` chooses among the bot's rooms, and is otherwise ignored", async () => {
    const { ann, server } = scene;
    const [own, other] = [await withBot(ann, server.http), await withBot(ann, server.http)];
    const channel = `#${other.roomName.replace(" ", "-")}`;
    await post(own.hook, { channel, text: "not in it" });
    await ann.call("inviteMember", { roomId: other.roomId, username: own.name });
    await post(own.hook, { channel, text: "in it" });
    expect(await own.history()).toMatchObject([{ body: "not in it" }]);
    expect(await other.history()).toMatchObject([{ body: "in it" }]);
  });

  test("only Slack's own mentions call anybody", async () => {
    const { hook, history } = await withBot(scene.ann, scene.server.http);
    await post(hook, { text: "Fix @room and @ann" });
    await post(hook, { text: "<!here>" });
    await post(hook, { text: "@ann", link_names: 1 });
    expect(await history()).toMatchObject([
      { mentions: [], mentionsRoom: false },
      { mentions: [], mentionsRoom: true },
      { mentions: [scene.ann.account?.id], mentionsRoom: false },
    ]);
  });

  test("P11: bad input gets the word that says why, and stores nothing", async () => {
    const { hook, history } = await withBot(scene.ann, scene.server.http);
    const deep = `{"text": "a", "blocks": ${"[".repeat(1_000)}${"]".repeat(1_000)}}`;
    for (const body of ["", "hello", "[1]", '{"text": ', deep]) {
      expect(await post(hook, body), body.slice(0, 20)).toBe("400 invalid_payload");
    }
    for (const body of [{ text: " " }, { text: {}, blocks: 7, attachments: [null, {}] }]) {
      expect(await post(hook, body)).toBe("400 no_text");
    }
    expect(await post(hook, Buffer.alloc(50_000_000, "a"))).toBe("413 request_too_large");
    expect(await post(`${scene.server.http}/hooks/${newSecret()}`, { text: "a" })).toBe(
      "404 no_service",
    );
    expect(await history()).toEqual([]);
  });

  test("P11: a sender that floods is told to come again, and others are served", async () => {
    const server = await startServer("limits: {sends_per_second: 1, sends_burst: 50}");
    const ann = await signedUp([server.address], "ann");
    onTestFinished(() => ann.close().then(() => server.stop()));
    const [flooder, other] = [await withBot(ann, server.http), await withBot(ann, server.http)];
    const answers = new Set<string>();
    const flood = async () => {
      while (!answers.has("503 ratelimited")) answers.add(await post(flooder.hook, { text: "a" }));
    };
    await Promise.all(Array.from({ length: 32 }, flood));
    expect([...answers].sort()).toEqual(["200 ok", "503 ratelimited"]);
    expect(await post(other.hook, { text: "a" })).toBe("200 ok");
    await ann.send(flooder.roomId, "still here");
  });

  test("a webhook ends with its token, and a room's own with the room", async () => {
    const { ann, bob, server } = scene;
    const { hook, account, roomId } = await withBot(ann, server.http);
    await ann.call("deleteRoom", { roomId });
    expect(await post(hook, { text: "a" })).toBe("404 channel_not_found");
    const bot = (await ann.call("listBots")).bots.find((one) => one.account?.id === account.id);
    await ann.call("revokeBotToken", { tokenId: bot?.tokens.at(-1)?.id ?? 0 });
    expect(await post(hook, { text: "a" })).toBe("404 no_service");

    const { room } = await bob.call("createRoom", { name: "den", visibility: 2 });
    const secret = newSecret();
    await bob.call("createWebhook", { roomId: room?.id ?? 0, secret });
    expect(await post(`${server.http}/hooks/${secret}`, { text: "a" })).toBe("200 ok");
    await bob.call("leaveRoom", { roomId: room?.id ?? 0 });
    expect(await post(`${server.http}/hooks/${secret}`, { text: "a" })).toBe("404 no_service");
  });
}
