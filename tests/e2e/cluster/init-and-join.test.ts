// `parley cluster init` and `join` on loopback addresses. The browser's tests have ACME.
import { randomInt, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { askNode } from "@parley/command/operating";
import { formatJoinToken, parseJoinToken } from "@parley/config/managed";
import { listenOn } from "@parley/platform/listen";
import { handshake } from "@parley/tls";
import { certify, issue, makeAuthority, publicKeyOf, readAuthority } from "@parley/tls/issue";
import { describe, expect, type TestContext, test } from "vitest";
import { Crowd } from "../../harness/crowd.ts";
import { ManagedServer } from "../../harness/managed-server.ts";
import { udpAddressesOf } from "../../harness/udp-ports.ts";
import { until } from "../../harness/until.ts";

const DOMAIN = "chat.example.org";
const DAY_MS = 24 * 60 * 60 * 1_000;

function machines({ onTestFinished }: TestContext) {
  const network = `127.${randomInt(1, 255)}.${randomInt(256)}.`;
  const made: ManagedServer[] = [];
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") for (const one of made) console.error(one.log.slice(-2_000));
    await Promise.all(made.map((one) => one.destroy()));
  });
  const machine = (n: number) => {
    made.push(new ManagedServer(["--listen", `${network}${n}:7400`]));
    return made.at(-1) as ManagedServer;
  };
  return { machine, host: (n: number) => network + n };
}

const tokenIn = (said: string) => /parley cluster join (\S+)/.exec(said)?.[1] ?? said;

async function statusAt(server: ManagedServer) {
  const { stdout, code } = await server.ask("status", "--json");
  return code === 0 ? JSON.parse(stdout) : { members: [] };
}

/** Beside its folder. */
function save(server: ManagedServer, name: string, text: string): string {
  writeFileSync(join(server.dir, "..", name), text);
  return join(server.dir, "..", name);
}

describe.runIf(process.platform === "linux")("init and join", { timeout: 900_000 }, () => {
  test("P6, P8: one server grows to three under writers, and any of them admits the next", async (context) => {
    const { machine, host } = machines(context);
    const [one, two, three] = [machine(1), machine(2), machine(3)];
    const said = await one.setUp("init");
    expect(said).toContain(`https://${host(1)}:8400/`);
    const tls = { ca: one.read("certs/ca.crt") };
    const few = { writers: 1, subscribers: 1, rooms: 1 };
    const crowd = await Crowd.gather({ servers: [`${host(1)}:7400`], tls, ...few });
    context.onTestFinished(() => crowd.close());

    expect(await two.setUp("join", tokenIn(said))).toMatch(
      /votes once another.*has 1 voter\. No machine may fail/s,
    );
    expect(await three.setUp("join", await two.token())).toMatch(
      /as a voter.*3 voters\. Any 1 machine may fail/s,
    );
    await until(() => one.read("parley.yaml").includes(host(3)), "the first to know the third");
    expect(said).toContain("UDP port 3478");
    const relaying = "ok   calls: This machine reaches the relay on n1, n2 and n3.";
    await until(async () => (await two.ask("doctor")).output.includes(relaying), relaying);
    await crowd.progress(10);
    await one.kill();
    const written = crowd.acknowledged.length;
    await until(() => crowd.acknowledged.length > written + 5, "writes without the first");
    expect(await three.token()).toMatch(/^parley1_[\w-]+$/);
    await crowd.finishWriting();
    expect(crowd.errors).toEqual([]);

    // Without its files, the first joins like any other.
    const rejoin = ["cluster", "rejoin", "--id", "1", "--config", join(one.dir, "parley.yaml")];
    expect(await one.run(...rejoin)).toMatchObject({ code: 0 });
    await one.restart();
    const isWell = ({ healthy }: { healthy: boolean }) => healthy;
    await until(
      async () => (await statusAt(one)).members.filter(isWell).length === 3,
      "its return",
    );
  });

  test("each slip gets a sentence, and running the command again finishes the job", {
    tags: "extra",
  }, async (context) => {
    const { machine, host } = machines(context);
    const [one, two, three, other] = [machine(1), machine(2), machine(3), machine(9)];
    const taken = createServer();
    await listenOn(taken, { host: host(1), port: 8400 });
    expect(await one.setUp("init")).toMatch(/Can't listen on .*:8400\. Stop the program/);
    taken.close();
    await one.interrupt("certs/ca.crt", "init");
    const key = one.read("certs/ca.key");
    const token = tokenIn(await one.setUp("init"));
    expect(await one.restart()).toContain("Server 1 is running");
    expect(one.read("certs/ca.key")).toBe(key);

    const foreign = tokenIn(await other.setUp("init"));
    const parts = parseJoinToken(token) ?? expect.fail(token);
    const [revoked, expired] = [
      await one.token(),
      (await one.ask("token", "--ttl", "1s")).stdout.trim(),
    ];
    expect((await one.ask("revoke-tokens", revoked)).stdout).toBe("Revoked 1 unused token.\n");
    for (const [words, sentence] of [
      [[token.slice(0, -5)], "not a whole join token"],
      [[revoked], "has expired, or was revoked"],
      [[formatJoinToken({ ...parts, members: [`${host(9)}:7400`] })], "of another cluster"],
      [[formatJoinToken({ ...parts, members: [`${host(8)}:7400`] })], "No member answers"],
      [[token, "--advertise", host(7)], "Open that port in the firewall"],
      [[expired], "has expired, or was revoked"],
    ] as const)
      expect(await two.setUp("join", ...words)).toContain(sentence);
    expect(await other.setUp("join", token)).toContain("has a server of another cluster");
    mkdirSync(three.dir);
    writeFileSync(join(three.dir, "thesis.pdf"), "");
    expect(await three.setUp("join", foreign)).toContain("is not empty: it has thesis.pdf");
    expect(readdirSync(three.dir)).toEqual(["thesis.pdf"]);

    const rival = machine(4);
    const both = await Promise.all([two.setUp("join", token), rival.setUp("join", token)]);
    expect(both.filter((said) => said.includes("Server 2 has used this join token"))).toHaveLength(
      1,
    );
    const winner = both[0]?.includes("has used") ? rival : two;
    expect(await winner.restart()).toContain("Server 2 has joined");
    expect(await winner.setUp("join", token, "--advertise", host(7))).toContain("set up already");
    expect(await winner.setUp("init")).toContain("that `init` did not make");
    const [halting, its] = [machine(6), await one.token()];
    for (const file of ["certs/node.key", "certs/node.crt", "parley.db"])
      await halting.interrupt(file, "join", its);
    expect(await halting.setUp("join", its)).toContain("Server 3 has joined");
    const late = new ManagedServer(["--listen", host(5)], {
      node: ["faketime", "-f", "+1h", process.execPath],
    });
    context.onTestFinished(() => late.destroy());
    if (existsSync("/usr/bin/faketime"))
      expect(await late.setUp("join", await one.token())).toContain("60 minutes ahead");
  });

  test("P6: three and two witnesses survive any two, renew their certificates, and share settings", {
    tags: "extra",
  }, async (context) => {
    const { machine, host } = machines(context);
    const [one, two, three, four, five] = [
      machine(1),
      machine(2),
      machine(3),
      machine(4),
      machine(5),
    ];
    await one.setUp("init");
    const tokens = [await one.token(), await one.token()];
    await Promise.all([two.setUp("join", tokens[0] ?? ""), three.setUp("join", tokens[1] ?? "")]);
    expect(await four.setUp("join", await one.token(), "--witness")).toContain(
      "is ready as a witness",
    );
    expect(await five.setUp("join", await one.token(), "--witness")).toContain(
      "Any 2 machines may fail",
    );
    expect(udpAddressesOf(`${host(2)}:7400`)).toEqual([expect.stringContaining(`${host(2)}:`)]);
    expect(udpAddressesOf(`${host(4)}:7400`)).toEqual([]);

    const outer = await makeAuthority("outer", { days: 9 });
    const pair = await issue(outer, { role: "node", name: "1" }, [DOMAIN, `*.${DOMAIN}`], {
      days: 9,
    });
    save(one, "own.crt", pair.certificate);
    save(one, "own.key", pair.key);
    const https = `https: {domain: ${DOMAIN}, port: 8443, redirect_port: 8080, certificate_file: own.crt, key_file: own.key}`;
    const apply = async (yaml: string) =>
      (await two.ask("apply-settings", save(one, "s.yaml", yaml))).output;
    expect(await apply(https.replace(DOMAIN, "other.org"))).toMatch(
      /Nothing was changed.*not for other.org/,
    );
    expect(await apply("mail: {hots: x}")).toMatch(/Nothing was changed. line 1.*"hots" is not a/s);
    expect(await apply(https)).toContain("one at a time");
    const isTrusted = async (n: number, port = 8443) => {
      const met = await handshake(
        `${host(n)}:${port}`,
        { servername: DOMAIN, ca: outer.certificate },
        2_000,
      );
      return typeof met !== "string" && met.errorCode === undefined;
    };
    for (const n of [1, 2, 3]) await until(() => isTrusted(n), `the new settings at ${n}`);
    const moved = await fetch(`http://${host(3)}:8080/r/1?a=b`, { redirect: "manual" });
    expect(moved.headers.get("location")).toBe(`https://${DOMAIN}:8443/r/1?a=b`);

    // Settings that stop a server from starting go no further. Any server may be the first to try.
    const taken = [1, 2, 3].map(() => createServer());
    const freePorts = () => {
      for (const server of taken) server.close();
    };
    context.onTestFinished(freePorts);
    for (const [at, server] of taken.entries())
      await listenOn(server, { host: host(at + 1), port: 8444 });
    expect(await apply("")).toContain("would remove the settings of https");
    const moving = (await three.ask("show-settings")).stdout.replace("8443", "8444");
    expect(await two.ask("apply-settings", save(one, "s.yaml", moving))).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/n\d: .*new ones failed: .*8444.*not in effect/s),
    });
    await until(async () => {
      const { output } = await three.ask("status");
      return (
        /new ones failed: .*8444/.test(output) && output.match(/they failed on/g)?.length === 2
      );
    }, "one server to report its failure, and two to hold back");
    for (const n of [1, 2, 3]) await until(() => isTrusted(n), `the previous settings at ${n}`);
    freePorts();
    await apply(moving);
    for (const n of [1, 2, 3]) await until(() => isTrusted(n, 8444), `the second try at ${n}`);

    const backup = join(one.dir, "../chat.backup");
    expect((await one.run("backup", backup, "--data", two.dir)).code).toBe(0);
    const files = [
      backup,
      ...readdirSync(four.dir, { recursive: true, withFileTypes: true })
        .filter((file) => file.isFile())
        .map((file) => join(file.parentPath, file.name)),
    ];
    const held = files.map((file) => readFileSync(file, "latin1")).join();
    for (const secret of [one.read("sealing.secret"), one.read("certs/ca.key"), pair.key])
      expect(held).not.toContain(
        secret
          .trim()
          .split("\n")
          .at(secret.includes("BEGIN") ? 1 : 0),
      );

    const authority = await readAuthority(one.read("certs/ca.crt"), one.read("certs/ca.key"));
    for (const [server, n] of [
      [one, 1],
      [four, 4],
    ] as const) {
      const subject = {
        role: "node",
        name: `${n}`,
        hosts: [host(n)],
        publicKey: publicKeyOf(server.read("certs/node.key")),
      } as const;
      const old = await certify(authority, subject, {
        days: 365,
        fromMs: Date.now() - 300 * DAY_MS,
      });
      writeFileSync(join(server.dir, "certs/node.crt"), old);
      await server.restart();
      const { validToDate } = new X509Certificate(server.read("certs/node.crt"));
      expect(validToDate.getTime()).toBeGreaterThan(Date.now() + 360 * DAY_MS);
    }
    await until(
      async () =>
        (await statusAt(three)).members.filter((it: { ready: boolean }) => it.ready).length === 5,
      "all five",
    );
    await until(async () => (await three.ask("verify")).code === 0, "equal chats");
    await Promise.all([one.kill(), two.kill()]);
    await until(async () => (await three.ask("token")).code === 0, "a write with one data node");
  });

  test("P1: a backup becomes a cluster on new machines, with the old one's settings", {
    tags: "extra",
  }, async (context) => {
    const { machine, host } = machines(context);
    const [old, fresh, next] = [machine(1), machine(2), machine(3)];
    const token = tokenIn(
      await old.setUp("init", "--settings", save(old, "s.yaml", "push: {enabled: false}")),
    );
    const as = (server: ManagedServer, n: number) => [
      "--server",
      `${host(n)}:7400`,
      "--ca",
      join(server.dir, "certs/ca.crt"),
      "--username",
      "ann",
      "--password",
      "ann's password",
    ];
    expect((await old.run("register", ...as(old, 1))).code).toBe(0);
    const backup = join(old.dir, "../chat.backup");
    expect((await old.run("backup", backup, "--data", old.dir)).code).toBe(0);
    await old.kill();

    expect(await fresh.setUp("init", "--restore", `${backup}.typo`)).toContain("doesn't exist");
    expect(() => fresh.read("certs/ca.crt")).toThrow("ENOENT");
    expect(await fresh.setUp("init", "--restore", backup)).toContain("Nothing was restored");
    const said = await fresh.setUp(
      "init",
      "--restore",
      backup,
      "--sealing-secret",
      join(old.dir, "sealing.secret"),
    );
    expect(said).toMatch(/goes back to.*The chat is at/s);
    expect(
      await fresh.ask("init", "--foreground", "--restore", backup, "--end-sign-ins"),
    ).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("parley cluster reset"),
    });
    await until(
      () => fresh.log.includes("restarting with the new shared settings"),
      "the old settings",
    );
    const { secret } = parseJoinToken(token) ?? expect.fail(token);
    const parts = parseJoinToken(tokenIn(said)) ?? expect.fail(said);
    await until(
      async () => (await fresh.ask("show-settings")).stdout.includes("enabled: false"),
      "its restart",
    );
    expect(await next.setUp("join", formatJoinToken({ ...parts, secret }))).toContain(
      "was revoked",
    );
    expect(await next.setUp("join", tokenIn(said), "--replica")).toContain("as a read replica");
    expect(next.read("settings.yaml")).toContain("enabled: false");
    expect((await next.run("login", ...as(next, 3))).code).toBe(0);

    const [ca, cert, key] = ["ca.crt", "node.crt", "node.key"].map((it) =>
      next.read(`certs/${it}`),
    );
    const [request, tls] = [{ publicKey: publicKeyOf(key ?? "") }, { ca, cert, key }];
    const renew = () =>
      askNode(`${host(2)}:7400`, "renewCertificate", request, { tls, timeoutMs: 30_000 });
    await renew();
    expect((await fresh.ask("remove-server", "2")).code).toBe(0);
    await until(
      () =>
        renew().then(
          () => false,
          ({ reason }) => reason === "CERTIFICATE_REFUSED",
        ),
      "the refusal",
    );
    await next.restart();
    expect(next.log).toContain("was removed");
  });
});
