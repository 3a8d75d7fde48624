// Watches which accounts the entries of the LDAP directory have, whatever has linked them.
import { DIRECTORY_IDS } from "../../packages/chat/src/features/identity/stores/directory-store.ts";
import { type Claim, lookAtAccounts, noteAddress, noteClaim } from "./accounts.ts";
import { Breach, type Company, type Facts, type Person } from "./company.ts";

/** Checks each link, and tells the model. A sync may also have run as a job, or at a sign-on. */
export function observeEntries(company: Company): void {
  const linked = new Set<string>();
  for (const { id, inDirectory, passwordHash, linkHash, deactivated } of company.accounts) {
    const facts = company.factsOf(id);
    const entryId = inDirectory && company.rows.db.get(DIRECTORY_IDS.byKey, id)?.directoryId;
    const person = entryId && company.people.find(({ entryIds }) => entryIds.includes(entryId));
    if (!entryId || !person) {
      facts.entryId = undefined;
      continue;
    }
    if (linked.has(entryId)) throw new Breach("P14: an entry of the directory has two accounts");
    linked.add(entryId);
    if (passwordHash || linkHash)
      throw new Breach("P13: a password or a link leads round the directory");
    const entry = company.directory.people.get(person.name);
    const isCurrent = entry?.id === entryId;
    const claim: Claim = { source: "ldap", person, id: entryId, address: entry?.email ?? "" };
    if (deactivated || facts.entryId !== entryId) facts.isSparedBySync = false;
    if (facts.entryId !== entryId) noteLink(company, claim, id);
    facts.isOffByDirectory = deactivated && (!isCurrent || entry.isDisabled);
    if (isCurrent) noteAddress(company, claim, id);
  }
}

function noteLink(company: Company, claim: Claim, accountId: number): void {
  const { person, id } = claim;
  const facts = company.factsOf(accountId);
  noteClaim(company, claim, accountId);
  if (!company.mayEnter(person, accountId))
    throw new Breach("P14: an entry of the directory has somebody else's account");
  if (facts.seen === undefined) facts.mustBeGuest = isListedAsGuest(company, person);
  endConnections(company, facts, id);
  Object.assign(facts, { holder: person, entryId: id, lastEntryId: id, awaitsDirectory: false });
}

/** What linking the account to this entry disconnects. "Unlinking alone" disconnects nothing. */
function endConnections(company: Company, facts: Facts, entryId: string): void {
  // "Linking also ends an identity that was connected with a password."
  if (facts.isConnectedByPassword) facts.subject = undefined;
  // Correcting a wrong link "also disconnects its single sign-on".
  if ((facts.lastEntryId ?? entryId) !== entryId) facts.subject = undefined;
  // "So does linking its former entry to another account."
  for (const other of company.allFacts)
    if (other !== facts && other.lastEntryId === entryId)
      Object.assign(other, { subject: undefined, lastEntryId: undefined });
}

/** "A newcomer from another source is a guest" until the source that has guest groups speaks. */
function isListedAsGuest({ directory, settings }: Company, person: Person): boolean {
  return (
    directory.people.get(person.name)?.isGuest ?? (settings.needsGroups && person.isContractor)
  );
}

/** Call it after each step, and before anything within one that can match an account. */
export function observeAccounts(company: Company): void {
  observeEntries(company);
  lookAtAccounts(company);
}
