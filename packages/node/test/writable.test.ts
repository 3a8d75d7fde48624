// A node says that it can commit a write only while it can.
import { afterEach, expect, test } from "vitest";
import { LocalCluster } from "./local-cluster.ts";

let cluster: LocalCluster;
afterEach(() => cluster.close());

async function waitsFor(id: number): Promise<string> {
  const node = cluster.nodes.get(id);
  return node === undefined ? "a start" : ((await node.condition.writesWaitFor()) ?? "writable");
}

/** The shorter the election timeout, the sooner a node gives up. Resolves with the leader first. */
async function boot(electionTicks = 30): Promise<[leader: number, number, number]> {
  cluster = new LocalCluster(3, { electionTicks });
  const ids = cluster.configured.map(({ id }) => id);
  await Promise.all(ids.map((id) => cluster.start(id)));
  for (const id of ids) await expect.poll(() => waitsFor(id)).toBe("writable");
  const leader = await cluster.leader();
  const [one = 0, other = 0] = ids.filter((id) => id !== leader);
  return [leader, one, other];
}

test("all hear that a node which drains before its stop is no longer ready", async () => {
  const ids = await boot();
  const [, draining] = ids;
  const readyAt = (at: number) =>
    cluster.nodes
      .get(at)
      ?.replica?.status()
      .members.find(({ id }) => id === draining)?.ready;
  await expect.poll(() => ids.map(readyAt)).toEqual([true, true, true]);
  await cluster.nodes.get(draining)?.drain();
  expect(await waitsFor(draining)).toContain("stopping");
  await expect.poll(() => ids.map(readyAt)).toEqual([false, false, false]);
});

test("P7: the answer waits for an election, and a node without a majority stays ready", async () => {
  const [leader, one, other] = await boot(100);
  const stopping = cluster.nodes.get(leader);
  const killed = cluster.kill(leader);
  expect(await stopping?.condition.writesWaitFor()).toContain("stopping");
  await killed;
  expect(await Promise.all([one, other].map(waitsFor))).toEqual(["writable", "writable"]);
  await cluster.kill(one);
  expect(await waitsFor(other)).toBe("a majority");
  expect(cluster.nodes.get(other)?.condition.waitingFor).toBeUndefined();
});

test("a follower that hears the leader, but is not heard by it, can't write", async () => {
  const [leader, muted, other] = await boot();
  cluster.network.isLost = (source) => source === cluster.addressOf(muted);
  expect(await waitsFor(muted)).toBe("a majority");
  for (const id of [leader, other]) await expect.poll(() => waitsFor(id)).toBe("writable");
  cluster.network.isLost = undefined;
  await expect.poll(() => waitsFor(muted)).toBe("writable");
});

test("no node can write while a write waits for stalled disks", async () => {
  const [leader, ...followers] = await boot(100);
  const stall = Promise.withResolvers<void>();
  let stalledWrites = 0;
  for (const [id, { log }] of cluster.disks) {
    if (id === leader) continue;
    const append = log.append.bind(log);
    log.append = (write) => {
      stalledWrites += write.entries.length;
      return stall.promise.then(() => append(write));
    };
  }
  const written = cluster.register(leader, "ann");
  await expect.poll(() => stalledWrites).toBeGreaterThanOrEqual(2);
  const answers = await Promise.all([leader, ...followers].map(waitsFor));
  stall.resolve();
  await written;
  expect(answers).toEqual(["earlier writes", "earlier writes", "earlier writes"]);
  await expect.poll(() => waitsFor(leader)).toBe("writable");
});

test("a full disk counts only if it is the leader's, and then on every node", async () => {
  const [, full] = await boot();
  const fill = async (id: number) => {
    await cluster.kill(id);
    Object.assign(cluster.disks.get(id)?.log ?? {}, { freeBytes: async () => 0 });
    await cluster.start(id);
    await expect.poll(() => cluster.said(id).join()).toContain("nearly full");
  };
  await fill(full);
  await expect.poll(() => waitsFor(full)).toBe("writable");
  for (const id of [1, 2, 3]) if (id !== full) await fill(id);
  for (const id of [1, 2, 3]) await expect.poll(() => waitsFor(id)).toContain("leader's disk");
});
