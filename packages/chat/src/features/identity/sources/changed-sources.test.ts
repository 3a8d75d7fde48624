// What happens to accounts when their sources change. The table of accounts has the strangers.
import { expect, test } from "vitest";
import { COMPANY } from "../../../../test/support/company.ts";
import { MemoryDirectory } from "../../../../test/support/directory.ts";
import { World } from "../../../../test/support/server-world.ts";
import { team } from "../../../../test/support/team.ts";

const secret = "s".repeat(22);
const EARLIER_ISSUER = "https://earlier.test";

/** The username, or the reason. */
function signOn(world: World, claims: object, proof: object = {}): Promise<string | undefined> {
  return world.call("finishSignOn", { secret, url: JSON.stringify(claims), ...proof }).then(
    ({ account }) => account?.username,
    ({ reason }) => reason,
  );
}

test("P14: the review lists the mapped address of an account from an earlier provider", async () => {
  const { ann, world } = await team(await World.upgraded(COMPANY));
  const identity = { issuer: EARLIER_ISSUER, subject: "7", objectId: "7" };
  await signOn(world, { identity, login: "kim" });
  await signOn(world, { subject: "8", login: "lee" });
  for (const username of ["kim", "lee"])
    await ann.call("setEmail", { username, email: `${username}@a.org` });
  const mapped = async () => (await ann.call("reviewAccess")).mapped?.credentials;
  expect(await mapped()).toMatchObject([{ label: "kim@a.org" }]);
  expect(await signOn(world, { subject: "9", email: "kim@a.org" })).toBe("kim");
  expect(await mapped()).toBeUndefined();
});

test("P12: somebody whom LDAP doesn't know stays a guest without its guest groups", async () => {
  const directory = Object.assign(new MemoryDirectory(), { hasGuestGroups: true });
  const { ann, world } = await team(await World.upgraded({ ...COMPANY, directory }));
  await signOn(world, { login: "out" });
  directory.hasGuestGroups = false;
  await signOn(world, { login: "out" });
  expect((await ann.call("getAccount", { username: "out" })).account?.guest).toBe(true);
});

test("P14: an entry's second address leads to its account, by password or by the owner", async () => {
  const directory = new MemoryDirectory();
  const { ann, world } = await team(await World.upgraded({ ...COMPANY, directory }));
  for (const name of ["duo", "twin"]) directory.set(name, { otherEmails: [`${name}.2@a.org`] });
  const duo = { subject: "1", login: "d.uo", email: "duo.2@a.org" };
  expect(await signOn(world, duo)).toBe("USERNAME_TAKEN");
  expect(await signOn(world, duo, { newAccount: true })).toBe("SIGN_ON_FAILED");
  expect(await signOn(world, duo, { username: "duo", password: "duo-ldap" })).toBe("duo");

  const twin = { subject: "2", login: "t.win", email: "twin.2@a.org" };
  expect(await signOn(world, twin)).toBe("USERNAME_TAKEN");
  await ann.call("setEmail", { username: "twin", email: twin.email });
  expect(await signOn(world, twin)).toBe("twin");
});

test("P14: an address that two entries share is a conflict, until only one has it", async () => {
  const directory = new MemoryDirectory();
  const { ann, world } = await team(await World.upgraded({ ...COMPANY, directory }));
  const email = "kim@a.org";
  await ann.call("createAccount", { username: "kim", email, secret });
  await ann.call("setEmail", { username: "kim", email });
  for (const id of ["kim", "mal"]) {
    directory.set(id, { id, email });
    directory.outsiderIds.add(id);
  }
  expect(await signOn(world, { subject: "1", email })).toBe("SIGN_ON_FAILED");
  expect(JSON.stringify(await ann.call("reviewAccess"))).toContain("Several entries");
  directory.set("mal", { email: "mal@a.org" });
  expect(await signOn(world, { subject: "1", email })).toBe("kim");
});
