// Self-management with real processes: leadership returns to the preferred node, a witness becomes
// a voter, and a spare replaces a dead voter.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { MemberRole, RoomVisibility, type StatusResponse } from "@parley/protocol";
import { afterAll, expect, test, vi } from "vitest";
import { pooledParley } from "../../harness/command-pool.ts";
import { freePort } from "../../harness/ports.ts";
import { JoiningServer, ServerProcess } from "../../harness/server-process.ts";
import { statusOf } from "../../harness/status.ts";
import { until } from "../../harness/until.ts";

const PREFERRED = 2;
const SPARE = 4;
const WITNESS = 5;
/** Enough for an election, start or promotion on a slow machine. */
const PATIENCE_MS = 120_000;

const dir = mkdtempSync(join(tmpdir(), "parley-autopilot-"));
const config = join(dir, "config.yaml");
const servers = new Map<number, ServerProcess>();
const addresses = new Map<number, string>();
let client: ParleyClient | undefined;
afterAll(async () => {
  await client?.close();
  for (const server of servers.values()) {
    if (server instanceof JoiningServer) await server.destroy();
    else await server.kill();
  }
  rmSync(dir, { recursive: true, force: true });
  vi.unstubAllEnvs();
});

function serverOf(id: number): ServerProcess {
  const server = servers.get(id) ?? new ServerProcess();
  servers.set(id, server);
  return server;
}

function start(id: number): void {
  serverOf(id).run(["--id", String(id), "--config", config]);
}

function at(id: number): string {
  return addresses.get(id) ?? "";
}

function idsOf({ members }: StatusResponse, role: MemberRole): string {
  const ids = members.filter((member) => member.role === role).map(({ id }) => id);
  return ids.sort((a, b) => a - b).join();
}

/** Waits until the status from server `id` meets the condition. */
async function seen(
  id: number,
  what: string,
  isSo: (status: StatusResponse) => boolean,
): Promise<StatusResponse> {
  let status: StatusResponse | undefined;
  await until(
    async () => {
      status = await statusOf(at(id));
      return status !== undefined && isSo(status);
    },
    what,
    PATIENCE_MS,
  );
  if (status === undefined) throw new Error("no status");
  return status;
}

async function bringIn(joining: JoiningServer, ...flags: readonly string[]): Promise<void> {
  servers.set(joining.id, joining);
  addresses.set(joining.id, `127.0.0.1:${await freePort()}`);
  const isWitness = joining.id === WITNESS ? ["--witness"] : [];
  joining.run([
    ...["--id", String(joining.id), "--join", at(1), "--data", joining.dir, ...isWitness],
  ]);
  const added = await pooledParley([
    ...["add-server", at(1), String(joining.id), at(joining.id), "--wait", "120", ...flags],
  ]);
  expect(added, added.output).toMatchObject({ code: 0 });
}

test("preference, a witness that joins, and a spare for the dead", {
  timeout: 600_000,
  tags: "extra",
}, async () => {
  const lines = ["autopilot: {dead_after_seconds: 2}", "nodes:"];
  for (const id of [1, 2, 3]) {
    const port = await freePort();
    addresses.set(id, `127.0.0.1:${port}`);
    const priority = id === PREFERRED ? ", priority: 10" : "";
    const place = `host: 127.0.0.1, port: ${port}, db_path: n${id}/parley.db`;
    lines.push(`  - {id: ${id}, ${place}${priority}}`);
  }
  writeFileSync(config, lines.join("\n"));
  for (const id of [1, 2, 3]) start(id);
  await seen(1, "the preferred one to lead", ({ leaderId, hasQuorum }) => {
    return hasQuorum && leaderId === PREFERRED;
  });
  client = new ParleyClient({ servers: [at(1), at(3)], transport: grpcTransport() });
  const speaker = client;
  await speaker.start();
  await speaker.register({ username: "owner", password: "a long password" });
  vi.stubEnv("PARLEY_OPERATOR_TOKEN", speaker.token);
  const visibility = RoomVisibility.ROOM_VISIBILITY_PUBLIC;
  const { room } = await speaker.call("createRoom", { name: "lobby", visibility });
  const roomId = room?.id ?? 0;
  const say = (body: string) => speaker.send(roomId, body);
  await say("with the preferred leader");

  // It dies and comes back: the others do without it, and it leads again.
  await serverOf(PREFERRED).kill();
  await seen(1, "another leader", ({ leaderId, hasQuorum }) => {
    return hasQuorum && leaderId !== 0 && leaderId !== PREFERRED;
  });
  await say("with another leader");
  start(PREFERRED);
  await seen(1, "the preferred one to lead again", ({ leaderId }) => leaderId === PREFERRED);
  await say("with the preferred leader again");
  const moved = await pooledParley(["transfer-leader", at(1), "3"]);
  expect(moved, moved.output).toMatchObject({ code: 0 });
  expect(moved.output).toContain(
    `n${PREFERRED} is preferred (priority 10) and will take over again`,
  );
  await seen(1, "the preferred one to lead once more", ({ leaderId }) => leaderId === PREFERRED);

  // A witness joins, and votes.
  await bringIn(new JoiningServer(WITNESS));
  const grown = await seen(3, "the witness to vote", (status) => {
    return idsOf(status, MemberRole.MEMBER_ROLE_WITNESS) === String(WITNESS);
  });
  expect(idsOf(grown, MemberRole.MEMBER_ROLE_VOTER)).toBe("1,2,3");
  await say("with a witness");
  await serverOf(3).kill();
  // Three of the four voters are needed, and the witness is one of them.
  await say("by the vote of the witness");

  // A spare replaces the dead voter, which returns as a spare.
  await bringIn(new JoiningServer(SPARE), "--learner");
  await seen(1, "the spare to vote", (status) => {
    return (
      idsOf(status, MemberRole.MEMBER_ROLE_VOTER) === `1,2,${SPARE}` &&
      idsOf(status, MemberRole.MEMBER_ROLE_LEARNER) === "3" &&
      !status.joint
    );
  });
  await say("with the spare");
  start(3);
  await seen(3, "the dead one to be a spare", (status) => {
    return status.hasQuorum && idsOf(status, MemberRole.MEMBER_ROLE_LEARNER) === "3";
  });
});
