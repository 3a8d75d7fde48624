// Judges which account a source has given to somebody, where the sources may be wrong about people.
import { mailboxOf } from "../../packages/chat/src/features/identity/stores/mail-store.ts";
import type { AccountRow } from "../../packages/chat/src/state/tables.ts";
import { STATE_VERSION_0_5_0 } from "../../packages/chat/src/state-version.ts";
import { Breach, type Company, type Facts, type Person } from "./company.ts";
import { sessionsOf } from "./tries.ts";

/** What the provider or an entry of the directory says of somebody. */
export interface Claim {
  readonly source: "provider" | "ldap";
  readonly person: Person;
  readonly id: string;
  readonly address: string;
}

/** Notes what the next claim will be judged against. */
export function lookAtAccounts(company: Company): void {
  for (const { id, username, guest, deactivated } of company.accounts) {
    const { email: address } = mailboxOf(company.rows, id);
    company.factsOf(id).seen = { username, address, guest, deactivated };
  }
  company.hasSharedId = company.people.some(
    ({ record }) => record && record.externalId === company.factsOf(record.accountId).subject,
  );
}

/** The source has got this account for the person. What the manual excuses stays wrong. */
export function noteClaim(company: Company, claim: Claim, accountId: number): void {
  const { person, id } = claim;
  const facts = company.factsOf(accountId);
  if (facts.seen === undefined) judgeNewAccount(company, claim, accountId);
  const excuse = company.mayEnter(person, accountId)
    ? undefined
    : excuseFor(company, claim, accountId);
  if (excuse) company.mixUp(accountId, person, excuse);
  facts.ids.add(id);
}

/** Security.md trusts a mailbox with "the account that has its address". */
export function noteAddress(company: Company, { person, address }: Claim, accountId: number): void {
  if (mailboxOf(company.rows, accountId).email !== address) return;
  company.factsOf(accountId).address = {};
  const reader = company.readerOf(address);
  if (reader && reader !== person) company.factsOf(accountId).sharers.add(reader);
}

function excuseFor(company: Company, claim: Claim, accountId: number): string | undefined {
  const { source, person, address } = claim;
  const facts = company.factsOf(accountId);
  const { seen, isUsed, isMapped, awaitsDirectory, entryId, subject } = facts;
  // "No address overrides another id from the same source."
  if (seen?.address !== address || (source === "ldap" ? entryId : subject)) return undefined;
  // The owner's mapping gives it to "the next single sign-on with that verified address".
  if (source === "provider" && isMapped && !isOnlyOfOtherEntries(company, address, entryId))
    return "the owner has mapped the address";
  // SCIM's gives it to "the account's first single sign-on, if it has that address", "unless some
  // account has the same id from both".
  const record = company.people.find((one) => one.record?.accountId === accountId)?.record;
  if (source === "provider" && record && !company.hasSharedId) return "SCIM has mapped the address";
  // An import's gives it to "the entry with both their username and their address".
  if (source === "ldap" && facts.ldapName === company.directory.people.get(person.name)?.username)
    return "an import has mapped the username and the address";
  // "An email address matches only an account that nobody has used, and that has no id."
  const hasId = awaitsDirectory || entryId || subject || record;
  return isUsed || hasId ? undefined : "an unused account without an id goes to its address";
}

/** "An address that only other entries have never opens" an account from LDAP. */
function isOnlyOfOtherEntries(company: Company, address: string, entryId?: string): boolean {
  if (company.settings.stateVersion <= STATE_VERSION_0_5_0 || entryId === undefined) return false;
  const holders = [...company.directory.people.values()].filter(({ email }) => email === address);
  return holders.length > 0 && holders.every(({ id }) => id !== entryId);
}

/** "Whoever was deactivated, banned, muted or a guest gets no new account by coming back." */
function judgeNewAccount(company: Company, { id }: Claim, accountId: number): void {
  if (company.settings.stateVersion <= STATE_VERSION_0_5_0) return;
  const { guest, deactivated } = company.rows.account(accountId) as AccountRow;
  // "A guest may come back as a guest."
  const isBarred = ({ seen, ids, isForgotten }: Facts) =>
    ids.has(id) && !isForgotten && (seen?.deactivated || (seen?.guest && !guest));
  if (!deactivated && company.allFacts.some(isBarred))
    throw new Breach("P12: a restriction ends with its account");
}

/**
 * A source says that the person has left. "LDAP or SCIM" decide, "each for its own accounts". For
 * all others, "`parley user review` lists them", and "also says when it can't tell who has left".
 */
export async function checkLeaverIsListed(company: Company, person: Person): Promise<void> {
  const token = sessionsOf(company).find(({ account }) => account.owner)?.token;
  if (company.settings.stateVersion <= STATE_VERSION_0_5_0 || token === undefined) return;
  const { outside } = (await company.call("reviewAccess", {}, token)) ?? {};
  for (const { id, deactivated, bot } of company.accounts) {
    const { holder, entryId, isSparedBySync } = company.factsOf(id);
    if (holder !== person || deactivated || bot) continue;
    const isManaged = company.people.some(({ record }) => record?.accountId === id);
    // A linked account is LDAP's: "The next sync deactivates the account", and "undoes a
    // reactivation". Only a sync that has stopped leaves the review something to say.
    if (isManaged || (entryId && (!isSparedBySync || outside?.doubt))) continue;
    if (!outside?.accounts.some((one) => one.id === id))
      throw new Breach("P13: a leaver keeps an account that is not in the review", { cause: id });
  }
}
