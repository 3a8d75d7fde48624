// What the identity provider, the directory, an import and time do.
import {
  type FinishSignOnRequest,
  ImportPersonRequest,
  messageOf,
  Provisioned,
  ProvisionPersonCommand,
} from "@parley/protocol";
import {
  IDENTITIES,
  PROVISIONS,
} from "../../../packages/chat/src/features/identity/stores/identities.ts";
import { mailboxOf } from "../../../packages/chat/src/features/identity/stores/mail-store.ts";
import { Source } from "../../../packages/chat/src/features/identity/stores/origins.ts";
import { isInUse } from "../../../packages/chat/src/state/access.ts";
import type { AccountRow } from "../../../packages/chat/src/state/tables.ts";
import { type Claim, checkLeaverIsListed, noteAddress, noteClaim } from "../accounts.ts";
import { Breach, type Company, hashOf, type Person, SCIM_SECRET } from "../company.ts";
import { observeAccounts, observeEntries } from "../entries.ts";
import { type Session, signedIn } from "../tries.ts";

import type { Step } from "./turn.ts";

const HOUR_MS = 3_600_000;
export const PROOF = "finishSignOn with a password";

export function claimsOf({ settings }: Company, person: Person, more: object = {}): string {
  const { subject, name: login, work, addressAtProvider: email = work } = person;
  const guest = person.isContractor;
  const groups = settings.needsGroups && { needsGroups: true, groups: [], guest };
  return JSON.stringify({ subject, login, email, ...groups, ...more });
}

/** `proof` is what the person types if they are asked for an account's password. */
export async function signOn(
  company: Company,
  person: Person,
  more = {},
  newAccount = false,
  proof?: Partial<FinishSignOnRequest>,
): Promise<void> {
  const request = { secret: SCIM_SECRET, url: claimsOf(company, person, more), newAccount };
  observeAccounts(company);
  let reply = await company.call("finishSignOn", request);
  const isAsked = proof !== undefined && company.lastRefusal?.reason === "USERNAME_TAKEN";
  if (isAsked) reply = await company.call("finishSignOn", { ...request, ...proof });
  if (company.lastRefusal?.subject === "conflict") noticed(company, person);
  observeEntries(company);
  if (reply?.account === undefined) return;
  const { id: accountId } = reply.account;
  const facts = company.factsOf(accountId);
  const { subject: id, work, addressAtProvider: address = work } = person;
  // Only the right password counts then, and no address.
  if (isAsked) facts.formerSubject = undefined;
  const claim: Claim = { source: "provider", person, id, address };
  noteClaim(company, isAsked ? { ...claim, address: "none" } : claim, accountId);
  checkIds(company, person, accountId);
  company.noteConnected(accountId, id, isAsked);
  if (isAsked) company.done.add(PROOF);
  if (facts.seen === undefined)
    facts.mustBeGuest ||= company.settings.needsGroups && person.isContractor;
  signedIn(company, person, "provider's identity", reply);
  noteAddress(company, claim, accountId);
}

/** The provider has got this account for the person. */
function checkIds(company: Company, person: Person, accountId: number): void {
  const { record, formerRecord, subject } = person;
  const facts = company.factsOf(accountId);
  if (record?.externalId === subject && record.accountId !== accountId)
    throw new Breach("P14: somebody whom the directory manages has a second account");
  const former = formerRecord?.externalId === subject && formerRecord;
  const isThere = former && company.accounts.some(({ id }) => id === former.accountId);
  if (isThere && !facts.seen && !company.factsOf(former.accountId).isForgotten)
    throw new Breach("P14: somebody whom the directory has deleted gets a second account");
  const isById = record?.externalId === subject || (former && former.accountId === accountId);
  if (!isById && (facts.formerSubject ?? subject) !== subject)
    throw new Breach("P14: an admin has given an account to another id");
}

/** The chat has heard that the address is this person's now. */
function noticed(company: Company, { work }: Person): void {
  const account = company.accounts.find(({ username }) => username === company.lastRefusal?.named);
  if (!account || mailboxOf(company.rows, account.id).email === work)
    company.unnoticed.delete(work);
}

async function provision(company: Company, person: Person, change: object): Promise<void> {
  const { name, work: email, record } = person;
  const { sharesIds, needsGroups } = company.settings;
  const externalId = sharesIds ? person.subject : `nickname-${name}`;
  const names = { username: name, usernameKey: name, login: name };
  // A DELETE has no body, so it tells the chat of no new address or id.
  const isRemoval = "remove" in change;
  const body = isRemoval ? {} : { ...names, externalId, email };
  const fields = { ...body, accountId: record?.accountId ?? 0, needsGroups };
  const draft = { ...fields, tokenHash: hashOf(SCIM_SECRET), ...change };
  const known = new Set(company.accounts.map(({ id }) => id));
  const reply = await company.submit("provisionPerson", messageOf(ProvisionPersonCommand, draft));
  if (reply === undefined) return reportConflict(company, person);
  const { id: accountId } = Provisioned.decode(reply);
  const facts = company.factsOf(accountId);
  person.record = isRemoval ? undefined : { accountId, externalId };
  for (const one of company.people)
    if (one.formerRecord?.accountId === accountId) one.formerRecord = undefined;
  if (isRemoval) person.formerRecord = record;
  facts.holder ??= person;
  // An invitation that the directory took over and gave up again is nobody's.
  const isUnused = !isInUse(company.rows.account(accountId) as AccountRow);
  if (isRemoval && isUnused && facts.mustBeGuest === undefined) facts.holder = undefined;
  facts.address = {};
  facts.isOffByDirectory = !("active" in change && change.active);
  if (!known.has(accountId)) facts.mustBeGuest = needsGroups && person.isContractor;
  if (!isRemoval) company.unnoticed.delete(email);
}

async function reportConflict(company: Company, person: Person): Promise<void> {
  const { subject, named, message: problem = "" } = company.lastRefusal ?? {};
  const accountId = company.accounts.find(({ username }) => username === named)?.id;
  if (subject !== "conflict" || accountId === undefined) return;
  noticed(company, person);
  const arrival = { source: Source.directory, email: person.work };
  await company.submit("noteConflict", { accountId, problem, ...arrival });
}

export function isIntruder(company: Company, person: Person): boolean {
  return company.accounts.some(({ id }) => company.factsOf(id).intruders.has(person));
}

export function isManaged({ rows }: Company, { id, inDirectory }: AccountRow): boolean {
  return inDirectory || rows.db.get(PROVISIONS.byKey, id) !== undefined;
}

export async function disconnect(company: Company, admin: Session, { id, username }: AccountRow) {
  const identity = company.rows.db.get(IDENTITIES.byKey, id);
  if (!(await company.call("resetAccess", { username, provider: true }, admin.token))) return;
  company.factsOf(id).subject = undefined;
  if (admin.account.owner) company.factsOf(id).formerSubject = undefined;
  else if (identity) company.factsOf(id).formerSubject = identity.subject;
}

export function forgetRecords({ people }: Company, accountId: number): void {
  for (const person of people)
    if (person.record?.accountId === accountId) person.record = undefined;
}

export const OUTSIDE_STEPS = {
  setScimToken: (turn, company) =>
    company.call("setScimToken", { secret: SCIM_SECRET }, turn.admin().token),
  finishSignOn: (turn, company) =>
    signOn(company, turn.person(), turn.of([{}, {}, {}, { admin: true }]), turn.of([false, true])),
  async provisionPerson(turn, company) {
    const person = turn.person();
    // The directory would take a stolen account for the thief's, and only its admin can mend that.
    if (isIntruder(company, person)) return;
    const changes = [{ active: true }, { active: true }, { active: false }, { remove: true }];
    const change = person.record ? turn.of(changes) : { active: true };
    await provision(company, person, change);
    if (!change.active) await checkLeaverIsListed(company, person);
    // A leaver whom the provider still knows tries to come back as a newcomer.
    if (!change.active && turn.of([true, false])) await signOn(company, person, {}, true);
  },
  async "rehire with a new id"(turn, company) {
    const person = turn.person();
    if (!person.record || isIntruder(company, person)) return;
    await provision(company, person, { active: false });
    person.subject += "+";
    await provision(company, person, { active: true });
  },
  async "help somebody in whose id has changed"(turn, company) {
    const [person, admin] = [turn.person(), turn.admin()];
    if (isIntruder(company, person)) return;
    if (!person.record) await provision(company, person, { active: true });
    await signOn(company, person);
    person.subject += "+";
    if (turn.of([true, false])) await signOn(company, person);
    const account = company.rows.account(person.record?.accountId ?? 0);
    if (account === undefined) return;
    await disconnect(company, admin, account);
    await signOn(company, person);
  },
  async "give a leaver's address to a newcomer"(turn, company) {
    const [leaver, newcomer] = [turn.person(), turn.person()];
    const holders = company.accounts.filter(({ id }) => {
      const { email, unconfirmed } = mailboxOf(company.rows, id);
      return email === leaver.work || unconfirmed === leaver.work;
    });
    // The company has deactivated their accounts, or relies on the provider to keep them out.
    const isClosed = ({ id, deactivated, linked, passwordHash }: AccountRow) =>
      deactivated || (linked && !passwordHash && !company.factsOf(id).isAddressedByOwner);
    const isLeft = (one: AccountRow) =>
      isClosed(one) && !isManaged(company, one) && !mailboxOf(company.rows, one.id).unconfirmed;
    if (leaver === newcomer || holders.length === 0 || !holders.every(isLeft)) return;
    company.story.push(`${newcomer.name} gets the address ${leaver.work}`);
    if (holders.some(({ deactivated }) => !deactivated)) company.unnoticed.add(leaver.work);
    [newcomer.work, leaver.work] = [leaver.work, `${company.newSecret()}@work.test`];
  },
  async importPerson(turn, company) {
    const [{ token }, person] = [turn.owner(), turn.person()];
    const query = { key: `U-${person.name}`, name: person.name, email: person.work };
    const found = await company.call(
      "findImported",
      { queries: [{ ...query, roomName: "", roomId: 0, messageKey: "" }] },
      token,
    );
    const { id = 0, byKey = false } = found?.matches[0] ?? {};
    // The owner confirms what is proposed.
    const accountId = byKey ? 0 : id;
    const request = messageOf(ImportPersonRequest, { ...query, accountId });
    const reply = await company.call("importPerson", request, token);
    if (reply) company.noteImported(person, reply.accountId, person.work, reply.accountId === id);
  },
  async "time passes"(turn, { story, deliveries }) {
    const hours = turn.of([1, 1, 23]);
    story.push(`${hours} h pass`);
    await deliveries.skip(hours * HOUR_MS);
  },
} satisfies Record<string, Step>;
