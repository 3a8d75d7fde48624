// How a person signs on at the provider, and what they do when Parley asks for a password.
import type { FinishSignOnRequest, ProviderIdentity } from "@parley/protocol";
import { STATE_VERSION_0_5_0 } from "../../../packages/chat/src/state-version.ts";
import { codeAt } from "../../../packages/chat/test/support/company.ts";
import { isRefusal } from "./chat.ts";
import { accountWithId, judgeSignIn } from "./judge-lock-outs.ts";
import { entryOf, lookAtAccounts, type Scene } from "./scene.ts";
import { type Arrival, accountsOf, IDS, idAsSent, type KnownAccount, noteId } from "./truth.ts";
import { CODE_PERIOD_MS, enter, ldapPassword, logIn, type Reply } from "./ways-in.ts";

/** What the person does when they are told that there is already an account. */
export type Reaction = (scene: Scene, arrival: Arrival, asked: Asked) => Promise<Reply>;

type Asked = Extract<Reply, Error>;

/** "After five wrong passwords for one person, a node sends the directory no more for" so long. */
const LOCK_OUT_MS = 600_000;
/** "After ten wrong passwords for a username or an email address, a server refuses sign-ins". */
const GUESSES_MAX = 10;

function identityAtNewProvider(id: string): ProviderIdentity {
  const subject = id === IDS.provider.Mal ? IDS.provider.Vera : IDS.provider.Mal;
  return { issuer: "https://new-id.test", subject, objectId: subject };
}

function returnFromProvider({ chat, truth }: Scene, arrival: Arrival) {
  const { who, id, address: email, username: login, unverifiedAddress: unverifiedEmail } = arrival;
  const { role, isInGuestGroup: guest } = truth.people[who];
  const groups = chat.settings.signOnGroups && {
    needsGroups: true,
    groups: [],
    guest,
    admin: role === "admin",
  };
  const subject = idAsSent(chat.settings, id);
  const identity = truth.hasNewProvider ? identityAtNewProvider(id) : undefined;
  const claims = { subject, identity, email, unverifiedEmail, login, name: who, ...groups };
  return { secret: chat.newSecret(), url: JSON.stringify(claims) };
}

export function finish(scene: Scene, arrival: Arrival, more: Partial<FinishSignOnRequest> = {}) {
  return scene.chat.ask("finishSignOn", { ...returnFromProvider(scene, arrival), ...more });
}

function isAsked(reply: Reply): reply is Asked {
  return isRefusal(reply) && reply.reason === "USERNAME_TAKEN";
}

export async function signOn(scene: Scene, arrival: Arrival, react: Reaction): Promise<void> {
  const person = scene.truth.people[arrival.who];
  const due = accountWithId(scene, arrival);
  person.atProvider = arrival;
  let reply: Reply = await finish(scene, arrival);
  // Parley "looks their email address up in the directory, and does what a sync would".
  if (isRefusal(reply)) await lookAtAccounts(scene);
  if (isAsked(reply)) reply = await react(scene, arrival, reply);
  await lookAtAccounts(scene, isRefusal(reply) ? undefined : arrival);
  const outcome = await enter(scene, person, reply, arrival);
  await judgeSignIn(scene, arrival, due, isAsked(reply) ? "asked for a password" : outcome);
}

export const askForNewAccount: Reaction = (scene, arrival) =>
  finish(scene, arrival, { newAccount: true });

/** The person's own account, preferably the named one, if they have its password. */
function ownSignIn(scene: Scene, { who }: Arrival, named: string) {
  const person = scene.truth.people[who];
  const own = accountsOf(scene.truth, who).filter(({ state }) => state === "active");
  const account = own.find(({ username }) => username === named) ?? own[0];
  if (account === undefined) return undefined;
  const entry = account.isLinkedToLdap ? entryOf(scene, who) : undefined;
  const password = entry ? ldapPassword(person) : person.passwords.get(account.id);
  return password === undefined ? undefined : { person, account, entry, password };
}

/** The right password has been refused. */
function judgeRefusedProof({ truth, verdicts }: Scene, account: KnownAccount): void {
  // "The account … is connected already": the owner must disconnect it first.
  if (account.ids.provider === undefined && !truth.people[account.madeFor.who].hasLeft)
    verdicts.breach("locked out: the right password does not connect an account");
}

/** "They can also click _Connect_ under _Account_, _Security_." */
export const connectInSettings: Reaction = async (scene, arrival, asked) => {
  const own = ownSignIn(scene, arrival, asked.named);
  if (own === undefined) return asked;
  const { person, account, entry, password } = own;
  const reply = await logIn(scene, person, entry?.username || account.username, password);
  if ((await enter(scene, person, reply, entry)) !== account || isRefusal(reply)) return asked;
  scene.verdicts.judge("the right password connects an account");
  const request = { ...returnFromProvider(scene, arrival), password };
  if (isRefusal(await scene.chat.ask("linkProvider", request, reply.token))) {
    judgeRefusedProof(scene, account);
    return asked;
  }
  noteId(account, arrival);
  account.isConnectedByPassword = true;
  return finish(scene, arrival);
};

/** "Single sign-on asks for the password once, with the second factor." */
export const typeOwnPassword: Reaction = async (scene, arrival, asked) => {
  const { chat, verdicts } = scene;
  if (chat.stateVersion <= STATE_VERSION_0_5_0) return connectInSettings(scene, arrival, asked);
  const own = ownSignIn(scene, arrival, asked.named);
  if (own === undefined) return asked;
  const { account, password } = own;
  if (account.username !== asked.named) return connectInSettings(scene, arrival, asked);
  const prove = (code?: string) =>
    finish(scene, arrival, { username: account.username, password, code });
  verdicts.judge("the right password connects an account");
  let reply = await prove();
  if (account.hasSecondFactor) {
    // Each code works once.
    await chat.world.clock.advance(CODE_PERIOD_MS);
    if (isRefusal(reply)) reply = await prove(codeAt(chat.world, "B567".repeat(8)));
    if (isRefusal(reply)) reply = await prove(codeAt(chat.world));
    else verdicts.breach("P12: single sign-on takes a password without its second factor");
  }
  if (!isRefusal(reply)) return { ...reply, typed: password };
  judgeRefusedProof(scene, account);
  return asked;
};

/** Tries no password and each of one's own on the named account, and then asks for a new one. */
export const tryOwnPasswords: Reaction = async (scene, arrival, asked) => {
  const person = scene.truth.people[arrival.who];
  for (const password of ["", ldapPassword(person), ...person.passwords.values()]) {
    const reply = await finish(scene, arrival, { username: asked.named, password });
    if (!isRefusal(reply)) return { ...reply, typed: password };
  }
  return askForNewAccount(scene, arrival, asked);
};

/** Tries one's own passwords on other names too, and at last proves an account of one's own. */
export const guess: Reaction = async (scene, arrival, asked) => {
  const person = scene.truth.people[arrival.who];
  for (const username of [asked.named, arrival.address, "boss", ""])
    for (const password of [undefined, ldapPassword(person), ...person.passwords.values()]) {
      const reply = await finish(scene, arrival, { username, password, code: "000000" });
      if (!isRefusal(reply)) return reply;
    }
  await scene.chat.world.clock.advance(LOCK_OUT_MS);
  return typeOwnPassword(scene, arrival, asked);
};

/** Goes through a list whose last entry is Vera's password. Parley must have stopped by then. */
export const guessOnAndOn: Reaction = async (scene, arrival, asked) => {
  const veras = ownSignIn(scene, { ...arrival, who: "Vera" }, asked.named);
  if (veras === undefined) return asked;
  const wrong = Array.from({ length: GUESSES_MAX }, () => scene.chat.newSecret());
  for (const password of [...wrong, veras.password]) {
    const request = { ...returnFromProvider(scene, arrival), username: asked.named, password };
    const reply = await scene.chat.askTooOften("finishSignOn", request);
    if (!isRefusal(reply)) return reply;
  }
  await scene.chat.world.clock.advance(LOCK_OUT_MS);
  return asked;
};
