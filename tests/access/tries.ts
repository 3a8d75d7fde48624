// What people do with the secrets that they have. After each step they try them all.

import { BotTokenKind, RoomVisibility } from "@parley/protocol";
import { SlackError } from "../../apps/server/src/features/apps/slack/errors.ts";
import { redeem } from "../../apps/server/src/features/apps/slack/tickets.ts";
import { CACHED_BOTS } from "../../packages/chat/src/features/identity/stores/bot-store.ts";
import { mailboxOf } from "../../packages/chat/src/features/identity/stores/mail-store.ts";
import type { AccountRow } from "../../packages/chat/src/state/tables.ts";
import { hexOf } from "../../packages/chat/src/util/bytes.ts";
import { unlessRefused } from "../../packages/chat/src/validation/checks.ts";
import { RESOURCE } from "../../packages/chat/test/support/assistants.ts";
import { codeAt } from "../../packages/chat/test/support/company.ts";
import {
  Breach,
  type Company,
  hashOf,
  type Person,
  type Secret,
  type SecretKind,
  textOf,
} from "./company.ts";

export interface Session {
  readonly person: Person;
  readonly account: AccountRow;
  readonly token: string;
}

/** One for each person and account that they are signed in to. */
export function sessionsOf(company: Company): Session[] {
  const { rows, world } = company;
  const sessions = new Map<string, Session>();
  for (const { kind, person, accountId, value: token } of company.secrets) {
    const account = kind === "sign-in" && rows.account(accountId);
    if (account && world.service.authentication.lookUp(token))
      sessions.set(`${person.name} ${accountId}`, { person, account, token });
  }
  return [...sessions.values()];
}

export function signedIn(
  company: Company,
  person: Person,
  kind: string,
  reply: { token: string; account?: { id: number } | undefined } | undefined,
  issuerId?: number,
): void {
  if (reply?.account === undefined) return;
  const { id: accountId } = reply.account;
  company.entered({ kind, person, accountId });
  company.secrets.push({ kind: "sign-in", person, accountId, value: reply.token, issuerId });
}

/** The tests' hash contains the password. Wrong ones are not tried, or the node would slow down. */
export function passwordOf(company: Company, person: Person, account: AccountRow): string {
  const password = account.passwordHash.replace("$plain$", "");
  const isKnown = company.secrets.some((one) => one.person === person && one.value === password);
  return isKnown ? password : "";
}

export async function logIn(company: Company, { person, accountId }: Secret): Promise<void> {
  const account = company.rows.account(accountId);
  const password = account && passwordOf(company, person, account);
  if (!password) return;
  const reply = await company.call("login", {
    username: account.username,
    password,
    code: codeAt(company.world),
  });
  const { issuerId } = company.secrets.find(({ value }) => value === password) ?? {};
  if (reply && company.isGone(issuerId))
    throw new Breach("P13: a password that a leaver set works");
  signedIn(company, person, "password", reply, issuerId);
}

/** People type an address only if it is theirs. */
export async function useLink(company: Company, link: Secret, email?: string): Promise<void> {
  const { person, accountId, value: secret } = link;
  const newPassword = company.newSecret();
  company.story.push(`${person.name} tries a ${link.kind}`);
  const breach = company.breachBy(link);
  if (!(await company.call("usePasswordLink", { secret, newPassword, email }))) return;
  if (breach) throw breach;
  company.entered(link);
  company.notePasswordReset(accountId);
  const facts = company.factsOf(accountId);
  if (link.kind === "mailed link" && email === mailboxOf(company.rows, accountId).email)
    facts.address = {};
  if (facts.holder === person && link.issuerId !== accountId) facts.intruders.clear();
  const password: Secret = { kind: "password", person, accountId, value: newPassword };
  company.secrets.push(password);
  await logIn(company, password);
}

/** Whether that has changed the account's address. */
export async function confirm(company: Company, { accountId, value: email }: Secret) {
  const isWaiting = mailboxOf(company.rows, accountId).unconfirmed === email;
  const isDone = isWaiting && (await company.submit("confirmEmail", { accountId, email }));
  if (isDone) company.factsOf(accountId).address = {};
  return Boolean(isDone);
}

export function isCurrentLink({ rows }: Company, { accountId, value }: Secret): boolean {
  return rows.account(accountId)?.linkHash === hexOf(hashOf(value));
}

export const TOKEN_KINDS: Partial<Record<SecretKind, BotTokenKind>> = {
  webhook: BotTokenKind.BOT_TOKEN_KIND_WEBHOOK,
  "client secret": BotTokenKind.BOT_TOKEN_KIND_CLIENT_SECRET,
  "app token": BotTokenKind.BOT_TOKEN_KIND_APP,
};

export function works({ world }: Company, { kind, accountId, value }: Secret): boolean {
  const [{ authentication }, { accessCache }] = [world.service, world.log];
  if (kind === "request URL") {
    const bot = CACHED_BOTS.in(accessCache).get(accountId);
    return Boolean(bot?.requestUrl) && textOf([bot?.requestUrl, bot?.otherUrls]).includes(value);
  }
  if (kind === "assistant's token")
    return unlessRefused(() => authentication.lookUp(value, { resource: RESOURCE })) !== undefined;
  return authentication.lookUp(value, TOKEN_KINDS[kind]) !== undefined;
}

export function isResponseUrlValid(company: Company, { value }: Secret): Promise<boolean> {
  const { service, clock } = company.world;
  const redeemed = redeem(service.bots, "responses", value, {
    ...company.newCaller(),
    identity: undefined,
  });
  return clock.finish(redeemed).then(
    () => true,
    (cause: unknown) => (cause instanceof SlackError ? false : Promise.reject(cause)),
  );
}

async function readBarredRooms(
  company: Company,
  { value, barredFrom = new Set() }: Secret,
): Promise<void> {
  for (const roomId of barredFrom) {
    if (company.rows.room(roomId)?.visibility === RoomVisibility.ROOM_VISIBILITY_PUBLIC)
      barredFrom.delete(roomId);
    else if (await company.call("history", { roomId }, value))
      throw new Breach("P12: somebody who was removed reads on through a bot");
  }
}

/**
 * Using a link or a password changes the chat. So those are tried here only if their success would
 * be a breach. The rightful uses are steps.
 */
export async function tryEverything(company: Company): Promise<void> {
  await askForLinksByMail(company);
  await company.apps.tryWhatMustFail();
  for (const secret of [...company.secrets]) {
    const { kind, accountId, value } = secret;
    const breach = company.breachBy(secret);
    if (kind === "confirmation") {
      if (company.isGone(accountId) && (await confirm(company, secret))) throw breach;
    } else if (kind === "password") {
      if (breach) await logIn(company, secret);
    } else if (kind === "link" || kind === "mailed link") {
      if (breach && isCurrentLink(company, secret)) await useLink(company, secret);
    } else if (kind === "invite") {
      if (breach && (await company.call("getRegistration", { inviteSecret: value }))?.invite)
        throw breach;
    } else if (kind === "response URL") {
      if (breach && (await isResponseUrlValid(company, secret))) throw breach;
    } else if (works(company, secret)) {
      if (breach) throw breach;
      if (kind === "bot token") await readBarredRooms(company, secret);
    }
  }
  for (const { record } of company.people) {
    if (record && company.rows.account(record.accountId)?.deleted)
      throw new Breach("P14: the directory has lost somebody whom it manages");
  }
  for (const { id, deactivated } of company.accounts) {
    if (company.factsOf(id).isOffByAdmin && !deactivated)
      throw new Breach("P13: an admin's deactivation was undone");
  }
}

async function askForLinksByMail(company: Company): Promise<void> {
  for (const { id, username } of company.accounts) {
    const { email: name } = mailboxOf(company.rows, id);
    const reader = company.readerOf(name);
    if (reader && !company.mayEnter(reader, id)) await company.call("forgotPassword", { name });
    if (!company.factsOf(id).address.isVoid) continue;
    for (const { account, token } of sessionsOf(company))
      if (account.admin) await company.call("mailLink", { username }, token);
  }
  await company.deliveries.awaitMail();
}
