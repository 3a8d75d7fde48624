// With real processes: a lagging follower recovers by snapshot, and a backup becomes a new cluster.

import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { RoomVisibility } from "@parley/protocol";
import { afterEach, describe, expect, test, vi } from "vitest";
import { changeOneRow, damageMessagesPage, isIndexed } from "../../harness/chat-file.ts";
import { pooledParley } from "../../harness/command-pool.ts";
import { Crowd } from "../../harness/crowd.ts";
import { DevCluster } from "../../harness/dev-cluster.ts";
import { DirectNode } from "../../harness/direct-node.ts";
import { checkHistory, sameStateEverywhere } from "../../harness/oracle.ts";
import { leaderOf, statusOf } from "../../harness/status.ts";
import { until } from "../../harness/until.ts";

const SHORT_LOG =
  "compaction: {log_entries_max: 200, log_tail_entries: 20, copy_bytes_per_second: 500000}";

let cluster: DevCluster | undefined;
let crowd: Crowd | undefined;
const folders: string[] = [];
afterEach(async () => {
  await crowd?.close();
  crowd = undefined;
  await cluster?.destroy();
  cluster = undefined;
  vi.unstubAllEnvs();
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), "parley-snapshots-"));
  folders.push(folder);
  return folder;
}

async function compactedIndex(running: DevCluster, id: number): Promise<number> {
  const status = await statusOf(running.node(id).grpc);
  return status?.members.find((member) => member.id === id)?.storage?.compactedIndex ?? 0;
}

async function appliedIndex(running: DevCluster, id: number): Promise<number> {
  const status = await statusOf(running.node(id).grpc);
  return status?.members.find((member) => member.id === id)?.appliedIndex ?? 0;
}

function logOf(running: DevCluster, id: number): string {
  return readFileSync(join(running.dir, "logs", `n${id}.log`), "utf8");
}

/** Keeps a follower down under load until the log can no longer catch it up. */
async function oneLeftBehind(subscribers: number) {
  const running = await DevCluster.start(3, undefined, SHORT_LOG);
  cluster = running;
  const talkers = await Crowd.gather({
    servers: running.addresses,
    writers: 3,
    subscribers,
    rooms: 2,
  });
  crowd = talkers;
  const leader = await leaderOf(running);
  const away = leader === 1 ? 2 : 1;
  const before = await appliedIndex(running, away);
  running.kill(away);
  await running.waitDead(away);
  await talkers.writeUntil(
    async () => (await compactedIndex(running, leader)) > before + 400,
    "the log to go on without it",
  );
  return { running, talkers, leader, away };
}

describe("snapshots of the chat file", () => {
  test("P1, P5, P7: a follower that the log can't catch up comes back under load, killed once on the way", {
    timeout: 300_000,
  }, async () => {
    const { running, talkers, leader, away } = await oneLeftBehind(2);
    await running.restart(away);
    const isInstalled = () => logOf(running, away).includes("installed a snapshot");
    // Once more in the middle of it.
    const sentBefore = talkers.sent;
    const incoming = `${running.node(away).db_path}-incoming`;
    await until(
      () => existsSync(incoming) && statSync(incoming).size > 0,
      "the snapshot to begin to come",
      120_000,
    );
    running.kill(away);
    await running.waitDead(away);
    expect(isInstalled()).toBe(false);
    await running.restart(away);
    await talkers.writeUntil(isInstalled, "the snapshot to be installed");
    await until(async () => {
      const [own, other] = [await appliedIndex(running, away), await appliedIndex(running, leader)];
      return own > 0 && other - own < 200;
    }, "it to catch up");
    await talkers.writeUntil(() => talkers.sent > sentBefore + 50, "sends to flow on");

    await talkers.finishWriting();
    await leaderOf(running, true);
    await sameStateEverywhere(running);
    const direct = new DirectNode(running.node(away).grpc, talkers.token);
    for (const roomId of talkers.roomIds) {
      const history = await direct.wholeHistory(roomId);
      const said = talkers.acknowledged.filter((one) => one.roomId === roomId);
      expect(checkHistory(history, said, `node ${away}`)).toEqual([]);
    }
    direct.close();
    expect(talkers.errors).toEqual([]);
    const status = await pooledParley(["status", "--server", running.addresses.join(",")]);
    expect(status.output).toMatch(/KiB|MiB/);
  });

  test("P7, P9: a leader whose chat file is damaged can't give a snapshot: it hands over and stops, and comes back with another's", {
    timeout: 300_000,
    tags: "extra",
  }, async () => {
    const { running, talkers, away } = await oneLeftBehind(1);
    await talkers.writeUntil(() => talkers.acknowledged.length > 800, "over ten pages of messages");
    // Nobody reads the page until a snapshot is made.
    await talkers.finishWriting();
    // The leader may have changed under the load.
    const leader = await leaderOf(running);
    await until(() => isIndexed(running.node(leader).db_path), "its index to catch up");
    damageMessagesPage(running.node(leader).db_path);
    await running.restart(away);
    await running.waitDead(leader);
    expect(logOf(running, leader)).toMatch(/the chat file is damaged.*this node is stopping/s);
    expect(logOf(running, leader)).toContain("handing over leadership");
    await until(
      () => logOf(running, away).includes("installed a snapshot"),
      "another leader's snapshot to be installed",
      120_000,
    );
    await running.restart(leader);
    await until(
      async () => (await statusOf(running.node(leader).grpc))?.hasQuorum === true,
      "the damaged one to serve again",
      120_000,
    );
    expect(logOf(running, leader)).toContain("repairing damage; check this disk");
    await sameStateEverywhere(running);
    for (const id of [leader, away]) {
      const direct = new DirectNode(running.node(id).grpc, talkers.token);
      for (const roomId of talkers.roomIds) {
        const history = await direct.wholeHistory(roomId);
        const said = talkers.acknowledged.filter((one) => one.roomId === roomId);
        expect(checkHistory(history, said, `node ${id}`)).toEqual([]);
      }
      direct.close();
    }
  });

  test("verify tells which node's tables are damaged, and that the nodes differ, with exit code 1", {
    timeout: 300_000,
  }, async () => {
    const running = await DevCluster.start(3);
    cluster = running;
    const servers = running.addresses.join(",");
    const editor = new ParleyClient({
      servers: [...running.addresses],
      transport: grpcTransport(),
    });
    await editor.start();
    await editor.register({ username: "editor", password: "a long password" });
    const { room } = await editor.call("createRoom", {
      name: "lobby",
      visibility: RoomVisibility.ROOM_VISIBILITY_PUBLIC,
    });
    const roomId = room?.id ?? 0;
    const seq = (await editor.send(roomId, "helo")).message?.seq ?? 0;
    await sameStateEverywhere(running);
    const sound = await pooledParley(["verify", "--deep", "--server", servers]);
    expect(sound, sound.output).toMatchObject({ code: 0 });
    expect(sound.output).toMatch(/^all 3 nodes hold the same state at revision \d+$/m);

    // Change it while the node runs. At start-up it would notice and rebuild its tables.
    const changed = 2;
    changeOneRow(
      running.node(changed).db_path,
      "UPDATE messages SET body = 'hell' WHERE room_id = ? AND seq = ?",
      roomId,
      seq,
    );
    const shallow = await pooledParley(["verify", "--server", servers]);
    expect(shallow, shallow.output).toMatchObject({ code: 0 });
    const deep = await pooledParley(["verify", "--deep", "--server", servers]);
    expect(deep, deep.output).toMatchObject({ code: 1 });
    expect(deep.output).toMatch(/^n1 .*tables: sound$/m);
    expect(deep.output).toMatch(/^n2 .*tables: DAMAGED$/m);
    expect(deep.output).toMatch(/^n3 .*tables: sound$/m);
    const json = await pooledParley(["verify", "--deep", "--json", "--server", servers]);
    expect(json.code).toBe(1);
    expect(JSON.parse(json.output)).toMatchObject({ equal: true, sound: false });

    // Anything derived from the row now differs on that node.
    await editor.call("edit", { roomId, seq, body: "hello", expectedVersion: 0 });
    await editor.close();
    const differing = await pooledParley(["verify", "--server", servers]);
    expect(differing, differing.output).toMatchObject({ code: 1 });
    expect(differing.output).toMatch(/^the nodes DIFFER at revision \d+$/m);

    // On restart it finds the damage and recovers the others' state.
    running.kill(changed);
    await running.waitDead(changed);
    await running.restart(changed);
    await sameStateEverywhere(running);
    expect(logOf(running, changed)).toContain("repairing damage; check this disk");
    const mended = await pooledParley(["verify", "--deep", "--server", servers]);
    expect(mended, mended.output).toMatchObject({ code: 0 });
  });

  test("a live backup becomes a new cluster with the same chat; verify finds all nodes equal", {
    timeout: 300_000,
    tags: "extra",
  }, async () => {
    const running = await DevCluster.start(3, undefined, SHORT_LOG);
    cluster = running;
    const talkers = await Crowd.gather({
      servers: running.addresses,
      writers: 2,
      subscribers: 1,
      rooms: 2,
      pauseMs: 40,
    });
    crowd = talkers;
    await talkers.progress(300);
    const servers = running.addresses.join(",");
    const folder = scratch();
    const file = join(folder, "chat.backup");
    const known = [...talkers.acknowledged];
    vi.stubEnv("PARLEY_OPERATOR_TOKEN", talkers.token);
    const made = await pooledParley(["backup", file, "--server", servers, "--json"]);
    expect(made.code, made.output).toBe(0);
    const { revision } = JSON.parse(made.output) as { revision: number };
    const verified = await pooledParley(["verify", "--deep", "--server", servers]);
    expect(verified.output).toMatch(/hold the same state/);
    expect(verified.code).toBe(0);
    const roomIds = [...talkers.roomIds];
    const { token } = talkers;
    const { clusterId } = (await statusOf(running.node(1).grpc)) ?? {};
    await talkers.close();
    crowd = undefined;
    await running.destroy();
    cluster = undefined;

    const damaged = join(folder, "damaged.backup");
    const bytes = readFileSync(file);
    bytes[bytes.length - 1_000] = (bytes[bytes.length - 1_000] ?? 0) ^ 1;
    writeFileSync(damaged, bytes);
    const fresh = scratch();
    const config = join(fresh, "cluster.yaml");
    const list = [1, 2, 3].map(
      (id) => `  - {id: ${id}, host: 127.0.0.1, port: ${7_400 + id}, db_path: n${id}/parley.db}`,
    );
    writeFileSync(config, `nodes:\n${list.join("\n")}\n`);
    const refused = await pooledParley(["restore", damaged, "--config", config]);
    expect(refused.code).not.toBe(0);
    expect(refused.output).toMatch(/damaged/);
    const restored = await pooledParley(["restore", file, "--config", config]);
    expect(restored.output).toMatch(new RegExp(`revision ${revision}`));
    const again = await pooledParley(["restore", file, "--config", config]);
    expect(again.output).toMatch(/a node's data already exists/);

    cluster = await DevCluster.start(3, fresh);
    const now = cluster;
    await leaderOf(now, true);
    await sameStateEverywhere(now);
    expect((await statusOf(now.node(1).grpc))?.clusterId).not.toBe(clusterId);
    const direct = new DirectNode(now.node(2).grpc, token);
    for (const roomId of roomIds) {
      const history = await direct.wholeHistory(roomId);
      const said = known.filter((one) => one.roomId === roomId);
      expect(checkHistory(history, said, "restored")).toEqual([]);
    }
    direct.close();
  });
});
