// A restored disk founds a new cluster, and never joins one that runs.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Ann } from "../../harness/ann.ts";
import { IDS, type Id, ThreeServers } from "../../harness/three-servers.ts";
import { until } from "../../harness/until.ts";

const LONG = { timeout: 60_000, interval: 300 };

test("P9: a restored server takes no live one's place, and founds once all are restored", {
  tags: "extra",
}, async () => {
  const three = await ThreeServers.prepare();
  onTestFinished(() => three.close());
  await three.startReady();
  const ann = new Ann(IDS.map((id) => three.grpc(id)));
  const kept = await ann.say("kept", 1);
  const PARLEY_OPERATOR_TOKEN = readFileSync(join(three.dir, "n1/operator.token"), "utf8").trim();
  const asOperator = (line: string) =>
    three.run(`${line} --server ${three.grpc(1)}`, { PARLEY_OPERATOR_TOKEN });
  expect(await asOperator("backup saved")).toMatchObject({ code: 0 });
  await ann.say("lost", 1);
  const restore = async (id: Id, flags = "") => {
    await three.wipe(id);
    three.servers[id].output.length = 0;
    const done = await three.run(`restore saved --config cluster.yaml --id ${id}${flags}`);
    expect(done.code, done.output).toBe(0);
    await three.start(id);
  };
  const isRefused = (id: Id) => until(() => three.servers[id].says("is still running"), "refusal");
  const raftIdOf3 = async () => {
    const { members } = JSON.parse((await asOperator("status --json")).stdout);
    return members.find(({ id }: { id: number }) => id === 3).raft_id;
  };

  const before = await raftIdOf3();
  expect(before).toBeGreaterThan(0);
  await restore(3, " --trial");
  await isRefused(3);
  await ann.say("live", 1);
  expect([await raftIdOf3(), await three.isReady(3)]).toEqual([before, false]);

  await restore(3);
  await restore(2);
  await isRefused(2);
  expect(three.servers[1].says("came back with empty disks")).toBe(false);
  await restore(1);
  for (const id of IDS) await expect.poll(() => ann.read(three.grpc(id)), LONG).toEqual(kept);
});
