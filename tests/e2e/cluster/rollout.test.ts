// Installing a package upgrades the cluster. The rule for turns has its own tests, in memory.
import { randomInt } from "node:crypto";
import { appendFileSync, globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { STATE_VERSION } from "@parley/chat";
import { askNode } from "@parley/command/operating";
import type { StatusResponse } from "@parley/protocol";
import { expect, test } from "vitest";
import { parley } from "../../harness/command.ts";
import { Crowd } from "../../harness/crowd.ts";
import { installPackage, makePackage } from "../../harness/installation.ts";
import { ManagedServer } from "../../harness/managed-server.ts";
import { until } from "../../harness/until.ts";

test.runIf(process.platform === "linux")(
  "P6: two data nodes and a witness upgrade themselves, hold the state version, and back up before it rises",
  { timeout: 900_000, tags: "extra" },
  async ({ onTestFinished }) => {
    const dir = mkdtempSync(join(tmpdir(), "parley-rollout-"));
    const network = `127.${randomInt(1, 255)}.${randomInt(256)}.`;
    const address = (n: number) => `${network}${n}:7400`;
    const install = (made: string, n: number) => installPackage(made, join(dir, `m${n}`));
    const servers: ManagedServer[] = [];
    let status: StatusResponse | undefined;
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail")
        console.error(problems(), ...servers.map(({ log }) => log.slice(-2_500)));
      await Promise.all(servers.map((server) => server.destroy()));
      rmSync(dir, { recursive: true });
    });
    const problems = () => status?.members.flatMap((member) => member.problems).join("\n") ?? "";
    const older = await makePackage(join(dir, "older"), "7.0.0");
    const newer = await makePackage(join(dir, "newer"), "7.1.0", STATE_VERSION + 1);
    const machine = async (n: number) => {
      const env = { CACHE_DIRECTORY: join(dir, `cache${n}`) };
      const program = await install(older, n);
      const server = new ManagedServer(["--listen", address(n)], { program, env });
      servers.push(server);
      return server;
    };
    const one = await machine(1);
    const two = await machine(2);
    const witness = await machine(3);
    const settings = join(dir, "settings.yaml");
    writeFileSync(settings, `backup: {to: ${dir}/backups, every: 1d}\npeer_transport: grpc\n`);
    await one.setUp("init", "--settings", settings);
    await two.setUp("join", await one.token());
    expect(await witness.setUp("join", await one.token(), "--witness")).toContain("Any 1 machine");
    expect(witness.read("settings.yaml")).toBe("peer_transport: grpc\n");

    const tls = { ca: one.read("certs/ca.crt") };
    const untilStatus = (what: string, holds: (status: StatusResponse) => boolean) =>
      until(
        async () => {
          status = await askNode(address(1), "status", {}, { tls, timeoutMs: 5_000 }).catch(
            () => undefined,
          );
          return status !== undefined && holds(status);
        },
        what,
        240_000,
      );
    const untilProblem = (words: string) => untilStatus(words, () => problems().includes(words));
    const untilVersions = (...versions: string[]) =>
      untilStatus(versions.join(), ({ members }) =>
        members.every(({ id, version, ready }) => ready && version === versions[id - 1]),
      );
    const few = { writers: 1, subscribers: 1, rooms: 1 };
    const crowd = await Crowd.gather({ servers: [address(1), address(2)], tls, ...few });
    onTestFinished(() => crowd.close());
    expect((await two.ask("hold-version")).stdout).toContain(`stays at ${STATE_VERSION} until`);

    // A running server needs no installed file: not for a worker, a page, or a whole restart.
    rmSync(join(dir, "m2"), { recursive: true });
    appendFileSync(settings, "timing: {election_ms: 1500}\n");
    expect(await one.ask("apply-settings", settings)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("All servers run with these settings."),
    });
    expect(witness.read("settings.yaml")).toContain("election_ms: 1500");

    // Half a package restarts nothing.
    await installPackage(newer, join(dir, "half"));
    writeFileSync(join(dir, "half/apps/parley/dist/release/read-worker.js"), "");
    await install(join(dir, "half"), 2);
    await untilProblem("read-worker.js belongs to another build");

    await Promise.all([1, 2, 3].map((n) => install(newer, n)));
    await untilVersions("7.1.0", "7.1.0", "7.1.0");
    expect(globSync("cache1/*/*/package.json", { cwd: dir })).toHaveLength(1);
    expect(status).toMatchObject({ stateVersion: STATE_VERSION, stateVersionHeld: true });

    // A command explains it too.
    rmSync(join(dir, "half/apps/parley/dist/release/main.js"));
    const program = join(dir, "half/apps/parley/bin/parley.mjs");
    expect((await parley(["status"], { program })).stderr).toMatch(
      /^parley: .* is incomplete.*\n$/,
    );

    // Going back is installing the older package.
    await install(older, 2);
    const isBack = () => status?.members.find(({ id }) => id === 2)?.version === "7.0.0";
    while (!isBack()) {
      // As the leader it would wait for the others.
      await untilStatus("n2 to go back, or to lead", ({ leaderId }) => isBack() || leaderId === 2);
      if (!isBack()) await one.ask("transfer-leader", "1");
    }
    await untilVersions("7.1.0", "7.0.0", "7.1.0");
    await install(newer, 2);
    await untilVersions("7.1.0", "7.1.0", "7.1.0");

    const backups = () => globSync("backups/*.backup", { cwd: dir }).length;
    const before = backups();
    expect(await one.ask("release-version")).toMatchObject({ code: 0 });
    await untilStatus("the state version", ({ stateVersion }) => stateVersion > STATE_VERSION);
    expect(backups()).toBeGreaterThan(before);
    await install(older, 2);
    await untilProblem("too old for state version");
    expect(crowd.errors).toEqual([]);
  },
);
