import { BotScope, newSecret } from "@parley/client";
import { AccountRole } from "@parley/protocol";
import { expect, test } from "vitest";
import { PIXEL, type Scene } from "./scene.ts";
import { withBot, wordOf } from "./workspace.ts";

const { BOT_SCOPE_PEOPLE: PEOPLE, BOT_SCOPE_EMAIL: EMAIL, BOT_SCOPE_WRITE: WRITE } = BotScope;

export function lookUpTests(scene: Scene): void {
  test("people have their roles, time zones and pictures", async () => {
    const { ann, bob, server } = scene;
    const { web } = await withBot(ann, server.http);
    const roles = { ada: AccountRole.ACCOUNT_ROLE_ADMIN, gus: AccountRole.ACCOUNT_ROLE_GUEST };
    for (const [username, role] of Object.entries(roles)) {
      await ann.call("createAccount", { username, secret: newSecret() });
      await ann.call("setAccountRole", { username, role });
    }
    await bob.call("setProfileDetails", { timeZone: "Asia/Kolkata", jobTitle: "Cook" });
    await bob.call("setAvatar", { data: PIXEL });
    const info = async (user: string) => (await web.users.info({ user })).user;
    expect(await info("ada")).toMatchObject({ is_admin: true, is_owner: false, tz: "UTC" });
    expect(await info("gus")).toMatchObject({ is_admin: false, is_restricted: true });
    expect(await info("bob")).toMatchObject({ tz: "Asia/Kolkata", tz_offset: 19_800 });
    const { profile } = await web.users.profile.get({ user: "bob" });
    expect(profile?.title).toBe("Cook");
    expect(PIXEL.equals(await (await fetch(profile?.image_72 ?? "")).bytes())).toBe(true);
    expect((await web.users.getPresence({ user: "gus" })).presence).toBe("away");
    expect((await web.users.getPresence({ user: "bob" })).presence).toBe("active");
    await bob.call("setAway", { away: true });
    expect((await web.users.getPresence({ user: "bob" })).presence).toBe("away");
  });

  test("P12: only a token with the scope email sees or finds an address", async () => {
    const { ann, server } = scene;
    const { web, webThatMay, applyManifest } = await withBot(ann, server.http);
    const email = "eve@example.org";
    await ann.call("createAccount", { username: "eve", email, secret: newSecret() });
    expect(JSON.stringify(await web.users.list({}))).not.toContain(email);
    expect(await wordOf(web.users.lookupByEmail({ email }))).toBe("users_not_found");
    await applyManifest({});
    expect(await wordOf(web.users.lookupByEmail({ email }))).toBe("missing_scope");
    const { users } = await webThatMay(PEOPLE, EMAIL);
    const { user } = await users.lookupByEmail({ email: "Eve@Example.org" });
    expect(user).toMatchObject({ name: "eve", profile: { email } });
    expect(await wordOf(users.lookupByEmail({ email: "" }))).toBe("users_not_found");
    const writer = await webThatMay(WRITE);
    for (const method of ["users.profile.get", "users.getPresence", "usergroups.list"]) {
      expect(await wordOf(writer.apiCall(method, { user: "eve" }))).toBe("missing_scope");
    }
  });

  test("users.list without a limit has everybody, and a large limit is filled", async () => {
    const { ann, server } = scene;
    const { web } = await withBot(ann, server.http);
    for (let count = 0; count < 205; count += 1) {
      await ann.call("createAccount", { username: `zoe${1_000 + count}`, secret: newSecret() });
    }
    expect((await web.users.list({})).members?.at(-1)?.name).toBe("zoe1204");
    const page = await web.users.list({ limit: 203 });
    const rest = await web.users.list({
      limit: 203,
      cursor: page.response_metadata?.next_cursor ?? "",
    });
    expect([page.members?.length, rest.members?.at(-1)?.name]).toEqual([203, "zoe1204"]);
  });

  test("lists of rooms heed the person and the archive that they are asked for", async () => {
    const { ann, bob, server } = scene;
    const { web, roomId, roomName: channel } = await withBot(ann, server.http);
    type Listed = Promise<{ channels?: { name?: string }[] }>;
    const has = async (list: Listed) => (await list).channels?.some(({ name }) => name === channel);
    expect(await has(web.users.conversations({ user: "bob" }))).toBe(false);
    await bob.call("joinRoom", { roomId });
    expect(await has(web.users.conversations({ user: "bob" }))).toBe(true);
    const reopen = () => wordOf(web.conversations.open({ users: "bob", prevent_creation: true }));
    expect(await reopen()).toBe("channel_not_found");
    await web.conversations.open({ users: "bob" });
    expect(await reopen()).toBe("ok");
    await ann.call("setRoomRules", { roomId, archived: true });
    expect(await has(web.conversations.list({}))).toBe(true);
    expect(await has(web.conversations.list({ exclude_archived: true }))).toBe(false);
    expect((await web.conversations.info({ channel })).channel?.is_archived).toBe(true);
    expect(await wordOf(web.chat.postMessage({ channel, text: "a" }))).toBe("is_archived");
    await web.conversations.leave({ channel });
    expect(await has(web.users.conversations({}))).toBe(false);
  });

  test("the team and a bot have their names", async () => {
    const { ann, server } = scene;
    const { web, name } = await withBot(ann, server.http);
    await ann.call("updateTeam", { name: "Acme" });
    const { team, bot_id: bot = "", user_id } = await web.auth.test();
    expect([team, (await web.team.info()).team?.name]).toEqual(["Acme", "Acme"]);
    expect((await web.bots.info({ bot })).bot).toMatchObject({ id: bot, name, user_id });
    expect(await wordOf(web.bots.info({ bot: "ann" }))).toBe("bot_not_found");
  });
}
