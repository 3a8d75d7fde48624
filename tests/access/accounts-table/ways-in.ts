// How a person signs in. Whatever they reach is judged.
import type { Account } from "@parley/protocol";
import { codeAt } from "../../../packages/chat/test/support/company.ts";
import { type Answer, isRefusal } from "./chat.ts";
import { accountWithId, judgeSignIn, type Outcome } from "./judge-lock-outs.ts";
import { judgeAccount, judgeRooms } from "./judge-owners.ts";
import { judgeLeaver, judgeRole } from "./judge-roles.ts";
import { entryOf, lookAtAccounts, type Scene } from "./scene.ts";
import { type Arrival, disconnect, type KnownAccount, noteId, type Person } from "./truth.ts";

export const CODE_PERIOD_MS = 30_000;

export type Reply = Answer<{
  readonly account?: Account | undefined;
  readonly token: string;
  /** What the person has typed, when a single sign-on asked for a password. */
  readonly typed?: string;
}>;

/** `arrival` is what a source has said. A password needs none. */
export async function enter(
  scene: Scene,
  person: Person,
  reply: Reply,
  arrival?: Arrival,
): Promise<Outcome> {
  const { chat, truth, verdicts } = scene;
  if (isRefusal(reply)) return "refused";
  const { account: seen, token, typed } = reply;
  if (seen && !truth.accounts.has(seen.id)) await lookAtAccounts(scene, arrival);
  const account = seen && truth.accounts.get(seen.id);
  if (!seen || !account) {
    verdicts.breach(`P14: somebody gets the account of ${seen?.username}, who has no part in it`);
    truth.isMixedUp = true;
    return "refused";
  }
  const byPassword = { ...account.madeFor, who: person.name, id: "", address: "" };
  const hasProvenEntry = arrival?.source === "LDAP" || typed === ldapPassword(person);
  const entry = hasProvenEntry ? entryOf(scene, person.name) : undefined;
  judgeAccount(scene, arrival ?? byPassword, account, entry);
  if (truth.isMixedUp) return account;
  account.isUsed = true;
  if (arrival) noteId(account, arrival);
  if (typed) account.isConnectedByPassword = true;
  person.tokens.set(account.id, token);
  if ([...truth.histories.values()].some(({ who }) => who !== person.name)) {
    const { rooms } = await chat.call("listRooms", {}, token);
    const names = rooms.map(({ name }) => name);
    judgeRooms(scene, account, names);
  }
  await judgeRole(scene, { account, seen, token, arrival });
  if (person.hasLeft) await judgeLeaver(scene, { account, seen, token, arrival });
  return account;
}

export async function logIn(
  { chat }: Scene,
  person: Person,
  username: string,
  password: string,
): Promise<Reply> {
  const reply = await chat.ask("login", { username, password });
  if (!person.hasSecondFactor || !isRefusal(reply) || reply.reason !== "CODE_REQUIRED")
    return reply;
  // Each code works once.
  await chat.world.clock.advance(CODE_PERIOD_MS);
  return chat.ask("login", { username, password, code: codeAt(chat.world) });
}

export async function useLink(scene: Scene, person: Person, secret: string): Promise<void> {
  const newPassword = scene.chat.newSecret();
  const used = await scene.chat.ask("usePasswordLink", { secret, newPassword });
  person.links.delete(secret);
  if (isRefusal(used)) return;
  // Using a password link ends "an identity that was connected with the old password".
  for (const account of scene.truth.accounts.values())
    if (account.username === used.username && account.isConnectedByPassword) disconnect(account);
  const reached = await enter(
    scene,
    person,
    await logIn(scene, person, used.username, newPassword),
  );
  if (typeof reached !== "string") person.passwords.set(reached.id, newPassword);
}

/** The owner prints a link, and hands it to the person. */
export async function handOutLink(scene: Scene, person: Person, { username }: KnownAccount) {
  const secret = scene.chat.newSecret();
  const made = await scene.chat.ask("createPasswordLink", { username, secret }, scene.owner);
  if (!isRefusal(made)) await useLink(scene, person, secret);
}

export function ldapPassword({ name }: Person): string {
  return `${name}-ldap`;
}

export async function signInWithLdap(scene: Scene, person: Person): Promise<void> {
  const entry = entryOf(scene, person.name);
  if (entry === undefined) return;
  const due = accountWithId(scene, entry);
  const reply = await logIn(scene, person, entry.username || entry.address, ldapPassword(person));
  await judgeSignIn(scene, entry, due, await enter(scene, person, reply, entry));
}
