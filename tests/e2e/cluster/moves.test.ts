// New addresses, new machines, `reset` and a trial restore, on machines in network namespaces.
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { issue, makeAuthority } from "@parley/tls/issue";
import { describe, expect, type TestContext, test } from "vitest";
import { ParleyProcess } from "../../harness/command.ts";
import { Machines, whyNoMachines } from "../../harness/machines.ts";
import { ManagedServer } from "../../harness/managed-server.ts";
import { printed } from "../../harness/pages.ts";
import { until } from "../../harness/until.ts";

const { address } = Machines;
const SERVICE_USER = 65_534;
const ANN = ["--username", "ann", "--password", "ann's password"];

async function network({ onTestFinished }: TestContext) {
  const machines = await Machines.make([1, 2, 3]);
  const servers: ManagedServer[] = [];
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail")
      for (const one of servers) console.error(one.log.slice(-2_000));
    await Promise.all(servers.map((one) => one.destroy()));
    await machines.destroy();
  });
  const nodeOn = (n: number) => [...machines.on(n), process.execPath];
  const shell = (n: number, script: string) =>
    execFileSync("ip", [...machines.on(n).slice(1), "sh", "-ec", script], { encoding: "utf8" });
  return {
    nodeOn,
    serverOn(n: number) {
      const server = new ManagedServer([], { node: nodeOn(n) });
      servers.push(server);
      return server;
    },
    readdress: (n: number, to: string) =>
      shell(n, `ip addr flush eth0 scope global; ip addr add dev eth0 ${to}`),
    listening: (n: number) =>
      shell(n, "ss -Hltn")
        .match(/\S+:\d+/g)
        ?.sort(),
  };
}

const namesOf = (server: ManagedServer) =>
  new X509Certificate(server.read("certs/node.crt")).subjectAltName;

describe.skipIf(await whyNoMachines())("moves", { timeout: 900_000 }, () => {
  test("members move one by one and all at once, also to IPv6, and find each other again", {
    tags: "extra",
  }, async (context) => {
    const { serverOn, readdress } = await network(context);
    const one = serverOn(1);
    const two = serverOn(2);
    const witness = serverOn(3);
    expect(await one.setUp("init")).toContain("It announces the private address");
    await two.setUp("join", await one.token());
    await witness.setUp("join", await one.token(), "--witness");
    expect((await two.ask("reset")).stderr).toContain("remove-server 2");
    expect((await two.ask("set-address", address(1), "--foreground")).stderr).toContain(
      "Another member",
    );
    const copy = serverOn(3);
    cpSync(two.dir, copy.dir, { recursive: true, filter: (path) => !/\.db|\.tmp/.test(path) });
    expect(await copy.setUp("set-address", `${address(3)}:7401`)).toContain("is a copy");

    readdress(1, `${address(11)}/24`);
    const isTold = async () =>
      (await one.ask("status")).output.includes("no longer on its machine");
    await until(isTold, "the cause");
    await one.kill();
    await one.interrupt(() => one.read("parley.yaml").includes(address(11)), "set-address");
    expect(await one.setUp("set-address")).toMatch(/now at 10.77.0.11:7400.*Any 1 machine/s);
    expect(namesOf(one)).toContain(address(11));
    await until(() => witness.read("addresses.json").includes(address(11)), "the witness's note");
    readdress(3, `${address(13)}/24`);
    expect(await witness.setUp("set-address")).toMatch(/now at 10.77.0.13:7400.*Any 1 machine/s);
    expect(namesOf(witness)).toContain(address(13));
    expect(await two.ask("verify")).toMatchObject({ code: 0 });

    const all = [one, two, witness];
    await Promise.all(all.map((server) => server.kill()));
    const moves = all.map((server, at) => {
      readdress(at + 1, `fd00::${at + 1}/64 nodad`);
      return server.setUp(
        "set-address",
        `fd00::${at + 1}`,
        "--peers",
        "1=fd00::1,2=fd00::2,3=fd00::3",
      );
    });
    expect(await moves[1]).not.toContain("#setup=");
    for (const said of await Promise.all(moves))
      expect(said).toMatch(/IPv6 and IPv4.*Any 1 machine/s);
    expect(await two.ask("verify")).toMatchObject({ code: 0 });

    // The leader dies after it has added its successor.
    const status = await one.ask("status", "--json");
    const isOneLeading = /"leader_?id": ?"?1/i.test(status.stdout);
    const leader = isOneLeading ? one : two;
    const next = serverOn(3);
    const joining = [
      "join",
      await one.token(),
      "--listen",
      "[fd00::3]:7402",
      "--replace",
      isOneLeading ? "1" : "2",
    ];
    expect(await next.setUp(...joining, "--replica")).toContain("only a voter");
    const [replaced] = await Promise.all([
      next.setUp(...joining),
      until(() => all.some(({ log }) => log.includes("adding server 4")), "the successor").then(
        () => leader.kill(),
      ),
    ]);
    expect(replaced).toMatch(/as a voter.*has 3 voters/s);
    expect((await next.ask("remove-server", "3")).stdout).toContain(
      "2 voters. No machine may fail",
    );
  });

  test("with IPv6 alone, a mistaken init is undone, and a lone chat moves to that machine", {
    tags: "extra",
  }, async (context) => {
    const { serverOn, readdress } = await network(context);
    for (const n of [1, 2]) readdress(n, `2001:db8::${n}/64 nodad`);
    const old = serverOn(1);
    const next = serverOn(2);
    const [said] = await Promise.all([old.setUp("init"), next.setUp("init")]);
    expect(said).toContain("https://[2001:db8::1]:8400/");
    const token = await old.token();
    expect((await next.ask("reset")).stderr).toContain("still running");
    expect(await next.setUp("join", token)).toContain("parley cluster reset");

    // This is what a reset leaves that is killed after its first file.
    const files = readdirSync(next.dir);
    mkdirSync(join(next.dir, "unfinished-reset"));
    renameSync(join(next.dir, "parley.yaml"), join(next.dir, "unfinished-reset/parley.yaml"));
    expect(await next.setUp("init")).toContain("unfinished `parley cluster reset`");
    const [aside = ""] = /\S+reset-\S+Z/.exec((await next.ask("reset")).stdout) ?? [];
    expect(readdirSync(aside)).toEqual(files);
    expect((await next.run("cluster", "reset", "--data", dirname(next.dir))).code).toBe(2);

    expect(await next.setUp("join", token, "--replace", "7")).toContain("has no server 7");
    await next.interrupt("parley.db", "join", token, "--replace", "1");
    expect(await next.setUp("join", token, "--replace", "1")).toMatch(
      /as a voter.*1 is removed.*has 1 voter\./s,
    );
    await old.kill();
    expect(await old.ask("reset")).toMatchObject({ code: 0 });
    expect(await next.restart()).toContain("has 1 voter.");
  });

  test("P10: a private server opens only what it is told to, and a trial beside it disturbs nothing", async (context) => {
    const { serverOn, nodeOn, listening } = await network(context);
    const live = serverOn(1);
    const home = dirname(live.dir);
    const authority = await makeAuthority("outer", { days: 9 });
    const pair = await issue(authority, { role: "node", name: "1" }, ["chat.example.org"], {
      days: 9,
    });
    writeFileSync(join(home, "crt"), pair.certificate);
    writeFileSync(join(home, "key"), pair.key);
    const settings = {
      https: { domain: "chat.example.org", certificate_file: "crt", key_file: "key" },
      backup: { to: join(home, "backups") },
      limits: { sends_burst: 777 },
    };
    writeFileSync(join(home, "s.yaml"), JSON.stringify(settings));
    const said = await live.setUp(
      "init",
      "--listen",
      address(1),
      "--settings",
      join(home, "s.yaml"),
    );
    expect(said).toContain("--listen-https 0.0.0.0");
    const privately = (...ports: number[]) => ports.map((port) => `${address(1)}:${port}`);
    expect(listening(1)).toEqual(privately(443, 7400, 80, 8400));
    expect((await live.ask("set-address", address(99), "--foreground")).stderr).toContain(
      "Writes may stop until server 1 is back",
    );
    const moved = await live.setUp("set-address", address(99), "--listen-https", "0.0.0.0");
    expect(moved).toContain("a NAT must forward");
    const ports = ["0.0.0.0:443", "0.0.0.0:80", ...privately(7400, 8400)];
    expect(listening(1)).toEqual(ports);
    expect(Buffer.from((await live.token()).slice(8), "base64url").toString()).toContain(
      address(99),
    );
    expect((await live.ask("status")).output).not.toContain("no longer on");

    const [, setup = ""] = /#setup=(\S+)/.exec(moved) ?? [];
    const atLive = ["--server", `${address(1)}:7400`, "--ca", join(live.dir, "certs/ca.crt")];
    expect(await live.run("register", ...ANN, ...atLive, `--setup-token=${setup}`)).toMatchObject({
      code: 0,
    });
    const rootHome = join(home, "root");
    mkdirSync(rootHome, { mode: 0o700 });
    await live.run("backup", join(rootHome, "chat.backup"), "--data", live.dir);
    writeFileSync(join(rootHome, "sealing.secret"), live.read("sealing.secret"));
    chmodSync(home, 0o1777);
    execFileSync("chown", ["-R", `${SERVICE_USER}:${SERVICE_USER}`, live.dir]);
    const liveFiles = () =>
      ["parley.yaml", "settings.yaml", "certs/node.crt"].map((it) => live.read(it));
    const before = liveFiles();
    const command = printed("docs/operating/restore.md", "Try a restore with one command");
    const trial = new ParleyProcess([...command.trim().split(" ").slice(1), "--data", live.dir], {
      node: nodeOn(1),
      cwd: rootHome,
      env: { HOME: rootHome, TMPDIR: home },
    });
    context.onTestFinished(() => trial.end("SIGKILL"));
    await until(
      () => trial.output.includes("Ctrl-C") || trial.child.exitCode !== null,
      "the trial",
    );
    const [flags, folder = ""] =
      /--server \S+ --ca (\S+)\/certs\S+/.exec(trial.output) ?? expect.fail(trial.output);
    expect(trial.output).not.toContain("sealing secret");
    expect(listening(1)).toEqual([...ports, "127.0.0.1:7500", "127.0.0.1:8500"]);
    expect(await live.run("login", ...ANN, ...flags.split(" "))).toMatchObject({ code: 0 });
    expect(statSync(join(folder, "parley.db"))).toMatchObject({
      uid: SERVICE_USER,
      gid: SERVICE_USER,
    });
    const stranger = await live.run("register", ...ANN.with(1, "eve"), ...flags.split(" "));
    expect(stranger.stderr).toContain("invite");
    expect((await live.run("status", "--data", folder)).stdout).toContain("trial restore");
    expect(readFileSync(join(folder, "settings.yaml"), "utf8")).toMatch(/^"limits".*777.*\n$/);
    await trial.end("SIGKILL");
    await until(() => !existsSync(folder), "the end of its copy");
    expect(liveFiles()).toEqual(before);
    expect(await live.run("login", ...ANN, ...atLive)).toMatchObject({ code: 0 });

    expect(await live.setUp("set-address")).toContain("run this as that user");
    const { output } = await live.ask("reset");
    const [aside] = /\S+reset-\S+Z/.exec(output) ?? expect.fail(output);
    expect(statSync(aside).uid).toBe(SERVICE_USER);
  });
});
