// Real servers on disks that are damaged, or go back in time (P9).
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { chatPath, mirrorPath } from "@parley/store/files";
import { expect, onTestFinished, test } from "vitest";
import { Ann } from "../../harness/ann.ts";
import { flipBit, loseChat } from "../../harness/damage.ts";
import { IDS, type Id, ThreeServers } from "../../harness/three-servers.ts";
import { until } from "../../harness/until.ts";

const PATIENTLY = { timeout: 60_000, interval: 300 };

async function cluster(ids: readonly Id[] = IDS) {
  const three = await ThreeServers.prepare();
  onTestFinished(() => three.close());
  const limits = { sends_per_second: 1_000, sends_burst: 1_000 };
  // Node 1 leads whenever it can.
  three.configure({ limits }, (id) => (ids.includes(id) ? { priority: 3 - id } : undefined));
  await three.startReady(ids);
  const ann = new Ann(ids.map((id) => three.grpc(id)));
  const said = (id: Id, text: string) =>
    expect.poll(() => three.servers[id].output.join("\n"), PATIENTLY).toContain(text);
  const allShow = async (texts: readonly string[]) => {
    for (const id of ids)
      await expect.poll(() => ann.read(three.grpc(id)), PATIENTLY).toEqual(texts);
  };
  return { three, ann, said, allShow };
}

/** Node 1 leads at first. One server is away, node 3 forgets, and the other keeps everything. */
async function loseMessages(away: 1 | 2, keeper: 1 | 2) {
  const running = await cluster();
  const { three, ann, allShow } = running;
  await expect.poll(() => three.get(1, "/readyz"), PATIENTLY).toContain('"leader_id":1');
  const early = await ann.say("early", 5);
  await allShow(early);
  // If it saw node 3 get further than the snapshot, as in an election, it would expose the restore.
  three.signal(away, "SIGSTOP");
  const restore = three.snapshot(3);
  await three.servers[away].kill();
  const lost = await ann.say("lost", 20);
  // Stopping in good order may cause another election, which node 3 forgets too.
  await (keeper === 1 ? three.servers[1].kill() : three.servers[2].stop());
  await restore();
  await three.startReady([away, 3]);
  return { ...running, early, lost, later: await ann.say("later", 3) };
}

test("a server that alone has acknowledged messages stops, says so, and saves them", async () => {
  const { three, ann, said, allShow, early, lost, later } = await loseMessages(2, 1);
  await three.start(1);
  await said(1, "it has stopped serving, because the leader of term");
  await said(1, "waiting for `parley cluster rejoin --id 1 --config");
  expect(await three.isReady(1)).toBe(false);
  expect(await three.get(1, "/writable")).toContain('"writable":false');
  expect(await ann.read(three.grpc(1))).toBeUndefined();
  expect(await three.get(1, "/metrics")).toMatch(/parley_diverged\{first="\d+",last="\d+"\} 1/);
  const status = async () => (await three.run("status")).stdout;
  await expect.poll(status, PATIENTLY).toMatch(/n1: .* only copy of entries \d+ to \d+/);
  expect(await three.run("status --can-stop 2")).toMatchObject({ code: 1 });

  // The verdict is on its disk.
  await three.servers[1].kill();
  three.servers[1].output.length = 0;
  await three.start(1);
  await said(1, "waiting for `parley cluster rejoin");
  const rejoined = await three.run("rejoin --id 1 --config cluster.yaml --json");
  const { lost_file: lostFile, lost_messages: lostMessages } = JSON.parse(rejoined.stdout);
  expect(lostMessages).toBe(lost.length);
  const lines = readFileSync(lostFile, "utf8").match(/(?<=#lobby {2}ann: ).*/g);
  expect(lines).toEqual(lost);
  await until(() => three.isReady(1), "node 1 to be ready");
  await allShow([...early, ...later]);
});

test("so it does if it has the higher term, and the others go on", { tags: "extra" }, async () => {
  const { three, ann, said } = await loseMessages(1, 2);
  await three.start(2);
  await said(2, "it has stopped serving, because the leader of term");
  await ann.say("the others go on", 1);
});

test("a restored snapshot never votes, whoever leads and however often it starts", {
  timeout: 300_000,
  tags: "extra",
}, async () => {
  const { three, ann, said, allShow } = await cluster();
  const early = await ann.say("early", 5);
  const restore = three.snapshot(3);
  const later = await ann.say("later", 20);
  await allShow([...early, ...later]);
  // Whoever stops in good order has stored what it saw.
  for (const id of IDS) await three.servers[id].stop();
  await restore();
  await three.startReady([1, 2]);
  await three.start(3);
  await said(3, "but this node had");
  await until(() => !three.servers[3].isRunning, "node 3 to end");

  for (const id of [1, 2] as const) await three.servers[id].kill();
  three.servers[3].output.length = 0;
  await three.start(3);
  await said(3, "run `parley cluster rejoin --id 3");
  await until(() => !three.servers[3].isRunning, "node 3 to end again");
  const rejoin = "rejoin --id 3 --config cluster.yaml";
  expect((await three.run(`${rejoin} --timeout 3`)).stderr).toContain("Nothing was moved");
  await three.startReady([1, 2]);
  expect(await three.run(rejoin)).toMatchObject({ code: 0 });
  await three.startReady([3]);
  await allShow([...early, ...later]);
});

test("all servers repair damaged logs, from chat files or each other, and a late disk is told what to do", {
  timeout: 300_000,
  tags: "extra",
}, async () => {
  const { three, ann, said, allShow } = await cluster();
  const texts = await ann.say("message", 40);
  await allShow(texts);
  for (const id of IDS) three.signal(id, "SIGSTOP");
  for (const id of IDS) {
    await three.servers[id].kill();
    flipBit(three.dbPath(id), `message ${id}5`);
  }
  for (const id of [1, 2] as const) loseChat(three.dbPath(id));
  await three.startReady();
  texts.push(...(await ann.say("later", 1)));
  await allShow(texts);
  for (const id of IDS) {
    expect(await three.get(id, "/metrics")).toContain('parley_repairs_total{file="log"} 1');
  }
  const status = async () => (await three.run("status")).stdout;
  await expect.poll(status).toContain("n3 has repaired its files once");

  // The server starts before its disk is mounted.
  await three.servers[3].stop();
  const mount = three.snapshot(3);
  await three.wipe(3);
  await three.startReady([3]);
  await mount();
  three.servers[3].output.length = 0;
  await three.start(3);
  await said(3, "parley cluster rejoin");
  await three.servers[3].stop();
  expect(await three.run("rejoin --id 3 --config cluster.yaml")).toMatchObject({ code: 0 });
  await three.startReady([3]);
  await allShow(texts);
});

test("a leader repairs a follower, whether it lost its log or a row", async () => {
  const { three, ann, said, allShow } = await cluster();
  const texts = await ann.say("message", 40);
  await allShow(texts);
  await three.servers[3].kill();
  flipBit(three.dbPath(3), "message 15");
  loseChat(three.dbPath(3));
  await three.startReady([3]);
  await allShow(texts);

  // Of two that differ, the one with the damage goes, even if it leads.
  await three.servers[3].stop();
  const db = new DatabaseSync(chatPath(three.dbPath(1), 1), { timeout: 5_000 });
  db.exec("UPDATE messages SET body = 'rotten' WHERE seq = 1");
  db.close();
  await ann.edit(1, "edited");
  await said(1, "the chat file is damaged");
  await three.startReady([3]);
  await until(() => !three.servers[1].isRunning, "node 1 to end");
  await three.startReady([1]);
  await allShow(texts.with(0, "edited"));
  expect(three.servers[2].says("stopped serving")).toBe(false);
});

test("a server that began alone is repaired by those that came later", {
  tags: "extra",
}, async () => {
  const { three, ann, allShow } = await cluster([1]);
  const texts = await ann.say("message", 20);
  const token = readFileSync(`${dirname(three.dbPath(1))}/operator.token`, "utf8");
  for (const id of [2, 3] as const) {
    const folder = dirname(three.dbPath(id));
    three.servers[id].run(["--id", `${id}`, "--join", three.grpc(1), "--data", folder]);
    const add = `add-server ${three.grpc(1)} ${id} ${three.grpc(id)}`;
    expect(await three.run(add, { PARLEY_OPERATOR_TOKEN: token.trim() })).toMatchObject({
      code: 0,
    });
  }
  await three.servers[1].stop();
  flipBit(three.dbPath(1), "message 15");
  loseChat(three.dbPath(1));
  await three.startReady([1]);
  await allShow([...texts, ...(await ann.say("later", 1))]);
});

test("a lone server repairs its files, and otherwise gives safe advice", async () => {
  const { three, ann, said, allShow } = await cluster([1]);
  const dbPath = three.dbPath(1);
  const texts = await ann.say("message", 40);
  await three.servers[1].stop();
  flipBit(dbPath, "message 15");
  rmSync(dbPath);
  await three.startReady([1]);
  await said(1, "rebuilt from its mirror");
  texts.push(...(await ann.say("later", 5)));
  await allShow(texts);

  await three.servers[1].stop();
  for (const path of [dbPath, mirrorPath(dbPath)]) writeFileSync(path, "garbage".repeat(999));
  await three.start(1);
  await said(1, "Don't delete its files");
  const advice = /`parley (cluster recover [^`]*)`/.exec(three.servers[1].output.join("\n"))?.[1];
  renameSync(dirname(dbPath), `${dirname(dbPath)}.old`);
  expect(await three.run(`${advice} --yes`)).toMatchObject({ code: 0 });
  await three.startReady([1]);
  await allShow(texts);
});
