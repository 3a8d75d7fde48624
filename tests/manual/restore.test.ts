// The restores of docs/operating/one-file.md, with a mail server, an app, a bucket and push.
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { newSecret, ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { describe, expect, type TestContext, test } from "vitest";
import { HAS_SWIFT, Swift } from "../../packages/backup/test/swift.ts";
import { CHROMIUM, hasNoViolations, launchChromium } from "../browser/chromium.ts";
import { MAIL_PASSWORD, MailServer, WebServer } from "../harness/outside.ts";
import { printed } from "../harness/pages.ts";
import { RELEASE_0_2_0, RELEASE_0_3_0, running } from "../harness/program-before.ts";
import { TestPushService, trusting } from "../harness/push-service.ts";
import { until } from "../harness/until.ts";
import { PASSWORD } from "../install/support/shell.ts";
import { Lab } from "./lab.ts";

const PAGE = "docs/operating/one-file.md";
const NODES = [1, 2, 3];
const AT_ONE = "--server 10.0.0.1:7400";

/** What arrives from now on. A new leader may repeat a delivery, so equal ones count once. */
function arrivalsAt(app: WebServer, mail: MailServer) {
  const eventsBefore = app.events.length;
  const emailsBefore = mail.recipients.length;
  const events = () => {
    const arrived = app.events.slice(eventsBefore);
    return [...new Map(arrived.map((event) => [JSON.stringify(event), event])).values()];
  };
  return {
    events,
    texts: () => events().map(({ text }) => text),
    recipients: () => [...new Set(mail.recipients.slice(emailsBefore))],
  };
}

/** Three live servers, and a backup on each machine in which an email and an event still wait. */
async function liveChat(context: TestContext) {
  const [mail, app, swift] = [new MailServer(), new WebServer(), new Swift()];
  const push = await TestPushService.start(context.onTestFinished);
  const dir = mkdtempSync(join(tmpdir(), "parley-outside-"));
  context.onTestFinished(() => {
    for (const service of [mail, app, swift]) service.stop();
    rmSync(dir, { recursive: true, force: true, maxRetries: 3 });
  });
  const lab = trusting(dir, () => {
    const lab = new Lab(context);
    for (const n of NODES) lab.machine(n);
    return lab;
  });
  const { own } = lab;
  own.save("mail-password", MAIL_PASSWORD);
  const loopback = { allow_networks: ["127.0.0.1"] };
  const settings = {
    mail: { ...(await mail.start()), password_file: join(own.dir, "mail-password") },
    files: { bucket: "s3://chat/files", ...(await swift.startWithBucket(dir, "chat")) },
    backup: { to: join(own.dir, "backups") },
    ...{ apps: loopback, link_previews: loopback, push: loopback },
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  await lab.startThreeNodes(undefined, lines.join("\n"));

  const signIn = async () => {
    const servers = NODES.map((n) => lab.address(n));
    const transport = grpcTransport({ tls: { ca: lab.tls.ca } });
    const client = new ParleyClient({ servers, transport });
    context.onTestFinished(() => client.close());
    await client.start();
    await client.login({ username: "ann", password: PASSWORD });
    return client;
  };
  const ann = await signIn();
  await own.run(`parley room create ops ${AT_ONE}; parley team link-previews on ${AT_ONE}`);
  const bot = JSON.parse(await own.run(`parley bot create deploy --room ops --json ${AT_ONE}`));
  const botId = (await ann.call("listBots")).bots[0]?.account?.id ?? 0;
  await ann.call("updateBot", { botId, requestUrl: await app.start(), signingSecret: newSecret() });
  const { rooms } = await ann.call("listRooms");
  const roomId = rooms.find(({ name }) => name === "ops")?.id ?? 0;
  const { texts } = arrivalsAt(app, mail);
  await own.run(`head -c 1M /dev/urandom >plan; parley send ops early --file plan ${AT_ONE}`);
  await expect.poll(texts).toEqual(["early"]);

  await ann.call("createPushKey", {});
  await ann.call("setPush", { subscription: push.subscription() });
  [mail.fault, app.status] = ["down", 500];
  await ann.send(roomId, "waiting");
  await own.run(`parley user invite bo --email bo@example.org --mail ${AT_ONE}
    parley backup chat.backup ${AT_ONE}
    for n in 1 2 3; do ssh root@10.0.0.$n "cat >chat.backup" <chat.backup; done`);
  [mail.fault, app.status] = [undefined, 200];
  const hasArrived = () => texts().includes("waiting") && mail.recipients.length > 0;
  await until(hasArrived, "the event and the email", 180_000);

  const onEach = (block: string) =>
    Promise.all(NODES.map((n) => lab.machine(n).run(`n=${n}\n${block}`)));
  /** Follows the page. Resolves with the first machine's report, and what the new cluster sends. */
  const restore = async (flags = "") => {
    const block = (index: number) => printed(PAGE, "Restore the chat", index);
    await onEach(`rm -rf /var/lib/parley.old\n${block(0)}`);
    const [report] = await onEach(block(1).replace("$n", `$n ${flags}`));
    const sent = arrivalsAt(app, mail);
    await onEach(block(2));
    await own.run(block(3));
    return { report, sent };
  };
  return { lab, own, mail, app, swift, push, ann, bot, roomId, texts, signIn, onEach, restore };
}

describe.runIf(HAS_SWIFT)("the page on restoring", { timeout: 600_000 }, () => {
  test("no id is given twice, and the flags end access and drop what is overdue", {
    tags: "extra",
  }, async (context) => {
    const { lab, own, app, ann, bot, roomId, texts, signIn, restore } = await liveChat(context);
    const callAsBot = async (method: string, query = "") => {
      const url = `https://10.0.0.1:8400/api/${method}?${query}`;
      const header = `-H "Authorization: Bearer ${bot.token}"`;
      return JSON.parse(await own.run(`curl -sS --cacert certs/ca.crt ${header} "${url}"`));
    };
    /** Does the same in each epoch, so that counters would repeat. Resolves with the new ids. */
    const goOn = async (client: ParleyClient, text: string) => {
      const { room } = await client.call("createRoom", { name: "new", visibility: 1 });
      const { account } = await client.call("createBot", { name: "new" });
      await client.send(roomId, text);
      await until(() => texts().includes(text), `the event "${text}"`);
      const event = app.events.find((one) => one.text === text);
      const { entries } = await client.call("listAudit", { pageSize: 1 });
      const ids = { room: room?.id, account: account?.id, audit: entries[0]?.id };
      return Object.entries({ ...ids, event: event?.id, ts: event?.ts }).map(String);
    };
    const ids = await goOn(ann, "lost");

    const waited = app.events.find(({ text }) => text === "waiting");
    const { report, sent } = await restore();
    expect(report).toMatch(/Still valid: \d+ sign-ins.*About to be sent.*: 1 email, 1 app event/s);
    // Her sign-in from before the backup still works.
    ids.push(...(await goOn(ann, "lost again")));
    expect(sent.events().filter(({ text }) => text === "waiting")).toEqual([waited]);
    await expect.poll(sent.recipients).toEqual(["bo@example.org"]);
    const { channels } = await callAsBot("conversations.list");
    const channel = channels.find(({ name }) => name === "ops").id;
    const { messages } = await callAsBot("conversations.history", `channel=${channel}`);
    const kept = app.events.filter(({ text }) => text !== "lost");
    expect(new Set(messages.map(({ ts }) => ts))).toEqual(new Set(kept.map(({ ts }) => ts)));
    await own.run(`parley message download ops 1 --to saved ${AT_ONE}; cmp plan saved/plan`);

    const flags = "--end-sign-ins --revoke-tokens --drop-overdue";
    const second = await restore(flags);
    expect(second.report).toMatch(/Dropped at the start, as overdue: 1 email, 1 app event/);
    expect((await own.attempt(`parley room list ${AT_ONE}`)).code).toBe(5);
    expect(await callAsBot("auth.test")).toMatchObject({ ok: false });
    ids.push(...(await goOn(await signIn(), "kept")));
    expect(ids).toEqual([...new Set(ids)]);
    await own.run(`parley login --username ann ${AT_ONE}
      parley user invite cy --email cy@example.org --mail ${AT_ONE}`);
    await expect.poll(second.sent.recipients).toEqual(["cy@example.org"]);
    expect(second.sent.texts()).not.toContain("waiting");
    expect(await own.run(`parley audit ${AT_ONE}`)).toMatch(/cluster\.restore/);

    // A server that joins later gets the epoch with the chat.
    await lab.install([5]);
    const joining = (index: number) => printed(PAGE, "Join without the file", index);
    await own.run(joining(0));
    lab.machine(5).start(joining(1));
    await own.run(joining(2));
    await own.run(printed(PAGE, "Restore the chat", 3));
  });

  test("a trial with the live settings sends and writes nothing to the outside", {
    tags: "extra",
  }, async (context) => {
    const { lab, own, mail, app, swift, push, onEach } = await liveChat(context);
    const objects = async () => (await swift.client?.listObjects())?.map(({ Key }) => Key) ?? [];
    const backups = () => readdirSync(join(own.dir, "backups"));
    await until(() => backups().some((name) => name.endsWith(".backup")), "a scheduled backup");
    const before = { objects: await objects(), backups: backups() };

    const [report] = await onEach(printed(PAGE, "Try a restore", 0));
    expect(report).toContain("This is a trial");
    const { texts, recipients } = arrivalsAt(app, mail);
    const command = printed(PAGE, "Try a restore", 1);
    const servers = NODES.map((n) => lab.machine(n).start(command.replace("$n", String(n))));
    const atTrial = "--server 10.0.0.1:7500";
    await own.run(`until parley cluster verify ${atTrial}; do sleep 1; done`);
    expect(await own.run(`parley status ${atTrial}`)).toContain("trial restore");
    expect(await own.run(`parley status ${AT_ONE}`)).not.toContain("trial");

    /** Causes an email, a push, an event, a preview and a write to the bucket. */
    const use = async (port: string, name: string) => {
      const site = new WebServer();
      context.onTestFinished(() => site.stop());
      const [url, at] = [await site.start(), `--server 10.0.0.1:${port}`];
      await own.run(`parley login --username ann ${at}
        parley user invite ${name} --email ${name}@example.org --mail ${at}
        parley message download ops 1 --to ${name} ${at}; cmp plan ${name}/plan
        parley send ops ${name} ${url} --file plan ${at}
        parley message download ops 3 --to ${name}-own ${at}; cmp plan ${name}-own/plan
        hook=$(parley bot add-webhook ops ${name}-hook --json ${at} | grep -o 'https://[^"]*')
        curl -sSf --cacert certs/ca.crt -d '{"text":"${name} too"}' $hook`);
      return site;
    };
    const trial = await use("7500", "trial");
    expect(
      (await own.attempt(`parley team test-mail ann@example.org ${atTrial}`)).output,
    ).toContain("trial restore");
    expect(await objects()).toEqual(before.objects);

    if (CHROMIUM !== undefined) {
      const browser = await launchChromium(["--ignore-certificate-errors"]);
      context.onTestFinished(() => browser.close());
      const page = await browser.newPage();
      await page.goto(`https://${lab.address(1).replace("7400", "8500")}`);
      await page.getByLabel("Username").fill("ann");
      await page.getByLabel("Password").fill(PASSWORD);
      await page.keyboard.press("Enter");
      await page.getByText("This is a trial restore").waitFor();
      await hasNoViolations(page);
    }

    // The live chat began later, so the trial has had as long as that needs.
    const live = await use("7400", "live");
    await until(() => live.requests > 0, "a preview");
    await until(() => push.texts.length > 0, "a push");
    await until(() => texts().includes("live too") && recipients().length > 0, "the rest");
    expect((await objects()).length).toBeGreaterThan(before.objects.length);
    await Promise.all(servers.map((server) => server.kill()));
    expect(trial.requests).toBe(0);
    expect([...new Set(push.texts)]).toEqual(["live too"]);
    expect(texts()).toEqual([expect.stringMatching(/^live /), "live too"]);
    expect(recipients()).toEqual(["live@example.org"]);
    expect(backups()).toEqual(before.backups);
  });

  test("nodes with other flags form no cluster", async (context) => {
    const lab = new Lab(context);
    await lab.startThreeNodes();
    await lab.own.run(`parley backup chat.backup ${AT_ONE}
      for n in 1 2; do ssh root@10.0.0.$n "cat >chat.backup" <chat.backup; done`);
    const block = (index: number) => printed(PAGE, "Restore the chat", index);
    for (const n of NODES) await lab.machine(n).run(`n=${n}\n${block(0)}`);
    const [one, two] = [lab.machine(1), lab.machine(2)];
    await one.run(`n=1\n${block(1)}`);
    await two.run(`n=2\n${block(1).replace("$n", "$n --end-sign-ins")}`);
    await Promise.all([one.run(`n=1\n${block(2)}`), two.run(`n=2\n${block(2)}`)]);
    await expect.poll(() => one.journal + two.journal).toMatch(/same backup.*flags/);
    expect((await lab.statusOf(1))?.leaderId ?? 0).toBe(0);
  });

  const before040 = [RELEASE_0_2_0, RELEASE_0_3_0];
  test("releases before 0.4.0 refuse a restored disk", running(...before040), async (context) => {
    const lab = new Lab(context);
    await lab.startThreeNodes();
    await lab.own.run(`parley backup chat.backup ${AT_ONE}
      for n in 1 2 3; do ssh root@10.0.0.$n "cat >chat.backup" <chat.backup; done`);
    const runOnAll = (index: number) => {
      const block = printed(PAGE, "Restore the chat", index);
      return Promise.all(NODES.map((n) => lab.machine(n).run(`n=${n}\n${block}`)));
    };
    await runOnAll(0);
    await runOnAll(1);
    const one = lab.machine(1);
    for (const release of before040) {
      await one.install(release);
      const server = one.start("parley server --id 1 --config /etc/parley/parley.yaml");
      await expect.poll(() => server.output.join("\n")).toContain("run a newer Parley");
      await server.kill();
    }
    await one.install();
    await runOnAll(2);
    await expect.poll(() => lab.statusOf(1)).toMatchObject({ hasQuorum: true });
  });
});
