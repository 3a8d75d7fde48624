// What a sender is promised when nodes fail, with three real servers.
import { BotDialect } from "@parley/protocol";
import { WebClient } from "@slack/web-api";
import { expect, onTestFinished, test } from "vitest";
import { statusOf } from "../harness/status.ts";
import { IDS, ThreeServers } from "../harness/three-servers.ts";
import { until } from "../harness/until.ts";
import { oldSecret, startTool } from "./mattermost.ts";
import { post, signedUp, withBot } from "./workspace.ts";

test("without a leader a post gets 503 and is not stored; with a key it is stored once", async () => {
  const three = await ThreeServers.prepare();
  onTestFinished(() => three.close());
  await three.startReady();
  const ann = await signedUp(
    IDS.map((id) => three.grpc(id)),
    "ann",
  );
  onTestFinished(() => ann.close());
  const { hookPath, history } = await withBot(ann, `http://${three.http(1)}`);
  const keyed = (id: (typeof IDS)[number]) =>
    post(`http://${three.http(id)}${hookPath}`, { text: "once" }, { "idempotency-key": "a" });
  await expect.poll(() => keyed(1)).toBe("200 ok");

  await Promise.all([three.servers[2].kill(), three.servers[3].kill()]);
  await until(async () => (await statusOf(three.grpc(1)))?.leaderId === 0, "no leader");
  const refused = await fetch(`http://${three.http(1)}${hookPath}`, {
    method: "POST",
    body: JSON.stringify({ text: "never" }),
  });
  expect([refused.status, refused.headers.get("retry-after")]).toEqual([503, "1"]);

  await three.startReady([2, 3]);
  for (const id of IDS) await expect.poll(() => keyed(id)).toBe("200 ok");
  expect((await history()).map(({ body }) => body)).toEqual(["once"]);
});

test("a streamed answer is whole, although its pieces go to all nodes and the leader dies", {
  tags: "extra",
}, async () => {
  const three = await ThreeServers.prepare();
  onTestFinished(() => three.close());
  await three.startReady();
  const ann = await signedUp(
    IDS.map((id) => three.grpc(id)),
    "ann",
  );
  onTestFinished(() => ann.close());
  const { token, roomName } = await withBot(ann, `http://${three.http(1)}`);
  let running = [...IDS];
  const at = (turn: number) =>
    new WebClient(token, {
      slackApiUrl: `http://${three.http(running[turn % running.length] ?? 1)}/api/`,
      retryConfig: { retries: 10, minTimeout: 100 },
    });
  const { channel = "", ts: thread_ts = "" } = await at(0).chat.postMessage({
    channel: roomName,
    text: "Count",
  });
  const { ts = "" } = await at(0).chat.startStream({ channel, thread_ts });
  const words = Array.from({ length: 300 }, (_, turn) => ` ${turn}`);
  for (const [turn, markdown_text] of words.entries()) {
    await at(turn).chat.appendStream({ channel, ts, markdown_text });
    if (turn !== 150) continue;
    const leaderId = await three.leader();
    running = running.filter((id) => id !== leaderId);
    await three.servers[leaderId].kill();
  }
  expect((await at(0).chat.stopStream({ channel, ts })).message?.text).toBe(words.join(""));
});

test("an outgoing webhook goes on, although the leader dies during a call", async () => {
  const three = await ThreeServers.prepare({ apps: { allow_networks: ["127.0.0.1"] } });
  onTestFinished(() => three.close());
  await three.startReady();
  const ann = await signedUp(
    IDS.map((id) => three.grpc(id)),
    "ann",
  );
  onTestFinished(() => ann.close());
  const { roomId, history } = await withBot(ann, `http://${three.http(1)}`);
  const leader = three.servers[await three.leader()];
  let killed: Promise<unknown> | undefined;
  const tool = await startTool(async ({ text }) => {
    killed ??= leader.kill();
    await killed;
    return { text: `done: ${text}` };
  });
  const dialect = BotDialect.BOT_DIALECT_MATTERMOST;
  const botId = (await ann.call("createBot", { name: "tool", dialect })).account?.id ?? 0;
  const mattermost = { usesGet: false, triggerWords: ["build"], sendsJson: false };
  await ann.call("updateBot", {
    botId,
    mattermost,
    requestUrl: tool.url,
    signingSecret: oldSecret(),
  });
  await ann.call("inviteMember", { roomId, username: "tool" });
  for (const text of ["build a", "build b"]) await ann.send(roomId, text);
  await expect
    .poll(async () => (await history()).map(({ body }) => body).sort())
    .toEqual(["build a", "build b", "done: build a", "done: build b"]);
});
