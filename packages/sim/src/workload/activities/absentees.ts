// What people do with accounts that can't read. Those have no client: the owner imports them, gives
// them passwords and deactivates them, while the others write to them and leave rooms to them.
import type { Activity, Person } from "./person.ts";

const ABSENTEES_MAX = 3;
const OWNER = 3;

async function administer(me: Person, username: string): Promise<void> {
  const { calls, random } = me;
  await calls.write("createAccount", { username, secret: me.newSecret([], 0) });
  if (random.chance(0.2)) await calls.write("resetPassword", { username, newPassword: username });
  // Only a conversation that exists can be written in later.
  await calls.write("openDirect", { username });
  await calls.write("setAccountActive", { username, active: random.chance(0.5) });
}

async function writeTo(me: Person, username: string): Promise<void> {
  const opened = await me.calls.write("openDirect", { username });
  if (opened?.room !== undefined) me.client.send(opened.room.id, me.text("asks"));
}

/** Makes a room for an absentee and maybe somebody else, and leaves it. */
async function leaveTo(me: Person, username: string): Promise<void> {
  const { calls, random, people } = me;
  const name = `legacy ${people.texts++}`;
  const roomId = (await calls.write("createRoom", { name, visibility: 2 }))?.room?.id;
  if (roomId === undefined) return;
  await calls.write("inviteMember", { roomId, username });
  if (random.chance(0.5))
    await calls.write("inviteMember", { roomId, username: me.other().username });
  if (random.chance(0.3)) await calls.write("setRole", { roomId, username, role: OWNER });
  await calls.write("leaveRoom", { roomId });
}

export const ABSENTEES = {
  async "deal-with-absentee"(me) {
    const username = `absentee-${me.random.between(1, ABSENTEES_MAX)}`;
    if (me.client === me.people.owner()) await administer(me, username);
    await me.random.pick([writeTo, leaveTo])(me, username);
  },
} satisfies Record<string, Activity>;
