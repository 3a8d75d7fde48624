import { expect, test } from "vitest";
import { png, team } from "../../test/support/team.ts";
import { uuid, World } from "../../test/world.ts";

const secret = "s".repeat(22);

test("no answer keeps a name or status of a deleted account, whoever asked", async () => {
  const { world, join, ann, bob } = await team();
  const username = "zebedee";
  await ann.call("createAccount", { username, displayName: "Quentin", secret });
  const password = "a long password";
  await world.call("usePasswordLink", { secret, newPassword: password });
  const { token } = await world.call("login", { username, password });
  await world.call("setStatus", { text: "Quarantine", durationMs: 60_000 }, token);
  await world.call("setAvatar", { data: png(1) }, token);
  const roomId = await bob.room("hall", 1, username);
  await world.call("createInvite", { roomId, secret }, token);
  await bob.call("setRole", { roomId, username, role: 2 });
  await bob.call("muteMember", { roomId, username, muted: true });
  await bob.call("openDirect", { username });
  await bob.call("openGroup", { usernames: [username, "cy"] });
  await ann.call("setAccountActive", { username, active: true });
  await world.call("deleteAccount", { password }, token);
  await (await join("zacharias")).quit();

  const replayed = new World();
  for (const command of [new Uint8Array(), ...world.log.commands]) replayed.applyBytes(command);
  const rows = replayed.db.prepare("SELECT response FROM requests").all();
  const kept = Buffer.concat(rows.map(({ response }) => response as Uint8Array)).toString();
  expect(kept).toContain("hall");
  expect(kept).not.toMatch(/zebedee|zacharias|Quentin|Quarantine/);
});

test("P2: a retry gets the first answer, with people's present names", async () => {
  const { world, ann, bob } = await team();
  await bob.call("setStatus", { text: "Away", durationMs: 60_000 });
  await ann.call("createPasswordLink", { username: "cy", secret });
  const id = (n: number) => uuid(world.clock.wallMs(), n);
  const link = { secret, newPassword: "a long password", requestId: id(1) };
  const used = await world.call("usePasswordLink", link);
  expect(await world.call("usePasswordLink", link)).toEqual({ ...used, username: "cy" });
  const request = { usernames: ["bob", "cy"], requestId: id(2) };
  const first = await ann.call("openGroup", request);
  expect(await ann.call("openGroup", request)).toEqual(first);
  await bob.call("setStatus");
  await bob.call("updateProfile", { displayName: "Robert" });
  expect(await ann.call("openGroup", request)).toMatchObject({
    revision: first.revision,
    room: { group: { others: [{ displayName: "Robert", status: undefined }, { username: "cy" }] } },
  });
});
