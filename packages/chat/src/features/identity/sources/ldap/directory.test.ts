import { type LoginRequest, ParleyError } from "@parley/protocol";
import { describe, expect, test, vi } from "vitest";
import { COMPANY, codeAt, FACTOR_SECRET } from "../../../../../test/support/company.ts";
import { MemoryDirectory, startSync } from "../../../../../test/support/directory.ts";
import { SECRET } from "../../../../../test/support/permission-fixture.ts";
import { World } from "../../../../../test/support/server-world.ts";
import { team } from "../../../../../test/support/team.ts";

const CROWD = Array.from({ length: 20 }, (_, at) => `person${at}`);
const GUID = "1effbc1e-4aa3-4c01-8d02-030405060708";

/** Ann owns the instance. She, Bob and Cy have passwords of their own. */
async function company(...names: string[]) {
  const directory = new MemoryDirectory(...names);
  const people = await team(await World.upgraded({ ...COMPANY, directory }));
  const { world, ann } = people;
  const start = (username: string, more: Partial<LoginRequest> = {}) =>
    world.start("login", { username, password: `${username}-ldap`, ...more });
  return {
    ...people,
    directory,
    start,
    logIn: (...given: Parameters<typeof start>) => world.clock.finish(start(...given)),
    refused: (...given: Parameters<typeof start>) => world.failure(start(...given)),
    sync: async () => (await world.clock.finish(startSync(world))).report,
    works: (token: string) => world.service.authentication.lookUp(token) !== undefined,
    async person(text: string) {
      const [found] = (await ann.call("listPeople", { text })).people;
      return { ...found, ...found?.account };
    },
  };
}

describe("signing in", () => {
  test("a client learns that its password will go to a directory", async () => {
    const client = (await company()).world.connect();
    client.hello();
    expect(client.frames[0]?.welcome?.hasDirectory).toBe(true);
  });

  test("P14: each of somebody's names leads to one account, also after a rename", async () => {
    const { logIn, directory, world } = await company("dana");
    const { account } = await logIn("dana");
    directory.set("dana", { username: "dsmith" });
    for (const name of [" DSmith ", "dana@example.org", "dana"])
      expect((await logIn(name, { password: "dana-ldap" })).account?.id).toBe(account?.id);
    expect(Buffer.from(world.log.db.serialize()).includes("dana-ldap")).toBe(false);
  });

  test("bad input makes no account, and its refusal names the cause", async () => {
    const { refused, directory, ann } = await company("dana", "twin", "off");
    directory.set("other", { username: "twin" });
    directory.set("off", { isDisabled: true });
    expect((await refused("dana", { password: "" })).message).toBe("Enter your password.");
    expect((await refused("*", { password: "dana-ldap" })).reason).toBe("WRONG_CREDENTIALS");
    expect((await refused("twin")).message).toMatch(/Several entries/);
    expect(directory.binds).toBe(0);
    expect((await refused("off", { password: "guess" })).reason).toBe("WRONG_CREDENTIALS");
    expect((await refused("off")).message).toMatch(/disabled/);
    directory.checkPassword = async () => "must_change";
    expect((await refused("dana")).message).toMatch(/has to be changed/);
    expect((await ann.call("getOverview")).people).toBe(3);
  });

  test("five wrong passwords reach the directory, however they are spelled and timed", async () => {
    const { start, logIn, refused, directory, world } = await company("dana");
    const names = ["dana", "dana@example.org", "nobody"].flatMap((name) => Array(6).fill(name));
    await world.clock.finish(
      Promise.allSettled(names.map((name) => start(name, { password: "x" }))),
    );
    for (const name of ["dana", "nobody"])
      expect((await refused(name)).reason).toBe("RATE_LIMITED");
    expect(directory.binds).toBe(5);
    await world.clock.advance(10 * 60_000);
    await logIn("dana");
  });

  test("a whole office can sign in from one address", async () => {
    const { logIn } = await company("dana");
    for (let count = 0; count < 120; count += 1) expect((await logIn("dana")).token).not.toBe("");
  });

  test("while the directory is down, sign-ins go on, and the owner gets in", async () => {
    const { logIn, refused, directory, sync, works, ann } = await company("dana");
    const { token } = await logIn("dana");
    directory.isDown = true;
    expect((await refused("dana")).message).toMatch(/^Acme Directory can't check passwords/);
    expect((await sync())?.problem).toBe("ldap.test does not answer.");
    expect(works(token)).toBe(true);
    expect((await logIn("ann", { password: "ann-password" })).account?.id).toBe(ann.id);
  });

  test("an office that retries during an outage does not pause its address", async () => {
    const { logIn, refused, directory, sync, ann } = await company(...CROWD);
    await sync();
    directory.isDown = true;
    for (let round = 0; round < 6; round += 1) for (const name of CROWD) await refused(name);
    expect((await logIn("ann", { password: "ann-password" })).account?.id).toBe(ann.id);
  });

  test("P13: a replica that still has a leaver as enabled does not let them in", async () => {
    const { refused, directory, sync } = await company("dana");
    await sync();
    directory.set("dana", { isDisabled: true });
    await sync();
    directory.set("dana", { isDisabled: false });
    expect((await refused("dana")).message).toMatch(/deactivated/);
  });

  test("a second factor is demanded, added late, and kept when SSO joins", async () => {
    const { logIn, refused, sync, world, ann } = await company("dana");
    await sync();
    await ann.call("updateTeam", { factorRule: 3 });
    await world.clock.advance(8 * 24 * 3_600_000);
    expect((await refused("dana")).reason).toBe("SECOND_FACTOR_REQUIRED");
    const code = codeAt(world);
    await world.call("addSecondFactor", {
      username: "dana",
      password: "dana-ldap",
      secret: FACTOR_SECRET,
      code,
      beforeLogin: true,
    });
    const { account } = await logIn("dana", { code });
    const url = JSON.stringify({ email: "dana@example.org" });
    await world.clock.advance(60_000);
    const proof = { username: "dana", password: "dana-ldap", code: codeAt(world) };
    const signedOn = await world.call("finishSignOn", { secret: SECRET, url, ...proof });
    expect(signedOn.account?.id).toBe(account?.id);
    expect((await refused("dana")).reason).toBe("CODE_REQUIRED");
  });

  test("P12, P13: single sign-on before the first sync leads into a linked account", async () => {
    const { directory, world, sync, works } = await company();
    const signOn = (subject: string, proof = {}) => {
      const url = JSON.stringify({ subject, email: `${subject}@example.org` });
      return world.call("finishSignOn", { secret: SECRET, url, ...proof });
    };
    directory.set("gus", { isGuest: true });
    await expect(signOn("gus")).rejects.toMatchObject({ reason: "USERNAME_TAKEN", named: "gus" });
    const proof = { username: "gus", password: "gus-ldap" };
    expect((await signOn("gus", proof)).account?.guest).toBe(true);
    directory.isDown = true;
    const { token } = await signOn("gus");
    await expect(signOn("newcomer")).rejects.toMatchObject({ reason: "SIGN_ON_FAILED" });
    directory.isDown = false;
    directory.set("gus", { isDisabled: true });
    await sync();
    expect(works(token)).toBe(false);
  });

  test("P12, P13: single sign-on makes no unlinked account for somebody with an entry", async () => {
    const { ann, directory, world, sync } = await company();
    const signOn = (login: string) => {
      const url = JSON.stringify({ subject: login, login, email: `${login}@example.org` });
      return world.call("finishSignOn", { secret: SECRET, url, newAccount: true });
    };
    directory.set("off", { isDisabled: true });
    directory.set("bob", { isGuest: true });
    for (const name of ["jo1", "jo2"])
      directory.set(name, { isGuest: true, email: "jo@example.org" });
    await expect.soft(signOn("off")).rejects.toThrow(/disabled/);
    const url = JSON.stringify({ subject: "nosy", unverifiedEmail: "off@example.org" });
    await expect(world.call("finishSignOn", { secret: SECRET, url })).rejects.toThrow(/no account/);
    await expect.soft(signOn("bob")).rejects.toThrow(/owner links it/);
    await expect(signOn("jo")).rejects.toThrow(/no account has/);

    await ann.call("renameAccount", { username: "bob", newUsername: "robert" });
    await ann.call("setEmail", { username: "jo1", email: "jo@example.org" });
    await expect(signOn("bob")).rejects.toThrow(/sets its address again/);
    await ann.call("setEmail", { username: "bob", email: "bob@example.org" });
    await sync();
    // The address that both entries have opens a mapped account only once that is in use.
    await expect(signOn("jo")).rejects.toThrow(/Several entries/);
    await world.call("login", { username: "jo1", password: "jo1-ldap" });
    for (const name of ["bob", "jo"]) expect((await signOn(name)).account?.guest).toBe(true);
    expect((await signOn("outsider")).account?.username).toBe("outsider");
  });

  test("P14: a UUID that the provider shares with the directory needs no password", async () => {
    const { directory, world, logIn } = await company();
    directory.set("dana", { id: GUID });
    const { account } = await logIn("dana");
    const url = JSON.stringify({ subject: GUID.toUpperCase() });
    expect((await world.call("finishSignOn", { secret: SECRET, url })).account?.id).toBe(
      account?.id,
    );
  });

  test("P12: a newcomer is a guest until the provider's groups have spoken", async () => {
    const directory = new MemoryDirectory("dana");
    const provider = { ...COMPANY.provider, needsGroups: true };
    const { world } = await team(await World.upgraded({ provider, directory }));
    const proof = { username: "dana", password: "dana-ldap" };
    expect((await world.call("login", proof)).account?.guest).toBe(true);
    const url = JSON.stringify({
      email: "dana@example.org",
      needsGroups: true,
      groups: [],
      guest: false,
    });
    expect(
      (await world.call("finishSignOn", { secret: SECRET, url, ...proof })).account?.guest,
    ).toBeUndefined();
    expect((await world.call("login", proof)).account?.guest).toBeUndefined();
  });

  test("P12: or until the directory's groups have, and the provider overrules neither", async () => {
    const { ann, directory, world, sync, person } = await company();
    Object.assign(directory, { hasGuestGroups: true, hasAdminGroups: true });
    const url = JSON.stringify({ login: "dana", email: "home@example.org", admin: true });
    const signOn = async () => (await world.call("finishSignOn", { secret: SECRET, url })).account;
    for (const _ of [1, 2]) expect(await signOn()).toMatchObject({ guest: true, admin: undefined });
    directory.set("dana", { isGuest: false, isAdmin: false });
    await ann.call("linkDirectory", { username: "dana", name: "dana" });
    await sync();
    expect(await person("dana")).toMatchObject({ guest: undefined });
    expect(await signOn()).toMatchObject({ guest: undefined, admin: undefined });
  });

  test("P12: LDAP's admin groups don't lift somebody whom the provider has made a guest", async () => {
    const directory = new MemoryDirectory();
    directory.set("val", { id: GUID, isGuest: false, isAdmin: true });
    const provider = { ...COMPANY.provider, needsGroups: true };
    const { world } = await team(await World.upgraded({ provider, directory }));
    const logIn = () => world.call("login", { username: "val", password: "val-ldap" });
    await logIn();
    const url = JSON.stringify({ subject: GUID, needsGroups: true, groups: [], guest: true });
    await world.call("finishSignOn", { secret: SECRET, url });
    expect((await logIn()).account?.guest).toBe(true);
  });

  test("P14: the owner's mapping lasts until a sync, and a namesake gets no account unasked", async () => {
    const { ann, world, sync, person } = await company("dana");
    const url = JSON.stringify({ login: "dana", email: "d@corp.test" });
    const signOn = () => world.call("finishSignOn", { secret: SECRET, url, newAccount: true });
    await sync();
    await ann.call("setEmail", { username: "dana", email: "d@corp.test" });
    await sync();
    await expect(signOn()).rejects.toMatchObject({ subject: "conflict" });
    await ann.call("setEmail", { username: "dana", email: "d@corp.test" });
    expect((await signOn()).account?.username).toBe("dana");
    await sync();
    expect((await person("dana")).email).toBe("dana@example.org");
  });

  test("P14: a mapping of the entry's own address outlasts a sync", async () => {
    const { ann, world, sync } = await company("dana");
    await sync();
    await ann.call("setEmail", { username: "dana", email: "dana@example.org" });
    await sync();
    const url = JSON.stringify({ email: "dana@example.org" });
    const { account } = await world.call("finishSignOn", { secret: SECRET, url });
    expect(account?.username).toBe("dana");
  });

  test("P14: an entry outside the allowed groups gets a new account, but no mapped one", async () => {
    const { ann, directory, world, sync } = await company();
    const email = "shared@example.org";
    directory.set("dana", { email: "" });
    await sync();
    await ann.call("setEmail", { username: "dana", email });
    directory.set("zed", { email });
    directory.outsiderIds.add("id-zed");
    const url = JSON.stringify({ login: "zed", email });
    const signOn = () => world.call("finishSignOn", { secret: SECRET, url });
    await expect(signOn()).rejects.toThrow(/dana has this email address, but another id/);
    await ann.call("setEmail", { username: "dana", email: "" });
    expect((await signOn()).account?.username).toBe("zed");
  });

  test.for([
    ["dana@example.org", "smith@example.org", "smith@example.org"],
    ["dana@example.org", "eve@example.org", ""],
    ["", "smith@example.org", "smith@example.org"],
  ] as const)("an address that the owner set to '%s' follows the entry's %s", async (emails) => {
    const [email, inDirectory, expected] = emails;
    const { ann, directory, sync, person } = await company("dana", "eve");
    await sync();
    await ann.call("setEmail", { username: "dana", email });
    directory.set("dana", { email: inDirectory });
    await sync();
    expect((await person("dana")).email).toBe(expected);
  });

  test("P12: a ban holds for the former entry of an account that is linked anew", async () => {
    const { ann, directory, sync, refused } = await company("eve");
    await sync();
    const roomId = await ann.room("staff", 1, "eve");
    await ann.call("removeMember", { roomId, username: "eve", ban: true });
    directory.set("other");
    await ann.call("linkDirectory", { username: "eve", name: "other" });
    await sync();
    await sync();
    expect((await refused("eve")).message).toMatch(/may have held/);
  });

  test("only one's own entry confirms one's password, and one can't delete the account (P12)", async () => {
    const { logIn, directory, world, works } = await company("dana");
    const { token } = await logIn("dana");
    directory.set("dana", { username: "dsmith" });
    directory.set("newcomer", { username: "dana" });
    const quit = (password: string) => world.call("deleteAccount", { password }, token);
    await expect(quit("newcomer-ldap")).rejects.toThrow(/wrong/);
    await expect(quit("dana-ldap")).rejects.toThrow(/Ask an admin/);
    expect(works(token)).toBe(true);
  });

  test("a test says what would happen, and changes nothing", async () => {
    const { ann, directory, world } = await company();
    directory.set("dana", { isAdmin: true });
    const before = world.log.appliedRevision;
    expect(
      await ann.call("testDirectorySignIn", { name: "dana", password: "dana-ldap" }),
    ).toMatchObject({ refusal: "", change: { outcome: "created", role: 3 } });
    expect(world.log.appliedRevision).toBe(before);
    expect(
      (await ann.call("testDirectorySignIn", { name: "dana", password: "x" })).refusal,
    ).toMatch(/wrong/);
    await expect(ann.call("testDirectorySignIn", { name: "*" })).rejects.toThrow(/nobody/);
  });
});

describe("existing accounts (P14)", () => {
  test("linking ends the password and its link, keeps the second factor, and allows no new password", async () => {
    const { ann, bob, world, sync, refused, works } = await company("bob");
    const own = { username: "bob", password: "bob-password" };
    await bob.call("addSecondFactor", { ...own, secret: FACTOR_SECRET, code: codeAt(world) });
    await ann.call("setEmail", { username: "bob", email: "bob@example.org" });
    const request = { username: "bob", secret: SECRET, newPassword: SECRET };
    await ann.call("createPasswordLink", request);
    expect(await sync()).toMatchObject({ skipped: 1, linked: 0, created: 0 });
    await ann.call("linkDirectory", { username: "bob", name: "bob" });
    expect(works(bob.token)).toBe(false);
    expect((await refused("bob", own)).reason).toBe("WRONG_CREDENTIALS");
    expect((await refused("bob")).reason).toBe("CODE_REQUIRED");
    expect(await ann.refusal("usePasswordLink", request)).toBe("PASSWORD_LINK_NOT_FOUND");
    for (const name of ["createPasswordLink", "resetPassword", "mailLink"] as const)
      await expect(ann.call(name, request)).rejects.toThrow(/directory's password/);
  });

  test("a username alone is a conflict, which the owner settles", async () => {
    const { ann, bob, refused, logIn } = await company("bob", "ann");
    expect((await refused("bob")).message).toMatch(/owner links it/);
    expect((await refused("ann")).message).toMatch(/owns this instance/);
    expect((await ann.call("reviewAccess")).conflicts).toMatchObject([{ account: { id: bob.id } }]);
    await ann.call("linkDirectory", { username: "bob", name: "bob" });
    expect((await logIn("bob")).account?.id).toBe(bob.id);
    expect((await ann.call("reviewAccess")).conflicts).toEqual([]);
    await expect(ann.call("linkDirectory", { username: "cy", name: "bob" })).rejects.toThrow(
      /linked to the account bob/,
    );
    await expect(ann.call("linkDirectory", { username: "ann", name: "ann" })).rejects.toThrow(
      /owns/,
    );
  });

  test.for([
    ["its id", GUID.toUpperCase(), "old@example.org"],
    ["the bytes of its id", String.raw`\1e\bc\ff\1e\a3\4a\01\4c\8d\02\03\04\05\06\07\08`, ""],
    ["its address", "dana", "dana@example.org"],
  ] as const)("an entry finds its imported account by %s", async ([, directoryId, email]) => {
    const { ann, directory, logIn } = await company();
    directory.set("dana", { id: GUID });
    const { accountId } = await ann.call("importPerson", {
      key: "U1",
      name: "d",
      email,
      directoryId,
    });
    expect((await logIn("dana")).account?.id).toBe(accountId);
  });

  test.for(["used", "gone", "disabled"])(
    "an edited address does not open the account of somebody else (%s)",
    async (name) => {
      const { ann, directory, refused, sync } = await company();
      await ann.call("setEmail", { username: "bob", email: "used@example.org" });
      await ann.call("importPerson", {
        key: "U1",
        name: "gone",
        email: "gone@example.org",
        directoryId: "gone",
      });
      await ann.call("importPerson", {
        key: "U2",
        name: "disabled",
        email: "disabled@example.org",
      });
      directory.set("disabled", { isDisabled: true });
      directory.set("eve", { email: `${name}@example.org` });
      expect((await refused("eve")).message).toMatch(/owner links it/);
      expect(await sync()).toMatchObject({ skipped: 1, linked: 0 });
    },
  );

  test.for(["bob", "dana"])(
    "P12: nor if an admin renames that account to match their own entry (%s)",
    async (username) => {
      const { ann, cy, directory, refused, sync } = await company();
      await ann.call("setAccountRole", { username: "cy", role: 3 });
      await ann.call("setEmail", { username: "bob", email: "bob@example.org" });
      const dana = { key: "U1", name: "dana", email: "dana@example.org", directoryId: "4711" };
      await ann.call("importPerson", dana);
      await cy.call("renameAccount", { username, newUsername: "cyril" });
      directory.set("cyril", { email: `${username}@example.org` });
      expect(await sync()).toMatchObject({ skipped: 1, linked: 0 });
      expect((await refused("cyril")).message).toMatch(/owner links it/);
    },
  );

  test("an entry finds its account by the address and the username from the first import", async () => {
    const { ann, logIn } = await company("dana");
    const { accountId } = await ann.call("importPerson", {
      key: "U1",
      name: "Dana",
      directoryId: "",
    });
    await ann.call("renameAccount", { username: "dana", newUsername: "smith" });
    await ann.call("importPerson", {
      key: "U1",
      name: "smith",
      email: "dana@example.org",
      directoryId: "4711",
    });
    expect((await logIn("dana")).account?.id).toBe(accountId);
  });

  test("an imported leaver is deactivated if their entry is disabled, and named if it is gone", async () => {
    const { ann, directory, sync } = await company("dana");
    directory.set("off", { isDisabled: true });
    for (const name of ["dana", "off", "gone"])
      await ann.call("importPerson", { key: name, name, directoryId: `id-${name}` });
    expect(await sync()).toMatchObject({
      linked: 1,
      deactivated: 1,
      warnings: [expect.stringMatching(/them: gone$/)],
      warningReferences: [{ id: expect.stringContaining("ldapUnmatched") }],
    });
  });

  test("P13: an imported leaver is deactivated also outside the allowed groups", async () => {
    const { ann, directory, sync } = await company("dana");
    directory.set("off", { isDisabled: true });
    directory.outsiderIds.add("id-off");
    await ann.call("importPerson", { key: "U1", name: "off", directoryId: "id-off" });
    expect(await sync()).toMatchObject({ created: 1, deactivated: 1, warnings: [] });
    expect(await sync()).toMatchObject({ deactivated: 0, skipped: 0 });
  });

  test("P12: a deleted leaver is recognised by their GUID in either byte order", async () => {
    const { ann, directory, refused } = await company();
    const directoryId = "1ebcff1e-a34a-014c-8d02-030405060708";
    await ann.call("importPerson", { key: "U1", name: "old", directoryId });
    await ann.call("setAccountActive", { username: "old", active: false });
    await ann.call("removeAccount", { username: "old" });
    directory.set("dana", { id: GUID });
    expect((await refused("dana")).message).toMatch(/forget-restriction/);
  });

  test("P13: an imported leaver whose id is their username is deactivated too", async () => {
    const { ann, directory, sync, person } = await company("dana");
    directory.set("off", { isDisabled: true });
    await ann.call("importPerson", {
      key: "U1",
      name: "off",
      email: "off@example.org",
      directoryId: "off",
    });
    expect(await person("off")).toMatchObject({ awaitsDirectory: true });
    expect(await sync()).toMatchObject({ deactivated: 1, warnings: [] });
  });

  test("a second import brings the id with the address", async () => {
    const { ann, sync, person } = await company("dana");
    const request = { key: "U1", name: "smith", directoryId: "" };
    await ann.call("importPerson", request);
    expect(await person("smith")).toMatchObject({ awaitsDirectory: true });
    await ann.call("importPerson", {
      ...request,
      email: "old@example.org",
      directoryId: "id-dana",
    });
    expect(await sync()).toMatchObject({ linked: 1, created: 0 });
  });

  test("undoing an import keeps a synced account, and the next import finds it", async () => {
    const { ann, logIn, sync } = await company("dana");
    const { importId } = await ann.call("beginImport", { fingerprint: "a", source: "mattermost" });
    const person = { key: "U1", name: "d", email: "dana@example.org" };
    const { accountId } = await ann.call("importPerson", { ...person, importId });
    expect(await sync()).toMatchObject({ linked: 1 });
    const preview = await ann.call("previewUndoImports", { importId });
    expect(preview).toMatchObject({ accounts: 0, keptAccounts: 1 });
    while (!(await ann.call("undoImport", { importId })).done);
    expect(await ann.call("importPerson", person)).toMatchObject({ accountId });
    expect((await logIn("dana")).account?.id).toBe(accountId);
  });

  test("an address never overrides an id", async () => {
    const { ann, directory, logIn, refused, world } = await company("dana");
    await logIn("dana");
    directory.set("dana", { id: "a successor's" });
    directory.set("eve", { id: GUID });
    await ann.call("importPerson", {
      key: "U1",
      name: "eve",
      email: "eve@example.org",
      directoryId: "0".repeat(32),
    });
    await world.call("finishSignOn", { secret: SECRET, url: '{"email":"sam@example.org"}' });
    directory.set("sam");
    for (const name of ["dana", "eve", "sam"])
      expect((await refused(name)).message).toMatch(/owner links it/);
  });

  test("an address that two entries have, or a disabled one, opens and closes no account", async () => {
    const { ann, cy, directory, sync, refused, works } = await company("dana");
    directory.set("dana-admin", { email: "dana@example.org" });
    directory.set("cy", { isDisabled: true });
    await ann.call("setEmail", { username: "bob", email: "dana@example.org" });
    await ann.call("setEmail", { username: "cy", email: "cy@example.org" });
    expect((await refused("dana-admin")).message).toMatch(/Several entries/);
    expect(await sync()).toMatchObject({ skipped: 3, linked: 0 });
    expect(works(cy.token)).toBe(true);
    await ann.call("linkDirectory", { username: "bob", name: "dana" });
    expect(await sync()).toMatchObject({ skipped: 1, created: 1 });
  });

  test("somebody becomes the owner only with a password of their own", async () => {
    const { ann, logIn, sync, works, directory } = await company("dana");
    const { token } = await logIn("dana");
    const request = { username: "dana", secret: SECRET, newPassword: SECRET };
    await expect(ann.call("transferOwnership", request)).rejects.toThrow(/unlink dana/);
    await ann.call("linkDirectory", request);
    expect(works(token)).toBe(false);
    expect(await sync()).toMatchObject({ skipped: 1, linked: 0, created: 0 });
    for (const name of ["createPasswordLink", "usePasswordLink", "transferOwnership"] as const)
      await ann.call(name, request);
    directory.set("dana", { isDisabled: true });
    expect(await sync()).toMatchObject({ problem: "", deactivated: 0 });
    expect((await logIn("dana", { password: SECRET })).account?.owner).toBe(true);
  });
});

describe("a sync", () => {
  test("does what its dry run lists, and the next one nothing", async () => {
    const { ann, directory, sync, person } = await company();
    const groups = [{ id: "g1", name: "Site Reliability" }];
    directory.set("dana", { isAdmin: true, groups, displayName: "Dana Smith" });
    directory.set("eve", { isGuest: true, groups, email: "no address", username: "E V E!" });
    directory.set("off", { isDisabled: true });
    const preview = await ann.call("previewDirectorySync");
    expect(preview).toMatchObject({ report: { created: 2 }, newGroups: ["Site Reliability"] });
    expect(await sync()).toEqual({ ...preview.report, atMs: 0 });
    expect(await person("dana")).toMatchObject({ admin: true, displayName: "Dana Smith" });
    expect((await ann.call("previewDirectorySync")).changes).toEqual([]);
    directory.set("dana", { isAdmin: false, groups: [] });
    directory.set("eve", { isGuest: false });
    expect(await sync()).toMatchObject({ updated: 1 });
    expect((await person("dana")).admin).toBeFalsy();
    expect(await person("e-v-e")).toMatchObject({ guest: true, email: "" });
    expect((await ann.call("listUserGroups")).groups).toMatchObject([
      { name: "site-reliability", memberCount: 1 },
    ]);
  });

  test("P13: names an account that is not linked, but may be a leaver's", async () => {
    const { ann, directory, sync } = await company();
    directory.set("bob", { isDisabled: true });
    expect(await sync()).toMatchObject({ skipped: 1, deactivated: 0 });
    expect((await ann.call("reviewAccess")).conflicts[0]?.problem).toMatch(/bob .* disabled/);
    await ann.call("setAccountActive", { username: "bob", active: false });
    expect(await sync()).toMatchObject({ skipped: 0 });
    expect((await ann.call("reviewAccess")).conflicts).toEqual([]);
  });

  test("P12: makes no second account for a guest who is deactivated during a conflict", async () => {
    const { ann, sync, refused } = await company("bob");
    await ann.call("setAccountRole", { username: "bob", role: 1 });
    expect(await sync()).toMatchObject({ skipped: 1 });
    await ann.call("setAccountActive", { username: "bob", active: false });
    expect(await sync()).toMatchObject({ skipped: 1 });
    expect((await refused("bob")).message).toMatch(/may have held/);
    expect((await ann.call("listPeople", { text: "bob" })).people).toHaveLength(1);
  });

  test("does not take somebody who was rehired for a leaver", async () => {
    const { ann, directory, sync } = await company();
    await ann.call("setEmail", { username: "bob", email: "robert@example.org" });
    directory.set("robert");
    directory.set("bob", { isDisabled: true });
    expect(await sync()).toMatchObject({ skipped: 1 });
    expect((await ann.call("reviewAccess")).conflicts[0]?.problem).toMatch(/owner links it/);
  });

  test("lets two people swap their addresses", async () => {
    const { directory, sync, person } = await company("dana", "eve");
    await sync();
    directory.set("dana", { email: "eve@example.org" });
    directory.set("eve", { email: "dana@example.org" });
    await sync();
    expect((await person("eve@example.org")).username).not.toBe("eve");
    await sync();
    expect((await person("eve@example.org")).username).toBe("dana");
  });

  test("P13: offboards who is disabled or gone, and lifts only its own deactivation", async () => {
    const { ann, directory, sync, logIn, refused, works } = await company("dana", "eve");
    const tokens = [(await logIn("dana")).token, (await logIn("eve")).token];
    directory.set("dana", { isDisabled: true });
    directory.people.delete("eve");
    expect(await sync()).toMatchObject({ deactivated: 2 });
    expect(tokens.filter(works)).toEqual([]);
    await ann.call("setAccountActive", { username: "eve", active: false });
    for (const name of ["dana", "eve"]) directory.set(name, { isDisabled: false });
    expect(await sync()).toMatchObject({ reactivated: 1 });
    await logIn("dana");
    expect((await refused("eve")).message).toMatch(/deactivated/);
  });

  test.for<[string, RegExp, (directory: MemoryDirectory) => unknown]>([
    ["an empty answer", /listed nobody/, ({ people }) => people.clear()],
    ["a repeated id", /not unique/, (directory) => directory.set("eve", { id: "id-dana" })],
    ["an endless id", /unusable/, (directory) => directory.set("eve", { id: "x".repeat(300) })],
    ["other ids", /has stopped/, (directory) => directory.set("dana", { id: "other" })],
    [
      "a long error",
      /^x+/,
      (directory) =>
        vi
          .spyOn(directory, "read")
          .mockRejectedValue(new ParleyError("DIRECTORY_FAILED", "x".repeat(200_000))),
    ],
  ])("changes nothing after %s", async ([, problem, spoil]) => {
    const { ann, directory, sync } = await company("dana");
    await sync();
    directory.set("newcomer");
    spoil(directory);
    await sync();
    expect((await ann.call("getDirectorySync")).last?.problem).toMatch(problem);
    expect(await ann.call("getOverview")).toMatchObject({ people: 4, deactivated: 0 });
  });

  test("stops before many missing entries, until the owner confirms exactly those", async () => {
    const { ann, bob, directory, sync } = await company(...CROWD);
    const hide = async (count: number) => {
      for (const [at, name] of CROWD.entries())
        if (at < count) directory.people.delete(name);
        else directory.set(name);
      await sync();
      return ann.call("getDirectorySync");
    };
    await ann.call("setAccountRole", { username: "bob", role: 3 });
    await sync();
    const first = await hide(5);
    expect(first.held.map(({ username }) => username)).toEqual(CROWD.slice(0, 5));
    expect((await hide(5)).holdId).toBe(first.holdId);
    const { holdId: confirmHoldId } = await hide(6);
    await expect(ann.call("syncDirectory", { confirmHoldId: first.holdId })).rejects.toThrow(
      /has changed/,
    );
    await expect(bob.call("syncDirectory", { confirmHoldId })).rejects.toThrow(/owner/);
    await ann.call("syncDirectory", { confirmHoldId });
    expect((await hide(15)).held).toHaveLength(9);
    expect((await ann.call("getOverview")).deactivated).toBe(0);
    expect(await hide(6)).toMatchObject({ holdId: 0, last: { deactivated: 6 } });
    await hide(0);
    expect((await hide(6)).held).toHaveLength(6);
  });

  test("P13: deactivates disabled entries at once, however many, and while others wait", async () => {
    const { ann, directory, sync } = await company(...CROWD);
    await sync();
    for (const name of CROWD.slice(0, 7)) directory.set(name, { isDisabled: true });
    expect(await sync()).toMatchObject({ problem: "", deactivated: 7 });
    for (const name of CROWD.slice(7, 13)) directory.people.delete(name);
    directory.set("person19", { isDisabled: true });
    directory.set("newcomer");
    expect(await sync()).toMatchObject({ deactivated: 1, created: 0 });
    expect((await ann.call("getDirectorySync")).held).toHaveLength(6);
  });

  test("P13: disabled entries count also outside the allowed groups", async () => {
    const { directory, sync, world } = await company(...CROWD);
    await sync();
    for (const name of [...CROWD.slice(0, 7), "zed"]) {
      directory.set(name, { isDisabled: true });
      directory.outsiderIds.add(`id-${name}`);
    }
    expect.soft(await sync()).toMatchObject({ problem: "", deactivated: 7 });
    const url = JSON.stringify({ email: "zed@example.org" });
    await expect(world.call("finishSignOn", { secret: SECRET, url })).rejects.toThrow(/disabled/);
  });

  test("P13: the review lists whom the directory doesn't know, and says when it can't tell", async () => {
    const { ann, directory, sync } = await company("dana", "eve");
    const outside = async () => (await ann.call("reviewAccess")).outside;
    expect((await outside())?.doubt).toMatch(/No sync/);
    await sync();
    await ann.call("linkDirectory", { username: "eve", name: "" });
    await ann.call("setAccountActive", { username: "cy", active: false });
    const accounts = ["ann", "bob", "eve"].map((username) => ({ username }));
    expect(await outside()).toMatchObject({ accounts, count: 3, doubt: "" });
    directory.isDown = true;
    await sync();
    expect((await outside())?.doubt).toMatch(/has failed/);
  });

  test("P13: the review lists a second account that a leaver has made with an invite link", async () => {
    const { ann, world, directory, logIn, sync } = await company("dana", "eve");
    const { token } = await logIn("dana");
    const { room } = await world.call("createRoom", { name: "plans", visibility: 2 }, token);
    await world.call("createInvite", { roomId: room?.id ?? 0, secret: SECRET }, token);
    await world.call("register", { username: "spare", password: "12345678", inviteSecret: SECRET });
    directory.set("dana", { isDisabled: true });
    expect(await sync()).toMatchObject({ deactivated: 1 });
    const { outside } = await ann.call("reviewAccess");
    expect(outside?.accounts.map(({ username }) => username)).toContain("spare");
  });

  test("gives nobody the name of a user group or a word that calls a room, as its dry run says", async () => {
    const { ann, directory, sync } = await company("all", "ops");
    await ann.call("saveUserGroup", { name: "ops" });
    directory.set("sales", { groups: [{ id: "g1", name: "Sales" }] });
    const names = ["all2", "ops2", "sales2"];
    const { changes } = await ann.call("previewDirectorySync");
    expect(changes.map(({ username }) => username)).toEqual(names);
    await sync();
    for (const username of names) await ann.call("getAccount", { username });
  });

  test("numbers equal usernames in its dry run", async () => {
    const { ann, directory } = await company("twin");
    directory.set("other", { username: "twin" });
    const { changes } = await ann.call("previewDirectorySync");
    expect(changes.map(({ username }) => username)).toEqual(["twin", "twin2"]);
  });

  test("is due after a restore, which may bring leavers back", async () => {
    const { ann, sync, world } = await company("dana");
    await sync();
    expect((await ann.call("getDirectorySync")).pending).toBe(false);
    world.log.restore();
    expect((await ann.call("getDirectorySync")).pending).toBe(true);
  });

  test("P14: gives a leaver's account to nobody who inherits their address", async () => {
    const { directory, sync, refused } = await company("dana");
    await sync();
    directory.set("dana", { isDisabled: true });
    directory.set("eve", { email: "dana@example.org" });
    expect(await sync()).toMatchObject({ deactivated: 1, skipped: 1 });
    expect((await refused("eve")).message).toMatch(/another id/);
  });

  test("stops if one department of a large company is missing", async () => {
    const names = Array.from({ length: 501 }, (_, at) => `person${at}`);
    const { directory, sync } = await company(...names);
    await sync();
    for (const name of names.slice(0, 50)) directory.people.delete(name);
    expect((await sync())?.problem).toMatch(/has stopped/);
  });

  test("does not deactivate somebody who first signed in during its reading", async () => {
    const { directory, sync, start, person } = await company("dana");
    await sync();
    const reading = await directory.read();
    directory.set("eve");
    directory.read = () => start("eve").then(() => reading);
    await sync();
    expect(await person("eve")).toMatchObject({ inDirectory: true, deactivated: undefined });
  });

  test("is not undone by a sign-in that it has overtaken", async () => {
    const { directory, sync, logIn, world } = await company();
    directory.set("dana", { isAdmin: true });
    await sync();
    directory.checkPassword = async () => {
      directory.set("dana", { isAdmin: false });
      await startSync(world);
      return "right";
    };
    expect((await logIn("dana")).account?.admin).toBeFalsy();
  });
});
