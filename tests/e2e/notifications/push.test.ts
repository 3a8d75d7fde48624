// Real servers push to services on loopback.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createRooms, sdkPerson, sdkReturns } from "../../browser/sdk-person.ts";
import {
  ALLOW_LOOPBACK,
  pushCluster,
  TestPushService,
  trusting,
} from "../../harness/push-service.ts";
import { leaderOf, untilStatusOf } from "../../harness/status.ts";
import { until } from "../../harness/until.ts";

const SLOW = { timeout: 300_000 };
const SIGN_IN_AGAIN = "Sign in again to get notifications.";

/** Ann writes, and Bob is subscribed. */
async function scene(nodes = 1, settings = ALLOW_LOOPBACK) {
  const service = await TestPushService.start(onTestFinished);
  const cluster = await pushCluster(nodes, settings, onTestFinished);
  const [ann, bob] = [await sdkPerson(cluster, "ann"), await sdkPerson(cluster, "bob")];
  for (const client of [ann, bob]) onTestFinished(() => client.close());
  const [roomId = 0] = await createRooms(ann, ["general"]);
  await bob.call("joinRoom", { roomId });
  const known = () => bob.call("getPush", {});
  await until(async () => (await known()).available, "the state version");
  const { publicKey } = await bob.call("createPushKey", {});
  const subscribe = (subscription = service.subscription()) =>
    bob.call("setPush", { subscription });
  await subscribe();
  const say = (body: string) => ann.send(roomId, body);
  const log = () => readFileSync(join(cluster.dir, "logs/n1.log"), "utf8");
  const logged = (text: string) => until(() => log().includes(text), `"${text}" in the log`);
  const metrics = async () => (await fetch(`http://${cluster.node(1).http}/metrics`)).text();
  const restart = async (changed = settings) => {
    await cluster.stop();
    const file = join(cluster.dir, "cluster.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace(settings, changed));
    await trusting(cluster.dir, () => cluster.startAgain(nodes));
  };
  const servers = { cluster, log, logged, metrics, restart };
  return { ...servers, service, ann, bob, roomId, publicKey, known, subscribe, say };
}

test(
  "a killed leader's successor sends what was left, and nothing that was done",
  SLOW,
  async () => {
    // An unplanned election could repeat a push.
    const settings = `${ALLOW_LOOPBACK}\ntiming: {election_ms: 5000}`;
    const { service, cluster, publicKey, say } = await scene(3, settings);
    service.answers.push(201, "silence");
    await say("done");
    await say("in flight");
    await service.arrival("in flight");
    await say("waiting");
    cluster.kill(await leaderOf(cluster));
    await say("later");
    await service.arrival("later");
    expect(service.texts).toEqual(["done", "in flight", "in flight", "waiting", "later"]);
    expect(new Set(service.received.map(({ headers }) => headers.topic)).size).toBe(1);
    for (const { signer } of service.received) expect(signer).toEqual(Buffer.from(publicKey));
  },
);

test(
  "a busy service is tried again, a redirect is not, and a restart repeats nothing",
  SLOW,
  async () => {
    const { service, known, say, log, logged, restart } = await scene();
    service.answers.push({ status: 406, body: '{"reason":"TooManyRequests"}' }, 201, 307);
    await say("busy");
    await say("redirected");
    await until(async () => (await known()).failing, "the failure to be recorded");
    await logged("refused a notification (HTTP 406: TooManyRequests)");
    await restart();
    await say("fresh");
    await until(async () => !(await known()).failing, "the success to be recorded");
    expect(service.texts).toEqual(["busy", "busy", "redirected", "fresh"]);
    expect(log()).not.toMatch(/\/device|redirected/);
    expect(service.received[0]?.contact).toBe("mailto:nobody@example.com");
    expect(log()).toContain("can't reach you at https://127.0.0.1");
  },
);

test("a device gets a bounded number of pushes, also across a failover", SLOW, async () => {
  const settings = `${ALLOW_LOOPBACK}\ntiming: {election_ms: 2000}`;
  const { service, cluster, bob, roomId, subscribe, say } = await scene(3, settings);
  await subscribe(service.subscription("/fcm/send/device"));
  // In rounds that fit a device's queue.
  const round = (first: number) =>
    Promise.all(Array.from({ length: 18 }, (_, n) => say(`${first + n}`)));
  await round(1);
  await service.arrival("18");
  await round(19);
  await service.arrival("36");
  cluster.kill(await leaderOf(cluster));
  await round(37);
  await say("@bob still");
  await service.arrival("@bob still");
  // The push that was in flight may have been repeated.
  expect([...new Set(service.texts)].slice(48)).toEqual([
    "49",
    "50",
    "Until you read one, you'll only be notified of messages meant for you.",
    "@bob still",
  ]);
  await bob.call("markRead", { roomId, seq: 1 });
  await say("again");
  await service.arrival("again");
  expect(service.received.filter(({ headers }) => "topic" in headers)).toEqual([]);
});

test("the next leader of an idle chat tells a device that its sign-in expired", {
  ...SLOW,
  tags: "extra",
}, async () => {
  const { service, cluster, bob, subscribe, say, restart } = await scene(3);
  await bob.call("setPush", {});
  await restart(`${ALLOW_LOOPBACK}\nlimits: {token_ttl_ms: 8s}`);
  const newestTerm = async (nodes = cluster.nodes) => {
    const statuses = await Promise.all(nodes.map(({ grpc }) => untilStatusOf(grpc)));
    return Math.max(...statuses.map(({ term }) => term));
  };
  const firstTerm = await newestTerm();
  service.answers.push("silence");
  const phone = await sdkReturns(cluster, "bob");
  await phone.call("setPush", { subscription: service.subscription() });
  await phone.close();
  await service.arrival(SIGN_IN_AGAIN);
  // This login removes the expired session.
  await (await sdkReturns(cluster, "bob")).close();
  const killed = await leaderOf(cluster);
  cluster.kill(killed);
  await until(() => service.received.length >= 2, "the next leader's push");
  expect(service.received[1]?.payload).toBe(service.received[0]?.payload);
  await subscribe(service.subscription("/laptop"));
  await say("later");
  expect((await service.arrival("later")).path).toBe("/laptop");
  expect([...new Set(service.texts)]).toEqual([SIGN_IN_AGAIN, "later"]);
  // Each election, planned or not, may repeat the notice once.
  const notices = service.texts.filter((text) => text === SIGN_IN_AGAIN);
  const lastTerm = await newestTerm(cluster.nodes.filter(({ id }) => id !== killed));
  expect(notices.length).toBeLessThanOrEqual(1 + lastTerm - firstTerm);
});

test("a subscription that is gone or has invalid keys is dropped", SLOW, async () => {
  const { service, known, subscribe, say } = await scene();
  service.answers.push(404, 410);
  for (const p256dh of [service.keys.p256dh, service.keys.p256dh, new Uint8Array(65)]) {
    await subscribe({ ...service.subscription(), p256dh });
    await say("hello");
    await until(async () => (await known()).subscription === undefined, "it to be dropped");
  }
  expect(service.texts).toEqual(["hello", "hello"]);
});

test("a silent service delays no other, and its queue is bounded", SLOW, async () => {
  const { service, cluster, say, metrics } = await scene();
  const other = await TestPushService.start(onTestFinished);
  const phone = await sdkReturns(cluster, "bob");
  await phone.call("setPush", { subscription: other.subscription() });
  await phone.close();
  service.answers.push("silence");
  for (let n = 1; n <= 30; n += 1) {
    await say(`${n}`);
    if (n % 15 === 0) await other.arrival(`${n}`);
  }
  await service.arrival("1");
  expect([service.texts.length, other.texts.length]).toEqual([1, 30]);
  expect(await metrics()).toContain('parley_pushes_total{result="dropped"} 9\n');
  expect(await metrics()).toContain('parley_job_attempts_total{name="push",result="dropped"} 9\n');
  expect(await metrics()).toContain('parley_job_running{name="push"} 1\n');
});

test("a node that gets no answer says so, and does not retry a deleted message", SLOW, async () => {
  const settings = ALLOW_LOOPBACK.replace("5min", "5s");
  const { service, ann, roomId, say, logged, metrics } = await scene(1, settings);
  service.answers.push("silence");
  await say("oops");
  await service.arrival("oops");
  await ann.call("delete", { roomId, seqs: [1] });
  await say("next");
  await logged("(timed out). Allow outgoing DNS and HTTPS");
  await service.arrival("next");
  expect(service.texts.filter((text) => text === "oops")).toHaveLength(1);
  expect(await metrics()).toMatch(/parley_pushes_total\{result="unreachable"\} [1-9]/);
});

test("a private address is refused when subscribing, and again when sending", SLOW, async () => {
  const { service, subscribe, say, logged, restart } = await scene();
  await restart("");
  await expect(subscribe()).rejects.toThrow("localhost is on a private network");
  await say("hello");
  await logged("push.allow_networks");
  expect(service.connections).toBe(0);
});

test("the operator can turn push off", SLOW, async () => {
  const { bob, known, subscribe, metrics, restart } = await scene();
  await restart("push: {enabled: false}");
  await expect(subscribe()).rejects.toThrow("turned off");
  await bob.call("setPush", {});
  expect(await known()).toMatchObject({ available: false, subscription: undefined });
  expect(await metrics()).not.toContain("parley_pushes_total{");
});

test("followers say that they have no way out before anything is pushed", {
  ...SLOW,
  tags: "extra",
}, async () => {
  const { service, cluster, restart } = await scene(3);
  const warned = () =>
    cluster.nodes.filter(({ id }) =>
      readFileSync(join(cluster.dir, `logs/n${id}.log`), "utf8").includes("can't reach the push"),
    );
  await until(() => service.probes >= 2, "the followers' probes");
  expect(warned()).toEqual([]);
  service.isCutOff = true;
  await restart();
  await until(() => warned().length >= 2, "the followers' warnings");
  const metrics = await fetch(`http://${warned()[0]?.http}/metrics`);
  expect(await metrics.text()).toContain('parley_pushes_total{result="unreachable"} 1\n');
  expect(service.received).toEqual([]);
});
