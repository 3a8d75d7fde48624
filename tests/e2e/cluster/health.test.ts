// What a rolling restart waits for, and settings that differ between servers.
import { randomBytes } from "node:crypto";
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { expect, onTestFinished, test } from "vitest";
import { Ann } from "../../harness/ann.ts";
import { IDS, ThreeServers } from "../../harness/three-servers.ts";
import { until } from "../../harness/until.ts";

const PATIENTLY = { timeout: 60_000, interval: 300 };
const limits = { sends_per_second: 1_000, sends_burst: 1_000 };

async function cluster(settings: object = {}) {
  const three = await ThreeServers.prepare(settings);
  onTestFinished(() => three.close());
  await three.startReady();
  return { three, ann: new Ann(IDS.map((id) => three.grpc(id))) };
}

test("an emptied server is not ready, and no other may stop, until it votes", {
  tags: "extra",
}, async () => {
  const compaction = { log_entries_max: 20, log_tail_entries: 5 };
  const slowly = { ...compaction, copy_bytes_per_second: "64KiB" };
  const { three, ann } = await cluster({ limits, compaction: slowly });
  const texts = await ann.say(randomBytes(3_000).toString("base64"), 60);
  const canStop = (id: number) => three.run(`status --can-stop ${id}`);
  await expect.poll(() => canStop(2), PATIENTLY).toMatchObject({ code: 0 });
  const isCompacted = (id: 1 | 2) => three.servers[id].says("the log was compacted");
  await until(() => isCompacted(1) && isCompacted(2), "short logs");

  await three.wipe(3);
  await three.start(3);
  await expect
    .poll(() => three.get(3, "/readyz"), { ...PATIENTLY, interval: 50 })
    .toContain('"phase":"serving"');
  three.signal(3, "SIGSTOP");
  const refusal = expect.stringContaining("Don't stop n2");
  expect(await canStop(2)).toMatchObject({ code: 1, stdout: refusal });
  three.signal(3, "SIGCONT");

  await until(() => three.isReady(3), "node 3 to be ready");
  await three.servers[2].stop();
  expect(await ann.read(three.grpc(3))).toEqual(texts);
  await ann.say("two are a majority", 1);
  const verify = (seconds: number) => three.run(`verify --timeout ${seconds}`);
  await expect.poll(async () => (await verify(1)).stderr, PATIENTLY).toContain("Can't reach n2");
  const [verified] = await Promise.all([verify(60), three.startReady([2])]);
  expect(verified, verified.output).toMatchObject({ code: 0 });
  await three.servers[2].stop();

  // A survivor serves what it has.
  await three.servers[1].kill();
  await expect.poll(() => three.get(3, "/readyz"), PATIENTLY).toContain('"has_quorum":false');
  expect(await three.isReady(3)).toBe(true);
});

test("a setting that differs is reported until all agree, and a server that lost its disk follows a new public_url", {
  tags: "extra",
}, async () => {
  const { three } = await cluster();
  const status = async () => (await three.run("status")).stdout;
  const settings = { push: { enabled: false } };
  three.configure(settings, () => ({ public_url: "https://old.example.org" }));
  await three.startReady([3]);
  const line = "push.enabled differs between servers (n1, n2: true; n3: false)";
  await expect.poll(status, PATIENTLY).toContain(line);
  await expect.poll(() => three.servers[1].says("push.enabled differs between servers")).toBe(true);
  await expect
    .poll(() => three.get(1, "/metrics"))
    .toContain('setting_differs{setting="push.enabled"} 1');
  for (const id of [1, 2] as const) await three.startReady([id]);
  await expect.poll(status, PATIENTLY).not.toContain("differs");

  await three.wipe(1);
  await three.startReady([1]);
  three.configure(settings, () => ({ public_url: "https://new.example.org" }));
  for (const id of IDS) await three.startReady([id]);
  for (const id of IDS) {
    const client = new ParleyClient({ servers: three.grpc(id), transport: grpcTransport() });
    onTestFinished(() => client.close());
    await client.start();
    const urls = () => client.cluster?.nodes.map(({ httpAddress }) => httpAddress);
    await expect.poll(urls).toEqual(IDS.map(() => "https://new.example.org"));
  }
});
