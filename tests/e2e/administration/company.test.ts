// An administrator's commands on three servers, with other people's provider, mail server and
// codes.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { newSecret, ParleyClient, passwordSecretIn } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { png } from "../../../packages/chat/test/support/team.ts";
import { MAILPIT } from "../../../scripts/conda-programs.ts";
import { PASSWORD } from "../../harness/company.ts";
import { Glewlwyd } from "../../harness/glewlwyd.ts";
import { freePort } from "../../harness/ports.ts";
import { CLIENT_SECRET } from "../../harness/provider.ts";
import { IDS, type Id, ThreeServers } from "../../harness/three-servers.ts";
import { until } from "../../harness/until.ts";
import { missing } from "../../install/support/shell.ts";

let three: ThreeServers;
let provider: Glewlwyd;
let smtpPort: number;

const attempt = (line: string, who = "boss", env = {}) =>
  three.run(line, { XDG_STATE_HOME: join(three.dir, who), PARLEY_PASSWORD: PASSWORD, ...env });

async function run(line: string, who?: string, env?: object): Promise<string> {
  const { code, stdout, output } = await attempt(line, who, env);
  expect(code, `${line}: ${output}`).toBe(0);
  return stdout;
}
const json = async (line: string) => JSON.parse(await run(`${line} --json`));

async function clientOf(id: Id): Promise<ParleyClient> {
  const client = new ParleyClient({ servers: three.grpc(id), transport: grpcTransport() });
  onTestFinished(() => client.close());
  await client.start();
  return client;
}

/** At this node and no other. */
const post = (id: Id, path: string, body: object, token = "", method = "POST") =>
  fetch(`http://${three.http(id)}${path}`, {
    method,
    headers: {
      "content-type": "application/json",
      ...(token && { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify(body),
  });

const bodyOf = async (answer: Promise<Response>) => JSON.parse(await (await answer).text());

async function usePasswordLink(text: string): Promise<void> {
  const secret = passwordSecretIn(/\S*\/password#\S+/.exec(text)?.[0] ?? "") ?? "";
  await (await clientOf(1)).call("usePasswordLink", { secret, newPassword: PASSWORD });
}

describe("a company's servers", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    [provider, smtpPort] = [new Glewlwyd(await freePort()), await freePort()];
    process.env.PARLEY_SIGN_ON_SECRET = CLIENT_SECRET;
    three = await ThreeServers.prepare({
      sign_on: { issuer: provider.issuer, client_id: "parley", scopes: "openid" },
      mail: { host: "127.0.0.1", port: smtpPort, from: "Chat <chat@example.org>" },
    });
    await three.startReady();
    for (const name of ["boss", "ann", "bob"]) await run(`register --username ${name}`, name);
    await until(
      async () => (await attempt("team --name Açme")).code === 0,
      "the newest state version",
    );
    await run("create-room general");
    await run("room-rules general --default on");
    await run("set-role ann admin");
  });
  afterAll(() => three.close());

  test("an admin manages people, groups and rooms, and all of it is recorded", async () => {
    expect(await attempt("people", "bob")).toMatchObject({
      code: 5,
      stderr: expect.stringContaining("admins"),
    });
    await usePasswordLink(await run("people invite gus --guest", "ann"));
    await run("people rename gus gustav", "ann");
    await run("groups create backend ann bob gustav", "ann");
    expect(await run("groups")).toMatch(/@backend +3/);
    await run("create-room =1+1");
    expect(await run("add-members =1+1 @backend", "ann")).toContain("Added 3.");
    await run("remove-members =1+1 ann bob");
    await run("room-rules =1+1 --archived on", "ann");
    expect(await run("rooms --archived", "ann")).toContain("=1+1");
    expect(await run("people --role guest")).toMatch(/gustav.*guest.*password/);
    await run("people delete gustav --yes", "ann");
    await expect.poll(() => run("overview")).toContain("3 of 3");
    expect(await run("file-quota 1024TiB")).toMatch(/^Files use .*, with no limit\./);
    expect(await run("file-quota --per-account 1024TiB")).toContain("have no limit");
    expect(await run("overview")).toMatch(/Files .*, with no limit/);
    expect(await json("file-quota")).toMatchObject({ bytes: 2 ** 50 });
    expect(await run("audit --since 1h")).toContain("group.create");
    expect((await json("audit account.delete gustav")).entries).toMatchObject([
      { actor: "ann", detail: "gustav", remote: "127.0.0.1" },
    ]);
    expect(await run("audit room.rules --csv")).toContain(`"'=1+1"`);
  });

  test("a group's room lifts no ban, and a namesake's address enters no account", async () => {
    await run("create-room api");
    await run("add-members api bob");
    await run("kick api bob --ban");
    await run("groups create server ann bob");
    await run("groups update server --rooms api");
    await run("add-members api server");
    await run("send api hello", "ann");
    expect(await run("who api")).not.toContain("bob");
    await run("people invite lee --display-name Lee_Ng");
    const stored = async (rows: string, who?: string) => {
      writeFileSync(join(three.dir, "lee.csv"), rows);
      return (await attempt("accounts import lee.csv --addresses", who)).stderr;
    };
    expect(await stored("email\nlee@partner.example")).toContain('If this is "Lee_Ng"');
    expect(await stored("username,email\nbob,b@example.org\nlee,lee@example.org", "ann")).toMatch(
      /Line 2: Only the.*1 pending/s,
    );
    expect(await stored("username,email\nlee,lee@partner.example")).toContain("another address");
    await run("people delete lee --yes");
  });

  test("P12: a list of people gives a guest no account as a member", async () => {
    await run("user invite gil --guest --email g.extern@example.org");
    writeFileSync(join(three.dir, "gil.csv"), "name,email\nGil Extern,g.extern@example.org");
    const { stdout, stderr } = await attempt("user import gil.csv");
    expect(stderr).toContain("may have held");
    expect(stdout).toBe("");
    await run("user delete gil --yes");
  });

  test("the audit log has the id of a private room", async () => {
    await run("room create vault --private");
    await run("team retention vault --hold on");
    await run("team retention vault --hold off");
    expect(await run("audit retention")).toMatch(/room \d+/);
    expect(await run("audit retention --csv")).toMatch(/,"room [1-9]\d*",/);
  });

  test("retention asks before it deletes, and emoji come from files", async () => {
    expect((await attempt("retention --days 30")).stderr).toMatch(/0 of the messages.*--yes/);
    expect(await run("retention --days 30 --yes")).toContain("30 d");
    expect(await run("retention general --hold on")).toContain("on hold");
    expect(await run("team legal-holds")).toMatch(/^\d+ {2}#general {2}on legal hold/);
    expect(await run("team legal-holds boss")).toMatch(/#general {2}on legal hold/);
    expect(await run("retention --days 0")).toContain("for ever");
    writeFileSync(join(three.dir, "Café.PNG"), png(8));
    expect(await attempt("emoji add cluster.yaml Café.PNG")).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/Added :cafe:.*must be a PNG/s),
    });
    await run("emoji remove :cafe:");
  });

  test("somebody signs on through Glewlwyd, from one node to another", async ({ skip }) => {
    if (missing("glewlwyd")) skip(missing("glewlwyd"));
    const [origin, secret] = [`http://${three.http(1)}`, newSecret()];
    await provider.start(`${origin}/sign-on`);
    const begun = await bodyOf(post(1, "/v1/Chat/BeginSignOn", { origin, secret }));
    const url = await provider.signIn(
      { username: "ada", name: "Ada King", email: "ada@example.org" },
      begun.url,
    );
    const done = await bodyOf(post(2, "/v1/Chat/FinishSignOn", { url, secret }));
    expect(done).toMatchObject({ account: { username: "ada" } });
    await run("send general hello", "ada", { PARLEY_TOKEN: done.token });
    // It vouches for no address.
    expect((await json("people --find ada")).people).toMatchObject([{ linked: true, email: "" }]);
    expect(await (await post(3, "/v1/Chat/FinishSignOn", { url, secret })).text()).toContain(
      "used already",
    );
  });

  test("oathtool's code works once, also if all nodes get it at once", async ({ skip }) => {
    if (missing("oathtool")) skip(missing("oathtool"));
    await run("register --username otis", "otis");
    const secret = "PARLEY23".repeat(4);
    const code = (when: string) =>
      `${execFileSync("oathtool", ["--totp", "-b", "-N", when, secret])}`;
    const login = { username: "otis", password: PASSWORD, code: code("now") };
    await (await clientOf(1)).call("addSecondFactor", { ...login, secret, beforeLogin: true });
    const answers = await Promise.all(IDS.map((id) => post(id, "/v1/Chat/Login", login)));
    expect(answers.filter(({ ok }) => ok)).toHaveLength(1);
    expect((await attempt("login --username otis", "otis")).stderr).toContain("--code");
    await run(`login --username otis --code ${code("30 seconds")}`, "otis");
  });

  test("an import's invitations reach Mailpit, after its outage and new leaders", {
    tags: "extra",
  }, async ({ skip }) => {
    if (MAILPIT.problem) skip(MAILPIT.problem);
    writeFileSync(
      join(three.dir, "staff.csv"),
      "name,email\nZoë Ek,zoe@example.org\nIan Li,ian@example.org\n",
    );
    await run("accounts import staff.csv --mail");
    await expect.poll(() => run("people --find zoe")).toContain("Can't reach");
    await Promise.all(IDS.map((id) => three.servers[id].stop()));
    const web = `127.0.0.1:${await freePort()}`;
    const flags = `--smtp 127.0.0.1:${smtpPort} --listen ${web} --disable-version-check --smtp-disable-rdns`;
    const mailpit = spawn(join(MAILPIT.bin, "mailpit"), flags.split(" "), { stdio: "ignore" });
    onTestFinished(async () => void (mailpit.kill() && (await once(mailpit, "exit"))));
    const get = async (path: string) => bodyOf(fetch(`http://${web}/api/v1/${path}`));
    await expect.poll(() => get("messages")).toMatchObject({ total: 0 });
    await three.startReady();
    await expect.poll(() => get("messages"), { timeout: 120_000 }).toMatchObject({ total: 2 });
    const { Subject, Text, HTML } = await get("message/latest");
    expect([Subject, HTML]).toEqual([
      "You're invited to Açme",
      expect.stringContaining("Join Açme</a>"),
    ]);
    await usePasswordLink(Text);
    await run("test-mail boss@example.org");
  });

  test("the directory's deactivation ends streams at once, and on an absent node when it is back", async () => {
    await run("register --username dan", "dan");
    writeFileSync(join(three.dir, "dan.csv"), "username,email\ndan,dan@example.org\n");
    await run("accounts import dan.csv --addresses");
    const { token: directory } = await json("scim token");
    const user = { userName: "dan@example.org", emails: [{ value: "dan@example.org" }] };
    const { id } = await bodyOf(post(1, "/scim/v2/Users", user, directory));
    const { token } = await (await clientOf(1)).call("login", {
      username: "dan",
      password: PASSWORD,
    });
    const listen = (node: Id) =>
      fetch(`http://${three.http(node)}/v1/events`, {
        headers: { authorization: `Bearer ${token}` },
      });
    const [near, far] = [await listen(2), await listen(3)];
    expect([near.status, far.status]).toEqual([200, 200]);
    three.signal(3, "SIGSTOP");
    const deactivate = () =>
      post(1, `/scim/v2/Users/${id}`, { ...user, active: false }, directory, "PUT");
    await expect.poll(async () => (await deactivate()).status).toBe(200);
    await near.text();
    three.signal(3, "SIGCONT");
    await far.text();
    await expect.poll(async () => (await listen(3)).status).toBe(401);
  });

  test("an operator finds a way back in", async () => {
    const PARLEY_OPERATOR_TOKEN = readFileSync(join(three.dir, "n1/operator.token"), "utf8").trim();
    const makeOwner = async (name: string) => {
      const line = `make-owner ${name} --server ${three.grpc(1)}`;
      await usePasswordLink(await run(line, "operator", { PARLEY_OPERATOR_TOKEN }));
      await run(`login --username ${name}`, name);
    };
    await run("register --username eve", "eve");
    await makeOwner("eve");
    expect(await run("audit --limit 4", "eve")).toContain("account.make_owner");
    await run("accounts deactivate boss", "eve");
    await run("accounts reactivate boss", "eve");
    await makeOwner("boss");
  });
});
