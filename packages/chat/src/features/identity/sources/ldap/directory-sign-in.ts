// Checks a password at the LDAP directory, in place of comparing it with a stored hash. The rest of
// the sign-in is the same as for any password, so it can't skip the second factor.

import {
  type DirectoryGroups,
  encode,
  LIMITS,
  messageOf,
  ParleyError,
  Refusal,
  type ServerText,
  TestDirectorySignInResponse,
  textToWire,
} from "@parley/protocol";
import { NOBODY } from "../../../../access/actor.ts";
import type { AskedNode, Caller, SignInName, Verified } from "../../../../framework/asked-node.ts";
import type {
  DirectoryPerson,
  DirectoryPort,
  PasswordVerdict,
} from "../../../../framework/directory-port.ts";
import { internalRead, served } from "../../../../framework/operation.ts";
import { matchesBySource, sharesRolesAmongSources } from "../../../../releases/0.5.0.ts";
import { isInUse } from "../../../../state/access.ts";
import { ACCOUNTS } from "../../../../state/tables.ts";
import { STATE_VERSION_0_5_0 } from "../../../../state-version.ts";
import { accountDeactivated, checkRank } from "../../../../validation/checks.ts";
import { cachedTeam, mayUsePassword } from "../../../shared/team-store.ts";
import { refuseOversizedPassword } from "../../credentials/sign-ins.ts";
import { type Arrival, conflictError } from "../../matching/resolution.ts";
import { isManaged, resolve } from "../../matching/resolver.ts";
import { DIRECTORY_IDS, directoryFailed } from "../../stores/directory-store.ts";
import { Source } from "../../stores/origins.ts";
import { texts } from "../../texts.ts";
import { describePerson, reportConflict } from "../conflicts.ts";
import {
  changeView,
  type Decision,
  entryDecision,
  type PlannedChange,
  toEntry,
  userGroupIds,
} from "./directory-changes.ts";
import { EmailHolders } from "./shared-emails.ts";

/** Apply refuses an entry that a sync has overtaken since `readRevision`. It is then read again. */
const READINGS_MAX = 3;

export function isDirectoryOn({ directory, accessCache }: AskedNode): boolean {
  return directory !== undefined && accessCache.stateVersion >= STATE_VERSION_0_5_0;
}

export function requireDirectory(node: AskedNode): DirectoryPort {
  if (node.directory === undefined) throw directoryFailed(texts.ldapOff);
  if (!isDirectoryOn(node)) throw directoryFailed(texts.ldapUpgrading);
  return node.directory;
}

/** For single sign-on, which roles LDAP decides. Undefined without LDAP, or before the upgrade. */
export function directoryGroupsOf({
  directory,
  accessCache,
}: AskedNode): DirectoryGroups | undefined {
  if (directory === undefined || sharesRolesAmongSources(accessCache)) return undefined;
  return {
    decideAdmins: directory.hasAdminGroups === true,
    decideGuests: directory.hasGuestGroups === true,
  };
}

/** Whether the provider's groups decide who is a guest. Undefined without single sign-on. */
export function providerHasGuestGroups({ provider, accessCache }: AskedNode): boolean | undefined {
  if (provider === undefined || sharesRolesAmongSources(accessCache)) return undefined;
  return provider.needsGroups === true;
}

/** The LDAP id of the account with this username. Empty unless LDAP manages the account. */
export const linkedDirectoryId = internalRead(
  "linkedDirectoryId",
  (rows, { usernameKey }: { usernameKey: string }) => {
    const account = rows.accountByKey(usernameKey);
    const row = account?.inDirectory ? rows.db.get(DIRECTORY_IDS.byKey, account.id) : undefined;
    return row?.directoryId ?? "";
  },
);

/**
 * Resolves with nothing if the name or the password is wrong. Otherwise the account exists
 * afterwards, and is as the directory has it. The node must be current.
 */
export async function verifyInDirectory(
  node: AskedNode,
  name: SignInName,
  password: string,
  caller: Caller,
): Promise<Verified | undefined> {
  if (!isDirectoryOn(node)) return undefined;
  // Many directories take a bind without a password for an anonymous one, and accept it.
  if (password === "") throw new Refusal("WRONG_CREDENTIALS", texts.ldapEmptyPassword);
  const directory = withoutCauses(requireDirectory(node));
  let readRevision = node.accessCache.appliedIndex;
  let person = await findPerson(node, directory, name, caller);
  if (person === undefined) {
    // An unknown name is paused like a known one, or the pause would show who exists.
    if (name.typed !== undefined)
      await node.credentials.limitBinds(`name ${name.throttleKey}`, async () => "wrong");
    return undefined;
  }
  const verdict = await bind(node, directory, person, password);
  if (verdict === "wrong") return undefined;
  for (let reading = 1; person !== undefined; reading += 1) {
    const refusal = whyDirectoryRefuses(person, verdict);
    if (refusal !== undefined) throw directoryFailed(refusal);
    try {
      return await admit(
        node,
        await planFor(node, directory, person, caller),
        readRevision,
        caller,
      );
    } catch (cause) {
      const isOvertaken = ParleyError.from(cause).reason === "CREDENTIALS_CHANGED";
      if (!isOvertaken || reading === READINGS_MAX) throw cause;
    }
    readRevision = node.accessCache.appliedIndex;
    [person] = await directory.find({ id: person.id });
  }
  return undefined;
}

type SignOnArrival = Extract<Arrival, { identity: unknown }> & { readonly newAccount: boolean };

export const signOnOutcome = internalRead("signOnOutcome", (rows, arrival: SignOnArrival) => {
  const { kind, account } = resolve(rows, arrival);
  const byId = resolve(rows, { ...arrival, email: "", unverifiedEmail: undefined });
  const byEmail = kind === "adopted" && byId.kind !== "adopted" ? account : undefined;
  const row = byEmail?.inDirectory ? rows.db.get(DIRECTORY_IDS.byKey, byEmail.id) : undefined;
  return {
    needsLdapLookup:
      kind !== "known" && !(byId.kind === "adopted" && isManaged(rows, byId.account)),
    /** The account from LDAP that the address alone would open. */
    opened: row && account && { username: account.username, directoryId: row.directoryId },
    /**
     * The unused account that they would get only by their address. A mapping makes no difference,
     * since an import sets addresses in the owner's name too.
     */
    claimed: byEmail && !isInUse(byEmail) ? byEmail : undefined,
    createsAccount: kind === "new" || (kind === "similar" && arrival.newAccount),
  };
});

/**
 * Before somebody's first single sign-on, applies their LDAP entry as the next sync would. Throws
 * if they would still get a separate account, since LDAP could neither set its role (P12) nor
 * deactivate it (P13), or the account of an entry other than those with their address (P14).
 * It also throws if they would claim an unused account by an address that several entries have.
 * An entry outside the allowed groups is not applied, so its person may get a separate account.
 * Resolves with the id of the entry that has their verified address, if there is just one.
 */
export async function syncBeforeSignOn(
  node: AskedNode,
  arrival: SignOnArrival,
  caller: Caller,
): Promise<string | undefined> {
  const email = arrival.email || arrival.unverifiedEmail;
  if (!email || !isDirectoryOn(node)) return;
  if (!(await node.reads.ask(signOnOutcome, arrival, caller)).needsLdapLookup) return;
  const directory = withoutCauses(requireDirectory(node));
  const readRevision = node.accessCache.appliedIndex;
  const { people, outsiders } = await directory.findAll(email);
  const entries = people.length > 0 ? people : outsiders;
  if (entries.length === 0) return;
  let problem: ServerText | undefined;
  for (const person of people) {
    const change = await planFor(node, directory, person, caller);
    problem ??= change.decision.problem;
    // Only a sync reactivates; see `admit`.
    if (!change.decision.account?.deactivated)
      await submitChange(node, change, readRevision, caller);
  }
  // An unverified address may be a colleague's, so the refusal then tells nothing about the entry.
  const refusal = (why: ServerText | undefined) =>
    directoryFailed((arrival.email && why) || texts.ldapNoAccountWithEmail);
  if (entries.every(({ isDisabled }) => isDisabled)) throw refusal(texts.ldapDisabled);
  const isOnlyEntry = arrival.email !== "" && people.length === 1;
  const entryId = isOnlyEntry && !matchesBySource(node.accessCache) ? people[0]?.id : undefined;
  const outcome = await node.reads.ask(signOnOutcome, { ...arrival, entryId }, caller);
  const { createsAccount, opened, claimed } = outcome;
  if (opened && people.every(({ id }) => id !== opened.directoryId))
    throw refusal(problem ?? texts.ldapOtherEntry({ name: opened.username }));
  if (claimed && people.length + outsiders.length > 1)
    throw conflictError("DIRECTORY_FAILED", { account: claimed, why: "sharedEmail" });
  if (createsAccount && people.length > 0) throw refusal(problem);
  return entryId;
}

/** A cause may name the directory's servers and accounts, which only admins should learn. */
function withoutCauses(directory: DirectoryPort): SignInPort {
  const fail = (): never => {
    throw directoryFailed(texts.ldapUnavailable({ name: directory.name }));
  };
  return {
    find: (by) => directory.find(by).catch(fail),
    findAll: (name) => directory.findAll(name).catch(fail),
    checkPassword: (person, password) => directory.checkPassword(person, password).catch(fail),
  };
}

type SignInPort = Pick<DirectoryPort, "find" | "findAll" | "checkPassword">;

/** The directory's names come first. A username in Parley works too, since it may differ. */
async function findPerson(
  node: AskedNode,
  directory: SignInPort,
  { typed = "", usernameKey }: SignInName,
  caller: Caller,
): Promise<DirectoryPerson | undefined> {
  const named = await findByName(directory, typed);
  if (named !== undefined) return named;
  const id = await node.reads.ask(linkedDirectoryId, { usernameKey }, caller);
  return id === "" ? undefined : (await directory.find({ id }))[0];
}

async function findByName(
  directory: SignInPort,
  typed: string,
): Promise<DirectoryPerson | undefined> {
  const name = typed.trim();
  if (name === "" || name.length > LIMITS.emailBytesMax) return undefined;
  const found = await directory.find({ name });
  if (found.length > 1) throw directoryFailed(texts.ldapAmbiguous);
  return found[0];
}

/** For an admin, who may learn that there is nobody with this name. */
export async function findOnePerson(node: AskedNode, name: string): Promise<DirectoryPerson> {
  const person = await findByName(requireDirectory(node), name);
  if (person === undefined) throw directoryFailed(texts.ldapNobody);
  return person;
}

/** Failures count for the entry, because a directory accepts many spellings of one name. */
function bind(
  node: AskedNode,
  directory: SignInPort,
  person: DirectoryPerson,
  password: string,
): Promise<PasswordVerdict> {
  return node.credentials.limitBinds(`id ${person.id}`, () =>
    directory.checkPassword(person, password),
  );
}

function whyDirectoryRefuses(
  person: DirectoryPerson,
  verdict: PasswordVerdict,
): ServerText | undefined {
  if (person.isDisabled) return texts.ldapDisabled;
  const refusals = {
    right: undefined,
    wrong: texts.ldapWrongPassword,
    must_change: texts.ldapMustChange,
    refused: texts.ldapRefused,
  };
  return refusals[verdict];
}

async function planFor(
  node: AskedNode,
  directory: SignInPort,
  person: DirectoryPerson,
  caller: Caller,
): Promise<PlannedChange> {
  const groupIds = new Map(await node.reads.ask(userGroupIds, {}, caller));
  const entry = toEntry(person, groupIds, providerHasGuestGroups(node));
  // Only a sync makes user groups.
  entry.groupIds = entry.groupIds.filter((id) => id !== 0);
  const decision = await node.reads.ask(entryDecision, entry, caller);
  if (decision.outcome === "unchanged" || entry.email === "") return { entry, decision };
  entry.isEmailShared = new EmailHolders(await directory.findAll(entry.email)).isShared(person);
  return { entry, decision: await node.reads.ask(entryDecision, entry, caller) };
}

async function admit(
  node: AskedNode,
  change: PlannedChange,
  readRevision: number,
  caller: Caller,
): Promise<Verified> {
  // Only a sync reactivates, since this node may have asked an LDAP server that lags behind.
  const known = change.decision.account;
  if (known?.inDirectory && known.deactivated && !change.decision.problem)
    throw accountDeactivated(known);
  await submitChange(node, change, readRevision, caller);
  const { account, problem } = await node.reads.ask(entryDecision, change.entry, caller);
  if (problem !== undefined) throw directoryFailed(problem);
  if (!account?.inDirectory) throw new Refusal("CREDENTIALS_CHANGED", texts.ldapOutOfDate);
  return { accountId: account.id, credentialsRevision: account.credentialsRevision };
}

/** Applies the entry, or takes its conflict to the owner. */
export async function submitChange(
  node: AskedNode,
  { entry, decision }: PlannedChange,
  readRevision: number,
  caller: Caller,
): Promise<void> {
  const { outcome, account, problem, isConflict } = decision;
  if (isConflict && account && problem) {
    const conflict = {
      source: Source.ldap,
      accountId: account.id,
      problem: problem.english,
      email: "",
      person: describePerson(entry.displayName || entry.username, entry.email),
    };
    await reportConflict(node, conflict, caller);
  }
  if (outcome === "skipped" || outcome === "unchanged") return;
  const draft = { ...entry, readRevision };
  await node.submit(node.command("applyDirectoryEntry", draft, NOBODY), caller);
}

export const testDirectorySignIn = served(
  "testDirectorySignIn",
  async (node, { name, password }, caller, { accountId }) => {
    await node.becomeCurrent(caller);
    checkRank(node.accessCache.account(accountId), "admin", "test the directory");
    refuseOversizedPassword(password);
    node.credentials.checkStranger(caller);
    const directory = requireDirectory(node);
    const person = await findOnePerson(node, name);
    // The test signs nobody in, and its password is optional.
    const verdict = password === "" ? "right" : await bind(node, directory, person, password);
    const { entry, decision } = await planFor(node, directory, person, caller);
    if (verdict === "wrong") node.credentials.signInFailed(decision.account?.id ?? 0, caller);
    const refusal = whyDirectoryRefuses(person, verdict) ?? whyChatRefuses(node, decision);
    const response = messageOf(TestDirectorySignInResponse, {
      dn: person.dn,
      id: person.id,
      email: person.email,
      groups: person.groups.map((group) => group.name),
      disabledMarks: directory.disabledMarks.join(", "),
      change: changeView(entry, decision),
      refusal: refusal?.english ?? "",
      refusalReference: refusal && textToWire(refusal),
      revision: node.accessCache.appliedIndex,
    });
    return encode(TestDirectorySignInResponse, response);
  },
);

function whyChatRefuses(node: AskedNode, decision: Decision): ServerText | undefined {
  const { problem, role, account = ACCOUNTS.blank } = decision;
  if (problem !== undefined) return problem;
  if (account.deactivated) return texts.pausedAccount;
  const isAllowed = mayUsePassword(cachedTeam(node.accessCache), { ...account, ...role });
  return isAllowed ? undefined : texts.ldapPasswordsOff;
}
