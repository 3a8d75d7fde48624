// P1–P7 with real processes: writers and subscribers go on through the SDK while servers are killed
// with `kill -9`, one or two at a time, the leader at least half the time.
import { MemberRole } from "@parley/protocol";
import { afterEach, describe, expect, test, vi } from "vitest";
import { pooledParley } from "../../harness/command-pool.ts";
import { Crowd } from "../../harness/crowd.ts";
import { DevCluster } from "../../harness/dev-cluster.ts";
import { sameStateEverywhere } from "../../harness/oracle.ts";
import { freePort } from "../../harness/ports.ts";
import { seededRandom } from "../../harness/seeded-random.ts";
import { JoiningServer, wipe } from "../../harness/server-process.ts";
import { IS_SOAK, SEED } from "../../harness/soak.ts";
import { leaderOf, statusOf } from "../../harness/status.ts";
import { until } from "../../harness/until.ts";
import { verify } from "../../harness/verify.ts";

let cluster: DevCluster | undefined;
let crowd: Crowd | undefined;
afterEach(async () => {
  await crowd?.close();
  await cluster?.destroy();
  vi.unstubAllEnvs();
});

/** Kills and restarts, round by round, while the crowd writes. */
async function rounds(count: number, victimsMax: number): Promise<void> {
  const random = seededRandom(SEED);
  for (let round = 0; round < count; round += 1) {
    if (cluster === undefined || crowd === undefined) throw new Error("nothing runs");
    const leader = await leaderOf(cluster);
    const ids = cluster.nodes.map((node) => node.id);
    const victims = new Set<number>();
    // Even a short run has the worst case.
    const wanted = round === 0 ? victimsMax : 1 + random(victimsMax);
    if (round % 2 === 0) victims.add(leader);
    while (victims.size < wanted) victims.add(ids[random(ids.length)] ?? leader);
    await crowd.progress(100);
    for (const id of victims) cluster.kill(id);
    // Writes continue while the victims are dead (P6).
    await crowd.progress(
      20,
      `acknowledgements in round ${round} with ${[...victims].join(", ")} dead`,
    );
    for (const id of victims) {
      await cluster.waitDead(id);
      await cluster.restart(id);
    }
    await leaderOf(cluster, true);
  }
}

describe(`kill -9 under load (PARLEY_SEED=${SEED})`, () => {
  test("P1–P9: three nodes are killed, one loses its disk, and a fourth joins", {
    timeout: 300_000,
    tags: "extra",
  }, async ({ onTestFinished }) => {
    cluster = await DevCluster.start(3);
    crowd = await Crowd.gather({
      servers: cluster.addresses,
      writers: 4,
      subscribers: 4,
      rooms: 2,
    });
    await rounds(IS_SOAK ? 8 : 2, 1);

    await crowd.progress();
    cluster.kill(3);
    await cluster.waitDead(3);
    wipe(cluster.node(3).db_path);
    await cluster.restart(3);
    const first = cluster.node(1).grpc;
    const isTakenBack = async () => {
      const member = (await statusOf(first))?.members.find(({ id }) => id === 3);
      return (member?.raftId ?? 0) > 3 && member?.role === MemberRole.MEMBER_ROLE_VOTER;
    };
    await until(isTakenBack, "server 3 to be taken back", 120_000);

    const fourth = new JoiningServer(4);
    onTestFinished(() => fourth.destroy());
    fourth.start([first]);
    const address = `127.0.0.1:${await freePort()}`;
    vi.stubEnv("PARLEY_OPERATOR_TOKEN", crowd.token);
    const added = await pooledParley(["add-server", first, "4", address]);
    expect(added, added.output).toMatchObject({ code: 0 });
    expect(added.output).toContain("server 4 is a voter");

    await crowd.finishWriting();
    await sameStateEverywhere(cluster);
    await verify(crowd, [...cluster.addresses, address]);
  });

  test("P1–P7: five nodes, one or two killed at a time, and then all", {
    timeout: 600_000,
  }, async () => {
    cluster = await DevCluster.start(5);
    crowd = await Crowd.gather({
      servers: cluster.addresses,
      writers: 8,
      subscribers: 8,
      rooms: 3,
    });
    await rounds(IS_SOAK ? 20 : 4, 2);

    await crowd.progress(200);
    for (const node of cluster.nodes) cluster.kill(node.id);
    for (const node of cluster.nodes) await cluster.waitDead(node.id);
    for (const node of cluster.nodes) await cluster.restart(node.id);
    await leaderOf(cluster, true);
    await crowd.progress(50);
    await crowd.finishWriting();
    await sameStateEverywhere(cluster);
    await verify(crowd, cluster.addresses);
  });
});
