// P16: the table of faults. Each is made on real machines, and every report must name its cause.
// It must do so again after the reporting servers have restarted, and promise nothing meanwhile.
// @module-tag extra

import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Finding, ServerSummary } from "@parley/protocol";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { DIRECTORY, DOMAIN, SmallInternet, whyNoInternet } from "../../harness/small-internet.ts";

const ALL = [1, 2, 3];
/** It runs another chat under the same name. */
const STRANGER = 4;
/** It runs nothing. */
const EMPTY = 5;
const PEER_PORT = 7400;
const PASSWORD = "a long password";

interface Fault {
  readonly name: string;
  readonly make: () => unknown;
  /** Without it, the fault stays for the rows below. */
  readonly mend?: () => unknown;
  /** What `status`, `doctor` and the console must all say. */
  readonly says: readonly RegExp[];
  /** What none of them may say. */
  readonly never?: RegExp;
  /** The machine of the commands, and the server of the console. */
  readonly from: { readonly commands: number; readonly console: number };
  /** The exit code of `status`, if the machine's own server can't answer. */
  readonly statusCode?: number;
  /** What `backup` and `apply-settings` must do meanwhile. */
  readonly meanwhile?: () => Promise<void>;
}

const PROMISE = "Any 1 machine may fail";
const N3_IS_FINE = /Any 1 machine|^n3 .* ok$/m;

const FAULTS: readonly Fault[] = [
  {
    name: "a record is missing, one leads to another node, and the chat's name lacks a node",
    make: () => point({ n1: [], n2: [3], chat: [1, 3] }),
    says: [
      /n1\.chat\S+ has no address/,
      /n2\.chat\S+ leads to 10\.77\.0\.3, which is n3/,
      /chat\.example\.org does not lead to n2/,
    ],
    from: { commands: 1, console: 2 },
  },
  {
    name: "records lead to a second cluster and to no server, and one is only in /etc/hosts",
    async make() {
      net.save("hosts", `127.0.1.1 n1.${DOMAIN}\n`);
      await point({ n2: [2], chat: [...ALL, STRANGER, EMPTY] });
    },
    async mend() {
      net.save("hosts", "");
      await point({ n1: [1], chat: ALL });
      await net.server(STRANGER).kill();
    },
    says: [
      /10\.77\.0\.4, which belongs to another cluster/,
      /10\.77\.0\.5, which serves no HTTPS/,
      /n1\.chat\S+ has no address/,
    ],
    from: { commands: 1, console: 1 },
  },
  {
    name: "a disk fills, and backups fail",
    make() {
      remount(disks.n3, "size=500m");
      return eventually(async () => makeReadOnly(disks.backups));
    },
    mend: () => remount(disks.backups, "rw"),
    says: [/n3 has only 4\d\d\.\d MiB free/, /backup failed.*EROFS/],
    never: /^n3 .* ok$/m,
    from: { commands: 2, console: 1 },
    async meanwhile() {
      const { stderr } = await succeed(2, "cluster", "apply-settings", settings());
      expect(stderr).toMatch(/Backups will fail on n2: .*ReadWritePaths=/);
    },
  },
  {
    name: "a disk is down to its reserve",
    make: () => leaveFree(disks.n3, 24),
    says: [/n3 has only \d\d\.\d MiB free, so it can't lead/],
    never: N3_IS_FINE,
    from: { commands: 1, console: 3 },
    meanwhile: () => expectCurrentBackup(3),
  },
  {
    name: "the machine's own server is down",
    make: () => net.server(3).kill(),
    async mend() {
      remount(disks.n3, "size=2g");
      await net.server(3).restart();
      await expectNoWarning(3, /n3 restarted .* after a crash/);
    },
    says: [/n3 has been silent for .* Its disk was nearly full/],
    statusCode: 4,
    never: N3_IS_FINE,
    from: { commands: 3, console: 2 },
    meanwhile: () => expectCurrentBackup(3),
  },
  {
    name: "a port is closed between two followers",
    async make() {
      await eventually(() => succeed(1, "cluster", "transfer-leader", "1"));
      await net.machines.port(2, 3, PEER_PORT, "closed");
    },
    says: [/n2 and n3 both run, but have no working link/],
    never: /Any 1 machine/,
    from: { commands: 1, console: 1 },
  },
  {
    name: "a member can call out, but can't be called",
    make: () => net.machines.port(1, 3, PEER_PORT, "closed"),
    says: [/n3 runs, but n\d can't reach it at 10\.77\.0\.3:7400/],
    never: /Any 1 machine|^n3 .* ok$|(is|are) down|obody can write/m,
    from: { commands: 3, console: 2 },
    meanwhile: () => expectCurrentBackup(3),
  },
  {
    name: "settings wait for that member",
    async make() {
      const applied = await net.server(1).ask("apply-settings", laterSettings(), "--wait", "3s");
      expect(applied.code, applied.output).toBe(1);
      expect(applied.output).toContain("not in effect");
    },
    says: [/n2: .*new shared settings.*n3 can't be reached/],
    never: /ok +settings/,
    from: { commands: 2, console: 1 },
  },
  {
    name: "a member is cut off",
    async make() {
      for (const n of [1, 2]) await net.machines.port(3, n, PEER_PORT, "closed");
    },
    says: [/n3 can't reach n1 and n2\. If they are down/],
    never: /Any 1 machine|n2 are down/,
    from: { commands: 3, console: 3 },
    async meanwhile() {
      await expectStaleBackup(3);
      const applied = await net.server(3).ask("apply-settings", laterSettings(), "--timeout", "1");
      expect(applied.code, applied.output).not.toBe(0);
    },
  },
  {
    name: "a member can be called, but can't call out",
    async make() {
      for (const n of [1, 2]) await net.machines.port(n, 3, PEER_PORT, "open");
    },
    async mend() {
      for (const n of [1, 2]) await net.machines.port(3, n, PEER_PORT, "open");
    },
    says: [/n1 runs, but n3 can't reach it/, /n2 runs, but n3 can't reach it/],
    never: /majority reachable|^n3 .* ok$|n2 are down/m,
    from: { commands: 3, console: 3 },
    meanwhile: () => expectStaleBackup(3),
  },
  {
    name: "backups lie only on a member's disk, and the certificates can't be renewed",
    make: () => net.closeAuthority(),
    says: [/Backups go to the own disk of n1, n2 and n3/, /Check that the leader can reach https/],
    never: /can't reach it|no working link|shared settings/,
    from: { commands: 2, console: 3 },
  },
  {
    name: "a machine's address has changed",
    make: () => changeAddress(3, "10.77.0.13"),
    async mend() {
      await changeAddress(3, "10.77.0.3");
      await eventually(async () => expect(await consoleAt(3)).toMatch("ok fault tolerance"));
    },
    says: [/n3: its address 10\.77\.0\.3 is no longer on its machine/, /n3 runs, but n\d can't/],
    never: /Any 1 machine|(is|are) down|obody can write/,
    from: { commands: 3, console: 1 },
  },
  {
    name: "a removed server still runs, and is still in the DNS",
    make: () => eventually(() => succeed(1, "cluster", "remove-server", "3")),
    says: [/10\.77\.0\.3, which is n3, a removed server/],
    never: /Any 1 machine/,
    from: { commands: 1, console: 2 },
    async meanwhile() {
      const doctor = async () => (await net.server(3).ask("doctor")).output;
      await eventually(async () => expect(await doctor()).toMatch(/FAIL.* n3 has been removed/));
      await expectCurrentBackup(3);
      await net.server(3).kill();
      expect((await net.server(3).ask("status")).output).toMatch(/n3, is not a member/);
    },
  },
];

let net: SmallInternet;
let disks: { n3: string; backups: string };
let token = "";
let roomId = 0;

const eventually = <T>(check: () => Promise<T>) =>
  vi.waitFor(check, { timeout: 120_000, interval: 1_000 });
const backupFile = () => join(net.dir, "chat.backup");

function remount(folder: string, option: string): void {
  execFileSync("mount", ["-o", `remount,${option}`, folder], { stdio: "pipe" });
}

/**
 * Only the file system, and not this mount of it. A server that starts meanwhile gets a copy of the
 * mount in a namespace of its own, and that copy would stay read-only.
 */
function makeReadOnly(folder: string): void {
  remount(folder, "ro");
  remount(folder, "bind,rw");
}

function leaveFree(folder: string, freeMib: number): void {
  const usedMib = Number.parseInt(execFileSync("du", ["-sm", folder], { encoding: "utf8" }), 10);
  remount(folder, `size=${usedMib + freeMib}m`);
}

async function point(records: Record<string, readonly number[]>): Promise<void> {
  for (const [name, machines] of Object.entries(records))
    await net.point(name === "chat" ? DOMAIN : `${name}.${DOMAIN}`, machines);
}

async function changeAddress(machine: number, address: string): Promise<void> {
  await net.run(machine, ["ip", "-4", "address", "flush", "dev", "eth0"]);
  await net.run(machine, ["ip", "address", "add", `${address}/24`, "dev", "eth0"]);
}

function settings(to = disks.backups, renewBefore = "1d"): string {
  const https = {
    domain: DOMAIN,
    acme: { directory: DIRECTORY, retry: "5s", renew_before: renewBefore },
  };
  return net.save("settings.yaml", JSON.stringify({ https, backup: { to, every: "5s", keep: 1 } }));
}

/** They take effect once n3 is back. Each certificate is then due at once. */
const laterSettings = () => settings("backups", "3650d");

async function succeed(machine: number, ...words: string[]) {
  const server = net.server(machine);
  const ran = await server.run(...words, "--data", server.dir);
  expect(ran.code, ran.output).toBe(0);
  return ran;
}

async function call(server: number, operation: string, request: object) {
  const via = ["--resolve", `${DOMAIN}:443:10.77.0.${server}`, "--fail-with-body", "-m", "20"];
  const bearer = token ? ["-H", `Authorization: Bearer ${token}`] : [];
  const url = `https://${DOMAIN}/v1/Chat/${operation}`;
  const { code, stdout } = await net.curl(...via, ...bearer, "-d", JSON.stringify(request), url);
  expect(code, stdout).toBe(0);
  return JSON.parse(stdout);
}

async function send(): Promise<{ revision: number; atMs: number }> {
  const atMs = Date.now();
  const request = { room_id: roomId, body: "Hello", client_message_id: `at-${atMs}` };
  const { message } = await eventually(() => call(1, "Send", request));
  return { revision: message.revision, atMs };
}

async function expectCurrentBackup(machine: number): Promise<void> {
  const { revision } = await send();
  // During an election it rightly warns. The first that does not warn must be current.
  const stdout = await eventually(async () => {
    const ran = await succeed(machine, "backup", backupFile(), "--json");
    expect(ran.stderr).toBe("");
    return ran.stdout;
  });
  expect(JSON.parse(stdout).revision).toBeGreaterThanOrEqual(revision);
}

async function expectStaleBackup(machine: number): Promise<void> {
  const missed = await send();
  const { stderr } = await succeed(machine, "backup", backupFile());
  expect(stderr).toMatch(/no majority.* may lack all that was written since 20\d\d-/);
  const [backup] = JSON.parse((await net.parley("backups", backupFile(), "--json")).stdout).backups;
  expect(backup.made_at_ms).toBeLessThan(missed.atMs);
  expect(backup.stale_ms).toBeGreaterThan(0);
}

/** Restarts the console's server, and the one whose view the commands show. */
async function restartReporters(from: Fault["from"]): Promise<void> {
  const ask = async () =>
    JSON.parse((await net.server(from.commands).ask("status", "--json")).stdout);
  const { node_id: reporter, has_quorum: hasQuorum } = await eventually(ask);
  for (const id of new Set([reporter, from.console])) await net.server(id).restartAsPlanned(id);
  // The commands show the leader's view, and another leader would word the fault differently.
  if (hasQuorum)
    await eventually(() => succeed(reporter, "cluster", "transfer-leader", `${reporter}`));
}

/** The console's data, in the lines of `status` and `doctor`. */
async function consoleAt(server: number): Promise<string> {
  const { servers, findings } = (await call(server, "GetOverview", { with_report: true })).report;
  return [
    ...servers.map((one: ServerSummary) => `n${one.id} is ${one.health}`),
    ...findings.map(({ ok, check, text }: Finding) => `${ok ? "ok" : "FAIL"} ${check}: ${text}`),
  ].join("\n");
}

/** `lasting` is a warning that stays after its cause. */
async function expectNoWarning(machine: number, lasting?: RegExp): Promise<void> {
  for (const n of ALL) await eventually(async () => expect(await consoleAt(n)).not.toMatch("FAIL"));
  const doctor = await eventually(async () => {
    const { output } = await succeed(machine, "cluster", "doctor");
    // A relay that is still starting does not change the exit code.
    const others = ALL.filter((n) => n !== machine).join(" and n");
    expect(output).toContain(`relay on n${others}. n${machine} could not be checked.`);
    expect(output.match(/^warn .*/gm)).toEqual(lasting ? [expect.stringMatching(lasting)] : null);
    return output;
  });
  expect(doctor).toContain("Any 1 machine may fail");
  await eventually(() => expectQuietStatus(machine, lasting));
}

async function expectQuietStatus(machine: number, lasting?: RegExp): Promise<void> {
  const { output } = await succeed(machine, "status");
  expect(output.match(/^n\d .* \d+\.\d+\.\d+\S* +ok$/gm), output).toHaveLength(3);
  const usual =
    /^(leader n\d|cluster |last backup|https: .* valid|sealing secret: ok|round trips: (at most|n1–n2) \d|network time of a send: (at most|through n1) \d|node |n\d {2})/;
  const lines = output.trim().split("\n");
  expect(lines.filter((line) => !usual.test(line))).toEqual(
    lasting ? [expect.stringMatching(lasting)] : [],
  );
}

/** Some faults build on the one before. */
const IN_ORDER = { shuffle: false, timeout: 300_000 };
const problem = await whyNoInternet();
if (problem !== undefined) console.warn(`the table of faults is skipped: ${problem}`);

describe.skipIf(problem !== undefined)("P16: reports are true", IN_ORDER, () => {
  beforeAll(async () => {
    net = await SmallInternet.make([...ALL, STRANGER, EMPTY]);
    disks = { n3: dirname(net.server(3).dir), backups: join(net.dir, "share") };
    mkdirSync(disks.backups);
    for (const folder of Object.values(disks))
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=2g,mode=700", "tmpfs", folder]);
    await net.openAuthority();
    await point({ chat: [1] });
    const said = await net.server(1).setUp("init", "--settings", settings());
    for (const n of [2, 3]) await net.server(n).setUp("join", await net.server(1).token());
    await point({ chat: ALL });
    await net.server(STRANGER).setUp("init", "--settings", settings("backups"));
    const owner = { username: "ann", password: PASSWORD };
    const setupToken = /#setup=(\S+)/.exec(said)?.[1];
    await eventually(() => call(1, "Register", { ...owner, setup_token: setupToken }));
    token = (await call(1, "Login", owner)).token;
    const room = { name: "lobby", visibility: "ROOM_VISIBILITY_PUBLIC" };
    roomId = (await call(1, "CreateRoom", room)).room.id;
  }, 300_000);

  afterEach(({ task }) => {
    if (task.result?.state !== "fail") return;
    for (const n of ALL)
      console.error(
        net
          .server(n)
          .log.replace(/.*"(audit|backup)".*\n/g, "")
          .slice(-2_000),
      );
  });

  afterAll(async () => {
    try {
      execFileSync("umount", ["--lazy", ...Object.values(disks)]);
    } finally {
      await net.destroy();
    }
  }, 60_000);

  test("a healthy cluster gets no warning", () => expectNoWarning(1));

  test.for(FAULTS)("$name", async ({ make, mend, says, never, from, statusCode, meanwhile }) => {
    const expectTrue = (report: string) => {
      for (const cause of says) expect(report).toMatch(cause);
      if (never) expect(report).not.toMatch(never);
    };
    const expectFromCommand = async (command: string, exitCode: number) => {
      const { code, output } = await net.server(from.commands).ask(command);
      expectTrue(output);
      expect(code, output).toBe(exitCode);
    };
    const expectFromAll = async () => {
      const reports: string[] = [];
      await eventually(async () => {
        reports.push(await consoleAt(from.console));
        expectTrue(reports.at(-1) ?? "");
      });
      await Promise.all([
        eventually(() => expectFromCommand("status", statusCode ?? 0)),
        eventually(() => expectFromCommand("doctor", 1)),
      ]);
      return reports;
    };
    await make();
    await expectFromAll();
    await restartReporters(from);
    const sinceRestart = await expectFromAll();
    if (never?.test(PROMISE)) expect(sinceRestart.join("\n")).not.toContain(PROMISE);
    await meanwhile?.();
    await mend?.();
  });
});
