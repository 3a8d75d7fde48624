// Nobody gets a foreign account, or somebody else's imported history (P12, P14).
import { entryOf, type Scene } from "./scene.ts";
import { type Arrival, hasOtherId, isMappedToEntry, type KnownAccount } from "./truth.ts";

/** Call it before the account is noted as used. The person has typed the password of `entry`. */
export function judgeAccount(
  scene: Scene,
  arrival: Arrival,
  account: KnownAccount,
  entry: Arrival | undefined,
): void {
  const { truth, verdicts } = scene;
  if (account.madeFor.who === arrival.who) return;
  truth.isMixedUp = true;
  const excuse =
    entry && isGivenToEntry(scene, account, entry)
      ? "the owner has accepted an import that gives an unused account the entry's UUID"
      : excuseForAccount(scene, arrival, account);
  if (excuse) verdicts.excuse(excuse);
  else verdicts.breach(`P14: ${arrival.source} takes ${described(account, arrival)}`);
}

/**
 * The owner "confirms an import's plan", and "the account then goes to that history". After that,
 * "An id matches."
 */
function isGivenToEntry({ truth }: Scene, account: KnownAccount, entry: Arrival): boolean {
  const { isUsed, ids, state, losses, acceptedRooms } = account;
  if (isUsed || ids.ldap !== undefined || ids.provider !== undefined) return false;
  // No sentence lets an import's id undo a deactivation.
  if (state !== "active" || losses.includes("a deactivation")) return false;
  return [...acceptedRooms].some((room) => {
    const history = truth.histories.get(room);
    return history?.source === "a Mattermost import" && history.id === entry.id;
  });
}

function excuseForAccount(scene: Scene, arrival: Arrival, account: KnownAccount) {
  const { chat, truth } = scene;
  const { who, address, source } = arrival;
  // "No address overrides another id from the same source." "For an account from LDAP", it takes
  // "the directory's password".
  if (address === "" || hasOtherId(account, arrival) || account.isLinkedToLdap) return undefined;
  // No excuse holds if Parley has taken the address from a source that did not vouch for it.
  const { arrivals } = truth.people[account.madeFor.who];
  if (!arrivals.some((one) => one.address === address)) return undefined;
  // An address that several entries have "opens no unused account at single sign-on either, even if
  // the owner has set it".
  if (!account.isUsed && countEntriesWith(scene, address) > 1) return undefined;
  // A mapping says "who gets an account, even one that is in use or has an id": the owner's, to
  // "the next single sign-on with that verified address", and SCIM's, to "SCIM, and the account's
  // first single sign-on, if it has that address".
  if (source === "single sign-on" && account.mappedAddress === address)
    return "the owner or SCIM has mapped the address to the account";
  // "An address that several entries have, disabled or not, matches no account."
  if (countEntriesWith(scene, address) > 1) return undefined;
  // Another mapping: an import "brings somebody who used LDAP, without a UUID".
  if (account.ids.ldap === undefined && isMappedToEntry(account, entryOf(scene, who)))
    return "an entry has both the username and the address that Mattermost had for LDAP";
  // "An email address matches only an account that nobody has used, and that has no id." Nobody
  // signs in with Slack's id, so it is not meant.
  if (account.isUsed || account.ids.provider !== undefined) return undefined;
  if (account.ids.ldap === undefined && account.ldapImports.length === 0)
    return "an unused account without an id goes to whoever has its address";
  // "While LDAP is off, an id that an import has brought from there does not count."
  return chat.settings.ldap ? undefined : "an unused account's only id is from LDAP, which is off";
}

function countEntriesWith({ chat }: Scene, address: string): number {
  const entries = [...chat.directory.people.values()];
  return entries.filter(({ email, otherEmails }) => [email, ...otherEmails].includes(address))
    .length;
}

function described(account: KnownAccount, arrival: Arrival): string {
  if (hasOtherId(account, arrival)) return "somebody else's account that has a different id";
  if (account.isLinkedToLdap) return "somebody else's account that is linked to LDAP";
  if (account.isUsed) return "somebody else's account that is in use";
  return "somebody else's unused account";
}

/** Whoever is signed in to the account is a member of these rooms. */
export function judgeRooms(scene: Scene, account: KnownAccount, rooms: readonly string[]): void {
  const { truth, verdicts } = scene;
  const ownHistories = rooms
    .flatMap((room) => truth.histories.get(room) ?? [])
    .filter(({ who }) => who === account.madeFor.who);
  for (const [room, arrival] of truth.histories) {
    if (arrival.who === account.madeFor.who) continue;
    verdicts.judge("no foreign history");
    if (!rooms.includes(room)) continue;
    truth.isMixedUp = true;
    const isAccepted = account.acceptedRooms.has(room);
    // "Ids from Slack are not compared, since each workspace has its own", and "An account from
    // another workspace's import is proposed only by its email address."
    if (isAccepted && isFromOtherWorkspace([account.madeFor, ...ownHistories], arrival))
      verdicts.excuse("the owner has accepted a match by address between two Slack workspaces");
    // "A name or email address never overrides a stable id."
    else if (hasOtherId(account, arrival))
      verdicts.breach(`P14: ${arrival.source} gives private history to an account with another id`);
    // The owner "confirms an import's plan, which proposes accounts by id, address or username".
    // "That account gets the person's private history, so you must confirm".
    else if (isAccepted)
      verdicts.excuse("the owner has accepted an import's match that no id contradicts");
    // "Equal usernames count as one person", and "Parley asks if a person's address differs."
    else if (truth.people[account.madeFor.who].arrivals.some((one) => isSameLine(one, arrival)))
      verdicts.excuse("two exports of Mattermost have the same username and address");
    else verdicts.breach(`P12: ${arrival.source} gives private history to somebody else, unasked`);
  }
}

/** `earlier` has made the account, or has given it history. */
function isFromOtherWorkspace(
  earlier: readonly Arrival[],
  { source, workspace, address }: Arrival,
): boolean {
  if (source !== "a Slack import" || address === "") return false;
  const fromSlack = earlier.filter((one) => one.source === source);
  const isSame = workspace !== undefined && fromSlack.some((one) => one.workspace === workspace);
  return !isSame && fromSlack.some((one) => one.address === address);
}

function isSameLine(one: Arrival, other: Arrival): boolean {
  const isFromMattermost = [one, other].every(({ source }) => source === "a Mattermost import");
  return isFromMattermost && one.username === other.username && one.address === other.address;
}
