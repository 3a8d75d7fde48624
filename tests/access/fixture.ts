// The stories' company, for tests that take their steps by hand.
import { messageOf, ProvisionPersonCommand } from "@parley/protocol";
import { STATE_VERSION } from "../../packages/chat/src/state-version.ts";
import { type Company, hashOf, SCIM_SECRET } from "./company.ts";
import { found } from "./play.ts";
import { passwordOf, sessionsOf } from "./tries.ts";

export const secret = "s".repeat(22);

/** Boss owns it, Lea and Tom are admins, and Kim shares a private room with Lea. */
export async function company(stateVersion = STATE_VERSION) {
  const it = await found({ stateVersion, sharesIds: true, needsGroups: false });
  const as = (name: string) => {
    const session = sessionsOf(it).find(({ person }) => person.name === name);
    if (session === undefined) throw new Error(`${name} is not signed in`);
    const call: Company["call"] = (operation, request) =>
      it.call(operation, request, session.token);
    const password = passwordOf(it, session.person, session.account);
    return { id: session.account.id, token: session.token, password, call };
  };
  const signOn = (claims: object) =>
    it.call("finishSignOn", { secret, url: JSON.stringify(claims) });
  const provision = (fields: Partial<ProvisionPersonCommand>) => {
    const all = {
      tokenHash: hashOf(SCIM_SECRET),
      username: "nina",
      usernameKey: "nina",
      ...fields,
    };
    return it.submit("provisionPerson", messageOf(ProvisionPersonCommand, all));
  };
  const [roomId = 0] = it.rows.roomIdsOf(as("lea").id);
  const people = { boss: as("boss"), lea: as("lea"), tom: as("tom"), kim: as("kim") };
  return { it, ...people, roomId, signOn, provision };
}

export async function botOf(it: Company, token: string, roomId: number): Promise<number> {
  const botId = (await it.call("createBot", { name: "robot" }, token))?.account?.id ?? 0;
  await it.call("createBotToken", { botId, kind: 1, secret }, token);
  await it.call("inviteMember", { roomId, username: "robot" }, token);
  return botId;
}
