// Real servers whose logs are damaged at the worst moments. None may help to elect a leader that
// lacks an acknowledged message (P9).
import assert from "node:assert";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { claimFreePorts } from "../../../apps/dev/src/ports.ts";
import { Ann } from "../../harness/ann.ts";
import {
  cutPower,
  flipBit,
  loseChat,
  segmentWith,
  zeroWritesBefore,
} from "../../harness/damage.ts";
import {
  LAST_RELEASE,
  programBefore,
  type Release,
  running,
} from "../../harness/program-before.ts";
import { ServerProcess } from "../../harness/server-process.ts";
import { leaderSeenBy, statusOf, untilStatusOf } from "../../harness/status.ts";
import { IDS, type Id, ThreeServers } from "../../harness/three-servers.ts";
import { until } from "../../harness/until.ts";

const LONG = { timeout: 300_000 };
const PATIENTLY = { timeout: 60_000, interval: 300 };
/** A leader then stays in office for some seconds after its followers have gone. */
const SLOW_TIMERS = { timing: { election_ms: 60_000 } };

async function threeServers() {
  const three = await ThreeServers.prepare();
  onTestFinished(() => three.close());
  return three;
}

async function allShow(ann: Ann, addresses: readonly string[], texts: readonly string[]) {
  for (const address of addresses)
    await expect.poll(() => ann.read(address), PATIENTLY).toEqual(texts);
}

/** Node 1 leads, and stores these messages while the others are down. Then it is killed too. */
async function storeOnlyOnLeader(three: ThreeServers, texts: readonly string[]) {
  await three.startReady();
  three.configure(SLOW_TIMERS, (id) => ({ priority: id === 1 ? 1 : 0 }));
  await three.startReady([1]);
  await until(async () => (await three.leader()) === 1, "node 1 to lead");
  const ann = new Ann(IDS.map((id) => three.grpc(id)));
  const early = await ann.say("early", 3);
  await allShow(ann, [three.grpc(2), three.grpc(3)], early);
  await Promise.all([three.servers[2].kill(), three.servers[3].kill()]);
  for (const text of texts) {
    void ann.sayOnce(three.grpc(1), text);
    await until(() => segmentWith(three.dbPath(1), text) !== undefined, `"${text}" to be stored`);
  }
  await three.servers[1].kill();
  three.configure({});
  return { ann, early };
}

test("a founder that takes back its log does not count votes as when it was alone", {
  tags: "extra",
}, async () => {
  const three = await threeServers();
  three.configure({}, (id) => (id === 1 ? {} : undefined));
  await three.startReady([1]);
  const ann = new Ann(IDS.map((id) => three.grpc(id)));
  const texts = await ann.say("alone", 3);
  const token = readFileSync(`${dirname(three.dbPath(1))}/operator.token`, "utf8").trim();
  const operate = async (line: string) =>
    expect(await three.run(line, { PARLEY_OPERATOR_TOKEN: token })).toMatchObject({ code: 0 });
  const startJoiner = (id: Id) => {
    const folder = dirname(three.dbPath(id));
    three.servers[id].run(["--id", `${id}`, "--join", three.grpc(1), "--data", folder]);
  };
  for (const id of [2, 3] as const) {
    startJoiner(id);
    await operate(`add-server ${three.grpc(1)} ${id} ${three.grpc(id)}`);
    await until(() => three.isReady(id), `node ${id} to vote`);
  }
  await operate("cluster transfer-leader 2");
  await three.servers[1].kill();
  texts.push(...(await ann.say("without the founder", 1)));
  await Promise.all([three.servers[2].kill(), three.servers[3].kill()]);

  flipBit(three.dbPath(1), "alone 2");
  for (const id of [1, 3] as const) {
    loseChat(three.dbPath(id));
    cutPower(three.dbPath(id));
  }
  await three.start(1);
  startJoiner(3);
  await allShow(ann, [three.grpc(1), three.grpc(3)], texts);
});

test("a deposed leader's longer log does not win over a damaged one of a later term", {
  tags: "extra",
}, async () => {
  const three = await threeServers();
  const stale = Array.from({ length: 8 }, (_, at) => `stale ${at + 1}`);
  const { ann } = await storeOnlyOnLeader(three, stale);
  await three.startReady([2, 3]);
  await ann.say("acknowledged", 3);
  await Promise.all([three.servers[2].kill(), three.servers[3].kill()]);

  for (const id of [2, 3] as const) {
    zeroWritesBefore(three.dbPath(id), "acknowledged 1");
    loseChat(three.dbPath(id));
    cutPower(three.dbPath(id));
  }
  for (const id of IDS) await three.start(id);
  await until(() => three.servers[2].says("no server has all entries"), "node 2 to wait");
  for (const id of IDS) expect(await leaderSeenBy(three.grpc(id))).toBe(0);
  const status = async () => (await three.run("status")).stdout;
  await until(async () => (await status()).includes("no server has all entries; data"), "status");
});

test("damage in a write that nobody else has stored keeps nobody waiting", {
  tags: "extra",
}, async () => {
  const three = await threeServers();
  const { ann, early } = await storeOnlyOnLeader(three, ["unacknowledged 1", "unacknowledged 2"]);
  flipBit(three.dbPath(1), "unacknowledged 1");
  for (const id of IDS) cutPower(three.dbPath(id));
  await three.startReady();
  const addresses = IDS.map((id) => three.grpc(id));
  await allShow(ann, addresses, [...early, ...(await ann.say("later", 1))]);
});

test("of two voters, one gives up its damaged end once the other has left that term", async () => {
  const three = await threeServers();
  three.configure({}, (id) => (id === 3 ? undefined : {}));
  await three.startReady([1, 2]);
  const addresses = [three.grpc(1), three.grpc(2)];
  const ann = new Ann(addresses);
  const texts = await ann.say("message", 3);
  await Promise.all([three.servers[1].kill(), three.servers[2].kill()]);
  rmSync(segmentWith(three.dbPath(1), "message 3") ?? "");
  await three.startReady([1, 2]);
  await allShow(ann, addresses, [...texts, ...(await ann.say("later", 1))]);
});

/** Servers on loopback, each of which can run any program. Node 1 leads whenever it can. */
async function serversOf(count: number) {
  const ids = Array.from({ length: count }, (_, at) => at + 1);
  const ports = await claimFreePorts(13_400, ids.length);
  if (ports === undefined) throw new Error("no free ports");
  const dir = mkdtempSync(join(tmpdir(), "parley-damage-"));
  const config = join(dir, "cluster.yaml");
  const servers = ids.map((id) => {
    const process = new ServerProcess();
    return {
      process,
      id,
      grpc: `127.0.0.1:${ports.base + id}`,
      dbPath: join(dir, `n${id}.db`),
      start: (release?: Release) =>
        process.run(["--id", `${id}`, "--config", config], {
          program: release && programBefore(release),
        }),
    };
  });
  onTestFinished(async () => {
    for (const { process } of servers) await process.kill();
    ports.release();
    rmSync(dir, { recursive: true, force: true });
  });
  const nodes = servers.map(({ id, grpc, dbPath }) => ({
    id,
    host: grpc,
    db_path: dbPath,
    priority: id === 1 ? 1 : 0,
  }));
  const configure = (settings: object) =>
    writeFileSync(config, JSON.stringify({ nodes, ...settings }));
  return { servers, configure };
}

/** `peers` is the release of all servers but the damaged one. */
async function expectHelloToProveNothing(peers?: Release): Promise<void> {
  const { servers, configure } = await serversOf(5);
  const [leader, damaged, late, ...away] = servers;
  assert(leader !== undefined && damaged !== undefined && late !== undefined);
  configure({});
  for (const server of servers) server.start(server === damaged ? undefined : peers);
  await until(async () => (await leaderSeenBy(leader.grpc)) !== 0, "a leader");
  configure(SLOW_TIMERS);
  await leader.process.stop();
  leader.start(peers);
  await until(async () => (await leaderSeenBy(leader.grpc)) === leader.id, "node 1 to lead");
  const ann = new Ann([leader.grpc]);
  const early = await ann.say("early", 3);
  const addresses = servers.map(({ grpc }) => grpc);
  await allShow(ann, addresses, early);
  const asSeenBy = async (viewer: typeof leader, { id }: typeof leader) =>
    (await statusOf(viewer.grpc))?.members.find((member) => member.id === id);
  const untilMet = (peer: typeof leader) =>
    until(async () => (await asSeenBy(damaged, peer))?.healthy === true, `node ${peer.id}`);

  // One follower stores the write, and the leader stalls with that answer.
  await Promise.all([late, ...away].map(({ process }) => process.kill()));
  const before = (await asSeenBy(leader, leader))?.matchIndex ?? 0;
  void ann.sayOnce(leader.grpc, "acknowledged");
  const hasAnswered = async () =>
    segmentWith(damaged.dbPath, "acknowledged") !== undefined &&
    ((await asSeenBy(leader, damaged))?.matchIndex ?? 0) > before;
  await until(hasAnswered, "node 2 to store the write");
  leader.process.signal("SIGSTOP");

  // That follower loses the write, and meets a peer that lacks it too.
  await damaged.process.kill();
  flipBit(damaged.dbPath, "acknowledged");
  damaged.start();
  late.start(peers);
  await untilMet(late);
  damaged.process.signal("SIGSTOP");

  // The leader counts itself, the old answer and that peer, and commits. Then those two die.
  leader.process.signal("SIGCONT");
  await allShow(ann, [leader.grpc], [...early, "acknowledged"]);
  await Promise.all([leader, late].map(({ process }) => process.kill()));
  configure({});
  damaged.process.signal("SIGCONT");
  for (const server of away) server.start(peers);
  for (const server of away) await untilMet(server);
  await until(() => damaged.process.says("until it hears from n1"), "node 2 to wait");
  expect(await leaderSeenBy(damaged.grpc)).toBe(0);

  for (const server of [leader, late]) server.start(peers);
  await allShow(ann, addresses, [...early, "acknowledged"]);
}

test(
  "a peer that lacked a write when it said hello may acknowledge it later",
  { ...LONG, tags: "extra" },
  () => expectHelloToProveNothing(),
);

test(`so may a peer of ${LAST_RELEASE.version}`, { ...running(LAST_RELEASE), ...LONG }, () =>
  expectHelloToProveNothing(LAST_RELEASE),
);

test(`a damaged disk passes between ${LAST_RELEASE.version} and today's program`, {
  ...running(LAST_RELEASE),
  ...LONG,
}, async () => {
  const { servers, configure } = await serversOf(3);
  const [first, second, damaged] = servers;
  assert(first !== undefined && second !== undefined && damaged !== undefined);
  configure({});
  for (const server of servers) server.start(LAST_RELEASE);
  await until(async () => (await leaderSeenBy(first.grpc)) !== 0, "a leader");
  const addresses = servers.map(({ grpc }) => grpc);
  const ann = new Ann(addresses);
  const texts: string[] = [];

  for (const [word, finder, repairer] of [
    ["upward", LAST_RELEASE, undefined],
    ["downward", undefined, LAST_RELEASE],
  ] as const) {
    texts.push(...(await ann.say(word, 3)));
    await allShow(ann, addresses, texts);
    await Promise.all(servers.map(({ process }) => process.kill()));
    flipBit(damaged.dbPath, `${word} 2`);
    loseChat(damaged.dbPath);
    // One program finds the damage and cuts the log, and the other repairs it.
    damaged.start(finder);
    await untilStatusOf(damaged.grpc);
    await damaged.process.stop();
    damaged.start(repairer);
    first.start(LAST_RELEASE);
    await allShow(ann, [first.grpc, damaged.grpc], texts);
    second.start(LAST_RELEASE);
  }
});
