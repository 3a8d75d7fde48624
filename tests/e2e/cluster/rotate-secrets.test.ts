// `parley cluster rotate-secrets` and `order-certificates` on real servers.
// @module-tag extra
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { connect } from "node:http2";
import { join } from "node:path";
import { askNode } from "@parley/command/operating";
import { ServerFolder } from "@parley/config/managed";
import { publicKeyOf } from "@parley/tls/issue";
import { certifyOperator } from "@parley/tls/managed";
import { describe, expect, test } from "vitest";
import { Crowd } from "../../harness/crowd.ts";
import { Machines } from "../../harness/machines.ts";
import { ManagedServer } from "../../harness/managed-server.ts";
import { DIRECTORY, DOMAIN, SmallInternet, whyNoInternet } from "../../harness/small-internet.ts";
import { until } from "../../harness/until.ts";

describe.runIf(process.platform === "linux")("new secrets", { timeout: 900_000 }, () => {
  test("P10: a rotation outlasts its command and its leader, and the old disk then opens nothing", async (context) => {
    const network = `127.${randomInt(1, 255)}.${randomInt(256)}.`;
    const address = (n: number) => `${network}${n}:7400`;
    const machine = (n: number) => {
      const server = new ManagedServer(["--listen", address(n)]);
      context.onTestFinished(async ({ task }) => {
        if (task.result?.state === "fail") console.error(server.log.slice(-2_500));
        await server.destroy();
      });
      return server;
    };
    const one = machine(1);
    const two = machine(2);
    const witness = machine(3);
    const spare = machine(4);
    const beside = (name: string) => join(one.dir, "..", name);
    writeFileSync(beside("s.yaml"), "push: {enabled: false}");
    await one.setUp("init", "--settings", beside("s.yaml"));
    await two.setUp("join", await one.token());
    await witness.setUp("join", await one.token(), "--witness");
    const few = { writers: 1, subscribers: 1, rooms: 1 };
    const tls = { ca: two.read("certs/ca.crt") };
    const crowd = await Crowd.gather({ servers: [address(2)], tls, ...few });
    context.onTestFinished(() => crowd.close());
    await two.run("backup", beside("before.backup"), "--data", two.dir);
    const lost = new ServerFolder(beside("lost"));
    for (const name of ["certs", "sealing.secret"])
      cpSync(join(two.dir, name), join(lost.path, name), { recursive: true });
    const { certificate: cert, key } = await certifyOperator(lost, "former");
    const open = connect(`https://${address(2)}`, { ...tls, cert, key }).on("error", () => {});
    await once(open, "remoteSettings");

    // The witness can't write this file, so the first step does not end.
    const blocked = join(witness.dir, "certs/rotation.json");
    mkdirSync(blocked);
    const impatient = await two.ask("rotate-secrets", "--wait", "1");
    expect(impatient).toMatchObject({
      code: 1,
      output: expect.stringContaining("not replaced yet"),
    });
    await until(
      async () => (await two.ask("status")).output.includes("waits for server 3"),
      "the reason",
    );
    const asNode = {
      tls: { ...tls, cert: lost.read("certificate"), key: lost.read("key") },
      timeoutMs: 30_000,
    };
    const renewal = askNode(
      address(2),
      "renewCertificate",
      { publicKey: publicKeyOf(key) },
      asNode,
    );
    await expect(renewal).rejects.toThrow("replacing its secrets");
    await one.kill();
    rmdirSync(blocked);
    const [rotated] = await Promise.all([
      two.ask("rotate-secrets", "--timeout", "60"),
      one.restart(),
    ]);
    expect(rotated, rotated.output).toMatchObject({ code: 0 });

    const written = crowd.acknowledged.length;
    await until(() => crowd.acknowledged.length > written + 3, "further writes");
    await crowd.finishWriting();
    expect(crowd.errors).toEqual([]);
    await until(() => open.destroyed, "the end of the former operator's connection");
    const asFormer = { tls: { ca: two.read("certs/ca.crt"), cert, key }, timeoutMs: 30_000 };
    for (const n of [1, 2, 3])
      await expect(askNode(address(n), "getSettings", {}, asFormer)).rejects.toThrow(
        "not this cluster's authority",
      );
    expect(two.read("certs/node.key")).not.toBe(lost.read("key"));
    expect(existsSync(join(witness.dir, "certs/ca.key"))).toBe(false);
    const isWell = { healthy: true, problems: [], differingSettings: [] };
    const { certificate, key: newKey } = await certifyOperator(
      new ServerFolder(one.dir),
      "present",
    );
    const asPresent = { ...asFormer, tls: { ...asFormer.tls, cert: certificate, key: newKey } };
    for (const n of [1, 2])
      await expect
        .poll(() => askNode(address(n), "status", {}, asPresent))
        .toMatchObject({ members: [isWell, isWell, isWell] });
    // As in a container, it starts by its first command, whose token names the old authority.
    expect(await witness.restart()).toContain("Server 3 has joined");
    expect(await machine(5).setUp("join", await two.token())).toContain("Server 4 has joined");

    await two.run("backup", beside("after.backup"), "--data", two.dir);
    const restore = (backup: string, folder: string) =>
      spare.setUp(
        "init",
        "--restore",
        beside(backup),
        "--sealing-secret",
        join(folder, "sealing.secret"),
      );
    expect(await restore("after.backup", lost.path)).toContain("Nothing was restored");
    expect(await restore("before.backup", two.dir)).toContain("The chat is at");
    expect(spare.log).toContain("Run `parley cluster rotate-secrets`");
    expect(spare.read("settings.yaml")).toContain("enabled: false");
    const warnsOfKeys = async () => /^warn secrets: /m.test((await spare.ask("doctor")).output);
    await until(warnsOfKeys, "a warning of the restored keys");
    await until(async () => (await spare.ask("rotate-secrets")).code === 0, "another rotation");
    await until(async () => !(await warnsOfKeys()), "the warning to end");
  });

  test("DNS records may come first, and a rotation replaces and revokes the HTTPS keys", async (context) => {
    const why = await whyNoInternet();
    context.skip(why !== undefined, why);
    const net = await SmallInternet.make([1, 2, 3]);
    const one = net.server(1);
    context.onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") console.error(one.log.slice(-5_000));
      await net.destroy();
    });
    await net.openAuthority();
    await net.point(DOMAIN, [2, 1]);
    const settings = net.save("s.yaml", `https: {acme: {directory: "${DIRECTORY}"}}`);
    await one.setUp("init", "--domain", DOMAIN, "--settings", settings);
    await until(() => one.log.includes("Let that machine join"), "the order to wait");
    const early = await one.ask("order-certificates");
    expect(early).toMatchObject({
      code: 1,
      output: expect.stringContaining("The next order follows"),
    });
    await net.server(2).setUp("join", await one.token());
    await until(() => one.log.match(/got a certificate/g)?.length === 3, "all certificates");
    const serial = async (n = 1) => {
      const via = ["--resolve", `${DOMAIN}:443:${Machines.address(n)}`];
      const { stdout } = await net.curl(...via, "-w", "%{certs}", `https://${DOMAIN}/livez`);
      return /^Serial Number:(.+)/m.exec(stdout)?.[1] ?? expect.fail("no trusted certificate");
    };
    const first = await serial();
    expect((await one.ask("order-certificates")).output).toContain("No certificate");
    const forced = await one.ask("order-certificates", "--force");
    expect(forced.code, forced.output).toBe(0);
    expect(forced.output.match(/has a new certificate/g)).toHaveLength(3);
    const before = await serial();
    expect(before).not.toBe(first);
    const backup = join(net.dir, "before.backup");
    await one.run("backup", backup, "--data", one.dir);

    const rotated = await net.server(2).ask("rotate-secrets");
    expect(rotated).toMatchObject({
      code: 0,
      output: expect.stringContaining("ACME account are new"),
    });
    expect(await serial()).not.toBe(before);
    expect(one.log.match(/revoked the old/g)).toHaveLength(4);

    // The backup has the revoked certificates, and the deactivated account.
    await Promise.all([one.kill(), net.server(2).kill()]);
    for (const name of [DOMAIN, `n1.${DOMAIN}`]) await net.point(name, [3]);
    const restored = net.server(3);
    await restored.setUp(
      "init",
      "--restore",
      backup,
      "--sealing-secret",
      join(one.dir, "sealing.secret"),
    );
    await until(() => restored.log.includes(`got a certificate for ${DOMAIN}`), "a certificate");
    expect(await serial(3)).not.toBe(before);
  });
});
