// Finds the account of somebody who arrives from the identity provider, SCIM or LDAP (P14).
// A wrong match gives away a person's messages, so there is one rule for all sources:
//
// 1. An id matches.
// 2. An email address matches an account that nobody has used and that has no id. It also matches
//    a "mapped" account: one whose address the owner or SCIM has set so that this person gets it.
// 3. Any other likeness needs the account's password, or the owner.
// 4. Whoever may have had a restricted account (deactivated, banned, muted or a guest's) gets no
//    new one (restrictions.ts).
//
// A person's first id is their source's own. `inDirectory` means LDAP, `isManagedByDirectory` SCIM.
// Nothing here changes the state, so a test sign-in and a dry run can use it too.
import { Likeness } from "@parley/protocol";
import { lowerAscii } from "@parley/protocol/domains";
import { matchesBySource } from "../../../releases/0.5.0.ts";
import { isInUse } from "../../../state/access.ts";
import type { Rows } from "../../../state/context.ts";
import type { AccountRow } from "../../../state/tables.ts";
import { credentialOf, isCredentialValid, Kind } from "../stores/credential-store.ts";
import { DIRECTORY_IDS, findByDirectoryId, toUuid } from "../stores/directory-store.ts";
import {
  directoryUsesProviderIds,
  isExternalIdFrom,
  isManagedByDirectory,
} from "../stores/identities.ts";
import { hasOwnerSetEmailSinceLinking, mailboxOf } from "../stores/mail-store.ts";
import { isProvisionalGuest, originOf } from "../stores/origins.ts";
import { type IdSource, idsOf, type StoredId } from "./ids.ts";
import {
  findHolders,
  findRestrictionOf,
  findSimilar,
  type Holder,
  isLinkedToSource,
  type Person,
  personOf,
} from "./person.ts";
import { resolveBySource } from "./releases/0.5.0.ts";
import {
  type Arrival,
  type Conflict,
  conflict,
  type ImportArrival,
  NEW,
  type Resolution,
  restrictedConflict,
} from "./resolution.ts";

/** No stored id has a line break. */
const NOBODYS_ID = "\n";

export function resolve(rows: Rows, arrival: Exclude<Arrival, ImportArrival>): Resolution {
  if (matchesBySource(rows.meta)) return resolveBySource(rows, arrival);
  const person = personOf(arrival);
  const byId = matchById(rows, person);
  if (byId !== undefined) return byId;
  const { byEmail, byName } = findSimilar(rows, person);
  // Somebody with a restricted account's id gets no other account by their address or name, except
  // that a former guest may get a guest's.
  const leadsToGuest = byEmail?.guest === true && !isProvisionalGuest(rows, byEmail);
  const former = findRestrictionOf(rows, { ...person, guest: person.guest || leadsToGuest });
  const hasRestrictedId = former?.likeness === Likeness.LIKENESS_ID;
  if (hasRestrictedId && ![byEmail, byName].some((one) => one?.id === former.account.id))
    return restrictedConflict(former);
  const restricted = leadsToGuest ? findRestrictionOf(rows, person) : former;
  return (
    (byEmail && matchByEmail(rows, person, byEmail)) ??
    askAboutEntry(rows, person) ??
    (byName && askAboutName(rows, person, byName)) ??
    (restricted ? restrictedConflict(restricted) : NEW)
  );
}

// ---- An id matches -----------------------------------------------------------------------------

function matchById(rows: Rows, person: Person): Resolution | undefined {
  const holders = findHolders(rows, person);
  const linked = holders.filter(({ state }) => state === "linked");
  // A directory's deactivation holds even for somebody who has a second account at the provider.
  const known =
    linked.find(({ account }) => account.deactivated && person.source === "provider") ??
    linked.find(
      ({ source, issuer }) => source === person.source && issuer === person.ids[0]?.issuer,
    );
  if (known !== undefined) return { kind: "known", account: known.account };
  const holder = linked[0] ?? holders.findLast((one) => stillMatches(rows, person, one));
  if (holder === undefined) return undefined;
  const isUnlinked = holder.state === "unlinked" && !holder.account.owner;
  if (isUnlinked) return conflict(holder.account, "unlinkedEntry");
  return resolveLink(rows, person, holder.account);
}

function stillMatches(rows: Rows, person: Person, { source, state, account }: Holder): boolean {
  // Only LDAP's unlinked ids still match, or the next sync would make a second account.
  if (state === "unlinked") return source === "ldap" && person.source === "ldap";
  // An id of SCIM's own, such as a nickname, may have been given to a newcomer.
  if (state === "deleted" && person.source === "scim")
    return !account.linked && directoryUsesProviderIds(rows);
  // An import's match may be wrong, so its id must not undo a deactivation by SCIM (P13).
  return state !== "imported" || !originOf(rows, account.id).offByDirectory;
}

function resolveLink(rows: Rows, person: Person, account: AccountRow): Resolution {
  const { source } = person;
  // Neither LDAP nor the provider gets the owner's account, or their admin could take the instance.
  if (account.owner && source !== "scim")
    return conflict(account, source === "ldap" ? "ownersEntry" : "owner");
  if (isLinkedToSource(rows, person, account)) {
    if (source === "scim") return { kind: "known", account };
    return conflict(account, source === "ldap" ? "otherEntry" : "otherId");
  }
  // SCIM and LDAP would undo each other's deactivations.
  if (source !== "provider" && isManaged(rows, account)) return conflict(account, "twoDirectories");
  return { kind: "adopted", account };
}

export function isManaged(rows: Rows, account: AccountRow): boolean {
  return account.inDirectory || isManagedByDirectory(rows, account);
}

// ---- An address matches an unclaimed account, or one that was mapped ---------------------------

function matchByEmail(rows: Rows, person: Person, account: AccountRow): Resolution | undefined {
  const link = resolveLink(rows, person, account);
  if (account.deactivated && (link.kind === "adopted" || person.source === "provider"))
    return conflict(account, "deactivated");
  if (link.kind === "conflict" && link.why === "owner")
    return askOrRefuse(rows, person, account, "owner");
  if (link.kind !== "adopted") return link;
  const doubt = findOtherId(rows, person, account) ?? doubtAboutEmail(rows, person, account);
  return doubt ? askOrRefuse(rows, person, account, doubt) : link;
}

/** An address never overrides an id that can be compared with the person's. */
function findOtherId(rows: Rows, person: Person, account: AccountRow): Conflict | undefined {
  const [own] = person.ids;
  const ids = idsOf(rows, account.id);
  const find = (source: IdSource, state: StoredId["state"]): string | undefined =>
    ids.find((one) => one.source === source && one.state === state)?.id;
  if (own === undefined) return undefined;
  if (person.source === "ldap") {
    // The ids differ, which proves another entry only for UUIDs: an import's may be a username.
    const isOtherUuid = toUuid(find("ldap", "imported") ?? "") && toUuid(own.id);
    return isOtherUuid || find("ldap", "unlinked") ? "otherEntry" : undefined;
  }
  if (person.source === "scim")
    return account.linked && !isMappedByOwner(rows, account) ? "otherExternalId" : undefined;
  if (find("scim", "linked") && isExternalIdFrom(rows, account.id, own.issuer) === "yes")
    return "otherDirectoryId";
  // Only its former id may return to an unlinked account. An admin could otherwise unlink Ann's
  // account to pass it to the next holder of her address.
  const formerId = find("provider", "unlinked");
  return formerId === undefined || formerId === own.id ? undefined : "disconnected";
}

function doubtAboutEmail(rows: Rows, person: Person, account: AccountRow): Conflict | undefined {
  const isLdap = person.source === "ldap";
  if (!isCredentialValid(rows, account.id, Kind.email))
    return isLdap ? "unprovenEntry" : "unconfirmedEmail";
  if (person.isEmailDoubtful) return isLdap ? "sharedEmail" : "unverifiedByProvider";
  if (isUnclaimed(rows, person, account) || isMapped(rows, person, account)) return undefined;
  return isLdap ? "unprovenEntry" : "unprovenEmail";
}

function isUnclaimed(rows: Rows, { isLdapOn }: Person, account: AccountRow): boolean {
  const counts = ({ state }: StoredId): boolean => isLdapOn || state !== "imported";
  return !isInUse(account) && !idsOf(rows, account.id).some(counts);
}

/** Whether somebody who is trusted with the account has said that this address is its person's. */
function isMapped(rows: Rows, person: Person, account: AccountRow): boolean {
  if (person.source === "scim") return true;
  const { mapped } = mailboxOf(rows, account.id);
  if (person.source === "provider")
    return (
      isMappedByOwner(rows, account) ||
      (mapped && !account.linked && isManagedByDirectory(rows, account))
    );
  // Many directories let people edit their address, so the entry's username must also match the one
  // that the account was imported with. Its present username proves nothing: any admin can change
  // it.
  const imported = rows.db.get(DIRECTORY_IDS.byKey, account.id) ?? DIRECTORY_IDS.blank;
  const names = [imported.importedUsernameKey, lowerAscii(imported.directoryId)];
  return mapped && !account.linked && names.includes(person.usernameKey);
}

/**
 * Whether the owner has set the account's address after it was created, got its password and got
 * its imported id. So the address of an invitation stops counting once a password is set.
 */
export function isMappedByOwner(rows: Rows, account: AccountRow): boolean {
  const { id, inDirectory } = account;
  const claimedRevision = Math.max(
    // An account's id is the revision that made it.
    id,
    credentialOf(rows, id, Kind.password).revision,
    inDirectory ? 0 : (rows.db.get(DIRECTORY_IDS.byKey, id)?.revision ?? 0),
  );
  const isLater = credentialOf(rows, id, Kind.email).revision > claimedRevision;
  return isLater && hasOwnerSetEmailSinceLinking(rows, account);
}

/** Whether the owner's mapping gives the account to whoever signs on with its address. */
export function isOpenMapping(rows: Rows, account: AccountRow, issuer: string): boolean {
  if (!isMappedByOwner(rows, account)) return false;
  // The configuration may lack a final slash that the provider sends, or the other way round.
  const own = idsOf(rows, account.id).find(
    (one) => URL.parse(one.issuer)?.href === URL.parse(issuer)?.href,
  );
  const identity = { issuer: own?.issuer ?? issuer, subject: NOBODYS_ID, objectId: "" };
  const { email } = mailboxOf(rows, account.id);
  return resolve(rows, { identity, email, usernameKey: "" }).kind === "adopted";
}

// ---- Anything else needs the password, or the owner --------------------------------------------

/**
 * For an account that may be the person's. At the sign-on page they are asked for its password, and
 * elsewhere it is a conflict. Undefined if they want a new account, and may have one.
 */
function askOrRefuse(
  rows: Rows,
  person: Person,
  account: AccountRow,
  why: Conflict,
): Resolution | undefined {
  const hasPassword = account.passwordHash !== "" || (account.inDirectory && person.isLdapOn);
  if (person.source !== "provider" || !hasPassword || why === "otherDirectoryId")
    return conflict(account, why);
  if (!person.wantsNewAccount) return { kind: "similar", account };
  // A second account would not follow the directory.
  return isManaged(rows, account) ? conflict(account, why) : undefined;
}

/** An account stores one address, but its LDAP entry may have the person's as a further one. */
function askAboutEntry(rows: Rows, person: Person): Resolution | undefined {
  const account = person.entryId ? findByDirectoryId(rows, person.entryId) : undefined;
  if (!account?.inDirectory) return undefined;
  if (account.deactivated) return conflict(account, "deactivated");
  const link = resolveLink(rows, person, account);
  return link.kind === "adopted" ? askOrRefuse(rows, person, account, "sameUsername") : link;
}

/** A username never matches. It only keeps a person from getting a second account unasked. */
function askAboutName(rows: Rows, person: Person, account: AccountRow): Resolution | undefined {
  if (account.deactivated) return undefined;
  if (person.source === "provider") {
    if (findOtherId(rows, person, account) === "otherDirectoryId") return undefined;
    if (isManaged(rows, account)) return askOrRefuse(rows, person, account, "sameUsername");
    return person.wantsNewAccount ? undefined : { kind: "similar", account };
  }
  if (person.source === "scim")
    return mailboxOf(rows, account.id).email === "" ? conflict(account, "sameUsername") : undefined;
  const link = resolveLink(rows, person, account);
  // A namesake is skipped either way. It counts as the owner's own entry, which is no problem to
  // settle, unless both have an address. Those differ, or the address would have matched.
  const { email } = mailboxOf(rows, account.id);
  const isOwnersNamesake = account.owner && email !== "" && person.email !== "";
  return link.kind === "conflict" && !isOwnersNamesake ? link : conflict(account, "unprovenEntry");
}
