// What `status`, the overview and the metrics say of the outside, with three real servers.
import { newSecret, ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { TOTP } from "otpauth";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_SWIFT, Swift } from "../../../packages/backup/test/swift.ts";
import { MAIL_PASSWORD, MailServer, WebServer } from "../../harness/outside.ts";
import { CLIENT_SECRET, TestProvider } from "../../harness/provider.ts";
import { JoiningServer } from "../../harness/server-process.ts";
import { statusOf, untilNewestStateVersion, untilStatusOf } from "../../harness/status.ts";
import { IDS, type Id, ThreeServers } from "../../harness/three-servers.ts";
import { until } from "../../harness/until.ts";

const OWNER = { username: "ann", password: "a long password" };
const SECRETS = {
  PARLEY_MAIL_PASSWORD: MAIL_PASSWORD,
  PARLEY_SIGN_ON_SECRET: CLIENT_SECRET,
  PARLEY_SEALING_SECRET: "the right one",
};
/** A probe is repeated after half a minute at the latest. */
const PROBED = { timeout: 90_000, interval: 1_000 };

const [mail, app, swift] = [new MailServer(), new WebServer(), new Swift()];
let provider: TestProvider;
let three: ThreeServers;
let owner: ParleyClient;

/** As a follower or the leader sees it, which must not matter. */
async function health(kind: string, id: Id = 2) {
  return (await untilStatusOf(three.grpc(id))).dependencies.find((one) => one.kind === kind);
}
const isFailing = async (kind: string) => ((await health(kind))?.failingSinceMs ?? 0) > 0;

async function status(): Promise<string> {
  const { code, stdout } = await three.run("status");
  expect(code).toBe(0);
  return stdout;
}

async function restart(id: Id, secrets: object = {}): Promise<void> {
  await three.start(id, { ...SECRETS, ...secrets });
  await until(() => three.isReady(id), `node ${id}`);
}

describe.runIf(HAS_SWIFT)("the health of what a cluster depends on", () => {
  beforeAll(async () => {
    [provider, three] = [await TestProvider.start(), await ThreeServers.prepare()];
    provider.serve(`http://${three.http(1)}`);
    three.configure({
      mail: await mail.start(),
      files: { bucket: "s3://chat/files", ...(await swift.startWithBucket(three.dir, "chat")) },
      sign_on: { issuer: provider.issuer, client_id: "parley" },
      apps: { allow_networks: ["127.0.0.1"] },
    });
    await Promise.all(IDS.map((id) => restart(id)));
    await untilNewestStateVersion(IDS.map((id) => three.grpc(id)));
    owner = new ParleyClient({ servers: three.grpc(1), transport: grpcTransport() });
    await owner.start();
    await owner.register(OWNER);
  });

  afterAll(async () => {
    await owner?.close();
    await three?.close();
    for (const service of [mail, app, swift]) service.stop();
    provider?.close();
  });

  test("an outage of each shows with its error and backlog, and so does its end", async () => {
    const kinds = ["bucket", "identity_provider", "mail", "app"];
    const botId = (await owner.call("createBot", { name: "deploy" })).account?.id ?? 0;
    await owner.call("updateBot", {
      botId,
      requestUrl: await app.start(),
      signingSecret: newSecret(),
    });
    const roomId = (await owner.call("createRoom", { name: "ops", visibility: 1 })).room?.id ?? 0;
    await owner.call("inviteMember", { roomId, username: "deploy" });
    const works = async (kind: string) => ((await health(kind))?.lastSuccessMs ?? 0) > 0;
    for (const kind of kinds) await expect.poll(() => works(kind), PROBED).toBe(true);
    const working = async () => (await status()).match(/^.*: ok · last success/gm);
    await expect.poll(working, PROBED).toHaveLength(kinds.length + 1);
    // The event of the bot's joining must be acknowledged in the log, or it would wait too.
    await owner.send(roomId, "hello");
    await expect.poll(() => app.events.length, PROBED).toBeGreaterThan(0);
    await expect.poll(async () => (await health("app"))?.backlog ?? 0, PROBED).toBe(0);

    // Nobody uploads a file or signs in, so only the probes can find those two.
    swift.fault = { kind: "vanish", afterBytes: 0 };
    provider.before = () => "down";
    mail.fault = "down";
    app.status = 500;
    for (const body of ["one", "two"]) await owner.send(roomId, body);
    await owner.call("createAccount", { username: "bo", email: "bo@a.org", secret: newSecret() });
    await owner.call("mailLink", { username: "bo" });
    for (const kind of kinds) await expect.poll(() => isFailing(kind), PROBED).toBe(true);
    await expect.poll(status, PROBED).toMatch(/^mail server: failing for .* · 1 waiting\n.*421/m);
    await expect
      .poll(status, PROBED)
      .toMatch(/^bucket: failing for .*\n {2}last error .*s3:\/\/chat\/files/m);
    await expect
      .poll(status, PROBED)
      .toMatch(/^identity provider: failing for .*\n.*doesn't answer/m);
    await expect
      .poll(status, PROBED)
      .toMatch(/^app deploy \(bot \d+\): failing .* · 2 waiting\n.*status 500/m);
    const failing = async () => {
      const { dependencies } = await owner.call("getOverview");
      return dependencies.filter(({ failingSinceMs }) => failingSinceMs > 0);
    };
    await expect.poll(failing, PROBED).toHaveLength(4);
    const metrics = async () =>
      (await Promise.all(IDS.map((id) => three.get(id, "/metrics")))).join();
    for (const line of [
      'parley_dependency_up{kind="bucket"} 0',
      `parley_dependency_backlog{kind="app",bot="${botId}"} 2`,
      'parley_job_waiting_tasks{name="mail"} 1',
      'parley_job_waiting_tasks{name="apps"} 2',
    ]) {
      await expect.poll(metrics).toContain(line);
    }
    expect(await metrics()).not.toContain("deploy");

    swift.fault = mail.fault = undefined;
    provider.before = () => {};
    app.status = 200;
    for (const kind of kinds) await expect.poll(() => isFailing(kind), PROBED).toBe(false);
    await expect.poll(status, PROBED).toMatch(/^bucket: ok .*\n {2}last error/m);
  }, 300_000);

  test("a refused login shows from the start, and no probe repeats or ends it", async () => {
    await restart(3, { PARLEY_MAIL_PASSWORD: "a slip" });
    await expect.poll(status, PROBED).toMatch(/^mail server: failing .*\n.* on n3: .*the login/m);
    const { lastSuccessMs = 0 } = (await health("mail", 3)) ?? {};
    const { logins } = mail;
    await until(async () => (await health("mail", 3))?.lastSuccessMs !== lastSuccessMs, "a probe");
    expect([await isFailing("mail"), mail.logins]).toEqual([true, logins]);
    await restart(3);
    await expect.poll(() => isFailing("mail"), PROBED).toBe(false);
  });

  test("a node with a wrong sealing secret says so, with and without second factors", {
    tags: "extra",
  }, async () => {
    const secret = "A234".repeat(8);
    const factor = { ...OWNER, secret, code: new TOTP({ secret }).generate() };
    const startWrong = async (advice: string) => {
      await restart(3, { PARLEY_SEALING_SECRET: "a slip" });
      await until(() => three.servers[3].says(advice), "its complaint");
      await expect.poll(status, PROBED).toMatch(/^sealing secret: failing .*\n.* on n3: /m);
    };
    await startWrong("not that of most servers");
    const headers = { "content-type": "application/json" };
    const request = { method: "POST", headers, body: JSON.stringify(factor) };
    const refused = await fetch(`http://${three.http(3)}/v1/Chat/AddSecondFactor`, request);
    expect(await refused.text()).toContain("wrong sealing secret");
    await restart(3);
    await owner.call("addSecondFactor", { ...factor, code: new TOTP({ secret }).generate() });
    await startWrong("lacks the sealing secret");
    await restart(3);
    await expect.poll(() => isFailing("sealing_secret"), PROBED).toBe(false);
  });

  test("a server that waits to be added is named, whichever member it asks", async (context) => {
    const follower = (await statusOf(three.grpc(1)))?.leaderId === 1 ? 2 : 1;
    const joining = new JoiningServer(4);
    context.onTestFinished(() => joining.destroy());
    joining.start([three.grpc(follower)]);
    await expect.poll(status, PROBED).toMatch(/^n4 is running, but is not a member: .*add-server/m);
    await joining.kill();
    await expect.poll(status, PROBED).not.toContain("n4");
  });
});
