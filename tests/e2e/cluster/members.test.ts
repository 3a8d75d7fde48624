// P8 and P9 with real processes: servers are added, removed, replaced and wiped while people write.

import { cpSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { MemberRole, type StatusResponse } from "@parley/protocol";
import { afterEach, describe, expect, test, vi } from "vitest";
import type { RunOptions } from "../../harness/command.ts";
import { parley } from "../../harness/command.ts";
import { pooledParley } from "../../harness/command-pool.ts";
import { Crowd } from "../../harness/crowd.ts";
import { DevCluster } from "../../harness/dev-cluster.ts";
import { DirectNode } from "../../harness/direct-node.ts";
import { freePort } from "../../harness/ports.ts";
import { JoiningServer, wipe } from "../../harness/server-process.ts";
import { leaderOf, statusOf, untilStatusOf } from "../../harness/status.ts";
import { until } from "../../harness/until.ts";
import { verify } from "../../harness/verify.ts";

/** Presses Ctrl-C as soon as the command has said this. */
function interruptAt(said: string): RunOptions {
  return { onOutput: ({ output, child }) => output.includes(said) && child.kill("SIGINT") };
}

let cluster: DevCluster | undefined;
let crowd: Crowd | undefined;
const joined: JoiningServer[] = [];
afterEach(async () => {
  await crowd?.close();
  for (const server of joined.splice(0)) await server.destroy();
  await cluster?.destroy();
  vi.unstubAllEnvs();
});

async function boot(nodes: number): Promise<{ cluster: DevCluster; crowd: Crowd }> {
  cluster = await DevCluster.start(nodes);
  crowd = await Crowd.gather({
    servers: cluster.addresses,
    writers: 4,
    subscribers: 2,
    rooms: 2,
  });
  // The first account is the owner, so its token has operator rights on every server.
  vi.stubEnv("PARLEY_OPERATOR_TOKEN", crowd.token);
  return { cluster, crowd };
}

function joiner(id: number): JoiningServer {
  const server = new JoiningServer(id);
  joined.push(server);
  return server;
}

function voters(status: StatusResponse | undefined): readonly number[] {
  const members = status?.members ?? [];
  return members
    .filter(({ role }) => role === MemberRole.MEMBER_ROLE_VOTER)
    .map(({ id }) => id)
    .sort((a, b) => a - b);
}

describe("a cluster that grows and heals, under load", () => {
  test("P8: 3 → 4 → 5 servers, started or added first; then the leader is removed", {
    timeout: 400_000,
    tags: "extra",
  }, async () => {
    const run = await boot(3);
    const any = run.cluster.node(2).grpc;
    const fourth = joiner(4);
    fourth.start([any]);
    await until(() => fourth.says("has no server 4 yet"), "the fourth to say what it waits for");
    const port4 = await freePort();
    const added4 = await pooledParley(["add-server", any, "4", `127.0.0.1:${port4}`]);
    expect(added4, added4.output).toMatchObject({ code: 0 });
    expect(added4.output).toContain("server 4 is a voter");

    // Interrupt the command before the server exists, and again during catch-up. A rerun resumes.
    const port5 = await freePort();
    const add5 = ["add-server", any, "5", `127.0.0.1:${port5}`, "--wait", "120"] as const;
    const waiting = await parley(add5, interruptAt("no server answers"));
    expect(waiting.code, waiting.output).not.toBe(0);
    expect((await untilStatusOf(any)).members.map(({ id }) => id)).toEqual([1, 2, 3, 4]);
    const onlooker = new ParleyClient({ servers: [any], transport: grpcTransport() });
    await onlooker.start();
    const adding5 = parley(add5, interruptAt("server 5 is a learner"));
    const fifth = joiner(5);
    fifth.start([`127.0.0.1:${port4}`]);
    await adding5;
    const added5 = await pooledParley(add5);
    // It may have become a voter meanwhile, with nobody waiting for it.
    expect(added5, added5.output).toMatchObject({ code: 0 });
    expect(added5.output).toContain("server 5 is a voter");
    await expect.poll(async () => voters(await statusOf(any))).toContain(5);
    const again5 = await pooledParley(add5);
    expect(again5, again5.output).toMatchObject({ code: 0 });
    expect(again5.output).toContain("server 5 is a voter");
    expect(again5.output).not.toContain("learner");
    await until(
      () => onlooker.state.nodes.includes(`127.0.0.1:${port5}`),
      "clients to know of the fifth",
    );
    await onlooker.close();
    await run.crowd.progress();

    const leader = await leaderOf(run.cluster);
    const removed = await run.crowd.writeDuring(() =>
      pooledParley(["remove-server", `127.0.0.1:${port4}`, String(leader)]),
    );
    expect(removed, removed.output).toMatchObject({ code: 0 });
    const left = [1, 2, 3, 4, 5].filter((id) => id !== leader);
    await until(
      async () => String(voters(await statusOf(`127.0.0.1:${port5}`))) === String(left),
      "the others to be the cluster",
    );
    if (leader <= 3) {
      const gone = run.cluster.node(leader);
      await until(
        async () => (await statusOf(gone.grpc))?.removed === true,
        "the removed one to know",
      );
      expect((await fetch(`http://${gone.http}/readyz`)).status).toBe(503);
      const status = await pooledParley(["status", "--server", gone.grpc]);
      expect(status.output).toContain(`n${leader} has been removed`);
    }
    await run.crowd.progress();

    // Pick a server that stays, whichever one led.
    const stays = leader === 4 ? fifth : fourth;
    const [id, member] = [String(stays.id), `127.0.0.1:${leader === 4 ? port5 : port4}`];
    const elsewhere = `127.0.0.1:${await freePort()}`;
    const twice = await pooledParley(["add-server", member, id, elsewhere]);
    expect(twice, twice.output).toMatchObject({ code: 1 });
    expect(twice.output).toContain("ID_EXISTS");
    expect(twice.output).toContain(member);
    const asLearner = await pooledParley(["add-server", member, id, member, "--learner"]);
    expect(asLearner, asLearner.output).toMatchObject({ code: 1 });
    expect(asLearner.output).toContain("ID_EXISTS");
    expect(asLearner.output).toContain(`parley cluster demote ${id}`);
    // A second allows one try, which a busy node may not answer in time.
    const addNobody = ["add-server", member, "9", `127.0.0.1:${await freePort()}`, "--wait", "1"];
    await expect
      .poll(() => pooledParley(addNobody), { timeout: 60_000 })
      .toMatchObject({ code: 4, output: expect.stringMatching(/no server answers .*--join/) });

    // Restarted, a joined server finds its place again by itself.
    await stays.kill();
    stays.start([any]);
    await until(
      async () => (await statusOf(member))?.hasQuorum === true,
      `server ${id} to be back (server ${leader} led, and was removed)`,
    );
    const servers = new Map(run.cluster.nodes.map((node) => [node.id, node.grpc]));
    servers.set(4, `127.0.0.1:${port4}`).set(5, `127.0.0.1:${port5}`).delete(leader);
    await verify(run.crowd, [...servers.values()]);
  });

  test("P9: two of five lose their disks, one after the other, the leader too", {
    timeout: 400_000,
    tags: "extra",
  }, async () => {
    const run = await boot(5);
    let before = 0;
    for (const which of ["other", "leader"] as const) {
      let leader = await leaderOf(run.cluster, true);
      if (leader === before) {
        // The two must be different servers.
        leader = before === 1 ? 2 : 1;
        const given = await pooledParley([
          "transfer-leader",
          run.cluster.node(3).grpc,
          String(leader),
        ]);
        expect(given, given.output).toMatchObject({ code: 0 });
      }
      const id = which === "leader" ? leader : leader === 5 ? 4 : 5;
      before = id;
      await run.crowd.progress();
      run.cluster.kill(id);
      await run.cluster.waitDead(id);
      wipe(run.cluster.node(id).db_path);
      await run.cluster.restart(id);
      const witness = run.cluster.node(id === 1 ? 2 : 1).grpc;
      await until(
        async () => {
          const status = await statusOf(witness);
          const member = status?.members.find((one) => one.id === id);
          return (member?.raftId ?? 0) > 5 && voters(status).length === 5;
        },
        `server ${id} to be taken back`,
        120_000,
      );
      await run.crowd.progress();
    }
    await verify(run.crowd, run.cluster.addresses);
  });

  test("P9: all first servers, a majority, lose their disks at once: no new cluster is made, and one old disk brings everything back", {
    timeout: 400_000,
    tags: "extra",
  }, async () => {
    const run = await boot(3);
    const founders = run.cluster.nodes;
    const later: string[] = [];
    for (const id of [4, 5]) {
      const address = `127.0.0.1:${await freePort()}`;
      joiner(id).start(run.cluster.addresses);
      const added = await pooledParley([
        "add-server",
        run.cluster.node(1).grpc,
        String(id),
        address,
      ]);
      expect(added, added.output).toMatchObject({ code: 0 });
      later.push(address);
    }
    const [survivor = ""] = later;
    const { clusterId } = await untilStatusOf(survivor);
    await run.crowd.progress();
    for (const { id } of founders) run.cluster.kill(id);
    for (const { id } of founders) await run.cluster.waitDead(id);
    const [first] = founders;
    const folder = dirname(first?.db_path ?? "");
    const kept = `${folder}-kept`;
    cpSync(folder, kept, { recursive: true });
    for (const { db_path } of founders) wipe(db_path);
    await Promise.all(founders.map(({ id }) => run.cluster.restart(id)));

    const what =
      /Servers 1, 2, 3 of cluster \S+ came back with empty disks.*2 of 5 voters.*parley cluster recover/;
    for (const { id } of founders) {
      const log = join(run.cluster.dir, `logs/n${id}.log`);
      await until(() => what.test(readFileSync(log, "utf8")), `server ${id} to say what happened`);
    }
    await until(
      () => joined.some(({ output }) => output.some((line) => what.test(line))),
      "a joined server to say what happened",
    );
    for (const { grpc } of founders) expect(await statusOf(grpc)).toBeUndefined();
    await until(async () => (await statusOf(survivor))?.hasQuorum === false, "the quorum's end");
    expect(await untilStatusOf(survivor)).toMatchObject({ clusterId, hasQuorum: false });
    const reader = new DirectNode(survivor, run.crowd.token);
    expect(await reader.wholeHistory(run.crowd.roomIds[0] ?? 0)).not.toEqual([]);
    reader.close();

    run.cluster.kill(1);
    await run.cluster.waitDead(1);
    rmSync(folder, { recursive: true });
    renameSync(kept, folder);
    await run.cluster.restart(1);
    await until(
      async () => String(voters(await statusOf(survivor))) === "1,2,3,4,5",
      "the others to be taken back",
      120_000,
    );
    await run.crowd.progress();
    await verify(run.crowd, [...run.cluster.addresses, ...later]);
  });

  test("P8: the leader is killed in the middle of a joint change", {
    timeout: 400_000,
  }, async () => {
    const run = await boot(3);
    const fourth = joiner(4);
    const port4 = await freePort();
    fourth.start(run.cluster.addresses);
    const address4 = `127.0.0.1:${port4}`;
    const added = await pooledParley([
      "add-server",
      run.cluster.node(1).grpc,
      "4",
      address4,
      "--learner",
    ]);
    expect(added, added.output).toMatchObject({ code: 0 });
    const leader = await leaderOf(run.cluster);
    const [old = 0, asked = 0] = [1, 2, 3].filter((id) => id !== leader);
    let isAskedFor = true;
    const replacing = pooledParley([
      ...["replace-server", run.cluster.node(asked).grpc, String(old), "4", "--timeout", "60"],
    ]).finally(() => {
      isAskedFor = false;
    });
    // Wait until any node shows the change as started or finished.
    await run.crowd.writeUntil(async () => {
      const status = await statusOf(run.cluster.node(leader).grpc);
      return status?.joint === true || voters(status).includes(4) || !isAskedFor;
    }, "the change to begin");
    run.cluster.kill(leader);
    await run.cluster.waitDead(leader);
    const replaced = await replacing;
    expect(replaced, replaced.output).toMatchObject({ code: 0 });
    await run.cluster.restart(leader);
    await until(async () => {
      const status = await statusOf(address4);
      return (
        status?.joint === false && String(voters(status)) === String([leader, asked, 4].sort())
      );
    }, "the new majority");
    await run.crowd.progress();
    // A rerun succeeds, with or without the address.
    const replace = ["replace-server", run.cluster.node(asked).grpc, String(old), "4"];
    for (const args of [replace, [...replace, address4]]) {
      const again = await pooledParley(args);
      expect(again, again.output).toMatchObject({ code: 0 });
      expect(again.output).toContain(`server 4 replaced server ${old}: voters`);
    }
    const elsewhere = await pooledParley([...replace, `127.0.0.1:${await freePort()}`]);
    expect(elsewhere, elsewhere.output).toMatchObject({ code: 1 });
    expect(elsewhere.output).toContain("ID_EXISTS");
    await verify(run.crowd, [
      run.cluster.node(leader).grpc,
      run.cluster.node(asked).grpc,
      address4,
    ]);
  });
});
