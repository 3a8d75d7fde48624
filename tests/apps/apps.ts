import { once } from "node:events";
import { newSecret, type ParleyClient } from "@parley/client";
import type { Card } from "@parley/protocol";
import { actionsOf } from "@parley/protocol/cards";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { freePort } from "../harness/ports.ts";
import type { Scene } from "./scene.ts";
import { APPROVAL, ephemeralsOf, teachDeploying, withBot } from "./workspace.ts";

const firstAction = (card: Card | undefined) => (card && actionsOf(card)[0]?.action) ?? "";

async function deploys(ann: ParleyClient, bot: Awaited<ReturnType<typeof withBot>>) {
  const { roomId, history } = bot;
  const seen = await ephemeralsOf(ann);
  const bodies = async () => (await history()).map(({ body }) => body);
  await ann.send(roomId, `@${bot.name} hi`);
  await expect.poll(history).toMatchObject([{}, { body: "Hello @ann", threadRootSeq: 1 }]);
  await ann.call("runCommand", { roomId, name: "deploy", text: "a < b" });
  await expect.poll(() => seen).toMatchObject([{ body: "Looking at a < b" }]);
  await expect.poll(bodies).toContain("Deploy main?\nYes");
  const action = firstAction((await history())[2]?.card);
  await ann.call("click", { roomId, seq: 3, action });
  await expect.poll(bodies).toContain("main deployed by @ann");
  const again = ann.call("click", { roomId, seq: 3, action });
  await expect(again).rejects.toMatchObject({ reason: "ACTION_NOT_FOUND" });
}

export function appTests(scene: Scene): void {
  test("a Bolt app answers a mention, a command and a button over a socket", async () => {
    const bot = await withBot(scene.ann, scene.server.http, ["deploy"]);
    const app = bot.bolt();
    teachDeploying(app);
    await app.start();
    await deploys(scene.ann, bot);
  });

  test("the same app does so over signed HTTP", async () => {
    const bot = await withBot(scene.ann, scene.server.http, ["deploy"]);
    const [signingSecret, port] = [newSecret(), await freePort()];
    const app = bot.bolt(onTestFinished, { signingSecret, endpoints: "/secret-path" });
    teachDeploying(app);
    const requestUrl = `http://127.0.0.1:${port}/secret-path`;
    await scene.ann.call("updateBot", { botId: bot.account.id, requestUrl, signingSecret });
    await app.start({ port, host: "127.0.0.1" });
    await deploys(scene.ann, bot);
  });

  test("an app that was away gets what it has missed, in order, but no command", async () => {
    const { ann, bob } = scene;
    const { roomId, bolt } = await withBot(ann, scene.server.http, ["deploy"]);
    const first = bolt();
    await first.start();
    await first.stop();
    await ann.send(roomId, { body: "**o**ne <b>", exact: true });
    await ann.send(roomId, "taken back");
    await ann.call("edit", { roomId, seq: 1, body: "uno" });
    await ann.call("delete", { roomId, seqs: [2] });
    for (const add of [true, false]) await ann.call("react", { roomId, seq: 1, emoji: "🎉", add });
    await bob.call("joinRoom", { roomId });
    const command = ann.call("runCommand", { roomId, name: "deploy" });
    await expect(command).rejects.toMatchObject({ reason: "APP_UNAVAILABLE" });

    const events: unknown[] = [];
    const app = bolt();
    app.use(async ({ payload }) => void events.push(payload));
    await app.start();
    await expect
      .poll(() => events)
      .toMatchObject([
        { type: "message", channel_type: "channel", text: "uno" },
        {
          subtype: "message_changed",
          message: { text: "uno" },
          previous_message: {
            text: "*o*ne &lt;b&gt;",
            blocks: [
              {
                elements: [
                  { elements: [{ text: "o", style: { bold: true } }, { text: "ne <b>" }] },
                ],
              },
            ],
          },
        },
        { subtype: "message_deleted", deleted_ts: expect.any(String) },
        { type: "reaction_added", reaction: "tada" },
        { type: "reaction_removed", reaction: "tada" },
        { type: "member_joined_channel" },
      ]);
  });

  test("a button on an ephemeral message works, but not once it has been altered", async () => {
    const { ann } = scene;
    const { roomId, bolt } = await withBot(ann, scene.server.http, ["ask"]);
    const app = bolt();
    app.command("/ask", ({ ack }) => ack(APPROVAL));
    app.action("yes", async ({ ack, respond }) => {
      await ack();
      await respond({ delete_original: true });
    });
    await app.start();
    const seen = await ephemeralsOf(ann);
    await ann.call("runCommand", { roomId, name: "ask" });
    await expect.poll(() => seen).toHaveLength(1);
    const [ephemeral] = seen;
    const action = firstAction(ephemeral?.card);
    const card = JSON.parse(JSON.stringify(ephemeral?.card).replace('\\"main\\"', '\\"evil\\"'));
    const forged = {
      roomId,
      ephemeral: ephemeral && { ...ephemeral, card },
      action: firstAction(card),
    };
    await expect(ann.call("click", forged)).rejects.toMatchObject({ reason: "ACTION_NOT_FOUND" });
    await ann.call("click", { roomId, ephemeral, action });
    await expect.poll(() => seen[1]).toMatchObject({ id: ephemeral?.id, body: "" });
  });

  test("an event that is not acknowledged holds up no other, and comes again until the token is revoked", async () => {
    const { ann } = scene;
    const bot = await withBot(ann, scene.server.http);
    const { url = "" } = await bot.webWith(bot.appToken).apps.connections.open();
    const socket = new WebSocket(url, { origin: "https://api.slack.com" });
    onTestFinished(() => socket.terminate());
    const frames: unknown[] = [];
    socket.on("message", (data) => frames.push(JSON.parse(String(data))));
    for (const text of ["one", "two"]) await ann.send(bot.roomId, text);
    const one = (retry_attempt: number) => ({ retry_attempt, payload: { event: { text: "one" } } });
    const two = { retry_attempt: 0, payload: { event: { text: "two" } } };
    await expect
      .poll(() => frames.slice(0, 4))
      .toMatchObject([{ type: "hello" }, one(0), two, one(1)]);
    const listed = (await ann.call("listBots")).bots.find(
      ({ account }) => account?.id === bot.account.id,
    );
    expect(listed).toMatchObject({
      waitingEvents: 2,
      tokens: [{ usedAtMs: 0 }, { usedAtMs: expect.toSatisfy((ms) => ms > 0) }, {}],
    });
    const closed = once(socket, "close");
    await ann.call("revokeBotToken", { tokenId: listed?.tokens[1]?.id ?? 0 });
    await closed;
    expect(frames.at(-1)).toEqual({ type: "disconnect", reason: "link_disabled" });
  });

  test("the status says when the strict order blocks an app", async () => {
    const { ann, server } = scene;
    const { account, roomId, webWith, appToken } = await withBot(ann, server.http);
    await ann.call("updateBot", { botId: account.id, strictOrder: true });
    const socket = new WebSocket((await webWith(appToken).apps.connections.open()).url ?? "");
    onTestFinished(() => socket.terminate());
    await ann.send(roomId, "ignored");
    const health = async () =>
      (await ann.call("getOverview")).dependencies.find(({ botId }) => botId === account.id);
    await expect.poll(health).toMatchObject({ lastError: expect.stringContaining("strict order") });
    expect((await health())?.failingSinceMs).toBeGreaterThan(0);
  });

  test("a request URL on a private network is not called, and the log says what would allow it", async () => {
    const { ann, server } = scene;
    const { account, roomId, name } = await withBot(ann, server.http);
    const address = { requestUrl: "http://127.0.0.2:1/secret-path", signingSecret: newSecret() };
    await ann.call("updateBot", { botId: account.id, ...address });
    await ann.send(roomId, "hello");
    const said = () => server.log.find((line) => line.includes(`the app of ${name}`));
    await expect.poll(said).toContain("apps.allow_networks");
  });
}
