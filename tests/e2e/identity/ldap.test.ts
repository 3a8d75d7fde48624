// Three real servers and OpenLDAP.
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import {
  group,
  type LdapEntry,
  ldapPassword,
  person,
  personDn,
  SERVICE_PASSWORD,
  Slapd,
  whyNoSlapd,
} from "../../harness/slapd.ts";
import { IDS, ThreeServers } from "../../harness/three-servers.ts";
import { FREQUENTLY } from "../../harness/until.ts";

const OWNER = { username: "boss", password: "a long password" };
const SLOW = { timeout: 400_000, interval: 200 };

beforeEach(({ skip }) => skip(whyNoSlapd !== undefined, whyNoSlapd));

const as = (username: string) => ({ username, password: ldapPassword(username) });

/** A scheduled sync begins when the owner has registered. */
async function start(entries: readonly LdapEntry[], settings: object) {
  const slapd = await Slapd.start(entries);
  onTestFinished(() => slapd.close());
  const three = await ThreeServers.prepare({ ldap: slapd.settings(settings) });
  onTestFinished(() => three.close());
  await three.startReady();
  const connect = async () => {
    const servers = IDS.map((id) => three.grpc(id)).join();
    const client = new ParleyClient({ servers, transport: grpcTransport() });
    onTestFinished(() => client.close());
    await client.start();
    return client;
  };
  const owner = await connect();
  await owner.register(OWNER);
  const state = () => owner.call("getDirectorySync");
  const synced = async () => {
    await expect.poll(state, SLOW).toMatchObject({ pending: false, last: expect.anything() });
    return await state();
  };
  const sync = async (confirmHoldId = 0) => {
    await owner.call("syncDirectory", { confirmHoldId });
    return await synced();
  };
  const status = async () => (await three.run("status")).stdout;
  return { slapd, three, owner, connect, synced, sync, status };
}

test("P14: 5,000 people get one account each, though the leader is killed in the sync", {
  timeout: 600_000,
  tags: "extra",
}, async () => {
  const names = Array.from({ length: 5_000 }, (_, at) => `p${String(at).padStart(4, "0")}`);
  const entries = [...names.map((name) => person(name)), group("staff", names.map(personDn))];
  const { three, owner, connect, synced, sync } = await start(entries, { allowed_groups: "staff" });
  const hasAccount = async (text: string) =>
    (await owner.call("listPeople", { text })).people.length > 0;
  await expect.poll(() => hasAccount("p0100"), FREQUENTLY).toBe(true);
  await three.servers[await three.leader()].kill();

  const { last } = await synced();
  expect(last).toMatchObject({ problem: "", deactivated: 0, skipped: 0 });
  expect(last?.created, "the next leader's share").toSatisfy((count) => count > 0 && count < 4_900);
  const usernames: string[] = [];
  let pageToken = "";
  do {
    const page = await owner.call("listPeople", { pageSize: 200, pageToken });
    usernames.push(...page.people.map(({ account }) => account?.username ?? ""));
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  expect(usernames.sort()).toEqual(["boss", ...names]);
  expect((await sync()).last).toMatchObject({ problem: "", created: 0, updated: 0 });
  await (await connect()).login(as("p4999"));
});

test("an outage deactivates nobody, and many missing entries wait for the owner", async () => {
  const names = ["ann", "bob", "cem", "dan", "eve", "fay", "gus"];
  const entries = names.map((name) => person(name));
  const settings = { timeout: 2, sync_every: 0 };
  const { slapd, three, owner, connect, sync, status } = await start(entries, settings);
  expect((await owner.call("previewDirectorySync")).report).toMatchObject({ created: 7 });
  expect((await sync()).last).toMatchObject({ created: 7 });
  const ann = await connect();
  await ann.login(as("ann"));
  const roomId = (await ann.call("createRoom", { name: "ops", visibility: 1 })).room?.id ?? 0;
  await expect.poll(status).toMatch(/^LDAP directory: ok/m);

  slapd.hang();
  await expect((await connect()).login(as("bob"))).rejects.toThrow("can't check passwords");
  await expect.poll(status).toMatch(/^LDAP directory: failing .*\n.*no answer in 2 s/m);
  await (await connect()).login(OWNER);
  await slapd.kill();
  expect((await sync()).last?.problem).toContain("ECONNREFUSED");
  await ann.send(roomId, "still here");
  await expect
    .poll(() => three.get(1, "/metrics"))
    .toContain('parley_dependency_up{kind="directory"} 0');

  await slapd.restart();
  for (const name of names.slice(0, 6)) await slapd.remove(personDn(name));
  const { held, holdId } = await sync();
  expect(held).toHaveLength(6);
  expect(await owner.call("previewDirectorySync")).toMatchObject({ needsConfirmation: true });
  await expect.poll(status).toMatch(/^LDAP directory: failing .*\n.*many accounts \(6\)/m);
  await ann.send(roomId, "not yet gone");
  expect((await sync(holdId)).last).toMatchObject({ problem: "", deactivated: 6 });
  await expect.poll(() => ann.state.signedIn).toBe(false);
  await expect((await connect()).login(as("ann"))).rejects.toMatchObject({
    reason: "WRONG_CREDENTIALS",
  });
  await expect.poll(status, SLOW).toMatch(/^LDAP directory: ok/m);
  const logs = IDS.flatMap((id) => three.servers[id].output).join();
  for (const secret of [SERVICE_PASSWORD, ...names.map(ldapPassword)])
    expect(logs).not.toContain(secret);
});
