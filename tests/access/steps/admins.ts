import type { AccountRow } from "../../../packages/chat/src/state/tables.ts";
import { STATE_VERSION_0_5_0 } from "../../../packages/chat/src/state-version.ts";
import { Breach, type Company, hashOf, type Person, SCIM_SECRET, type Secret } from "../company.ts";
import { logIn, type Session, sessionsOf } from "../tries.ts";
import { disconnect, forgetRecords, isManaged, signOn } from "./outside.ts";
import { join } from "./rooms.ts";
import type { Step, Turn } from "./turn.ts";

/** To whom the owner would give a way into this account. */
function rightful(turn: Turn, { id }: { id: number }): Person {
  return turn.company.factsOf(id).holder ?? turn.person();
}

/** An admin names their own mailbox as readily as the right one. */
function addressFrom(turn: Turn, admin: Person): string {
  const person = turn.person();
  return turn.of([admin.home, person.work, person.work]);
}

export function gaveAddress(
  company: Company,
  by: AccountRow,
  accountId: number,
  email: string,
): void {
  const [facts, reader] = [company.factsOf(accountId), company.readerOf(email)];
  facts.address = by.id === accountId ? {} : { by: by.id, isByAdmin: !by.owner };
  facts.isAddressedByOwner = by.owner;
  const account = company.rows.account(accountId) as AccountRow;
  const hasId = account.linked || facts.ldapName !== undefined || isManaged(company, account);
  facts.isMapped = by.owner && (hasId || account.passwordHash !== "" || facts.isUsed === true);
  if (by.owner) facts.formerSubject = undefined;
  if (by.owner && reader) facts.vouched.add(reader);
}

/** An admin keeps a copy. The owner, who is trusted, hands it over and forgets it. */
function gaveLink(turn: Turn, by: { person: Person; account: AccountRow }, link: Secret): void {
  const { company } = turn;
  if (by.account.owner) company.factsOf(link.accountId).vouched.add(link.person);
  else company.secrets.push({ ...link, person: by.person });
  company.secrets.push(link);
}

async function replaceLink(
  turn: Turn,
  admin: Session,
  account: Pick<AccountRow, "id" | "username">,
) {
  const [{ company }, { username, id: accountId }] = [turn, account];
  const secret = company.newSecret();
  if (!(await company.call("createPasswordLink", { username, secret }, admin.token))) return;
  const [person, issuerId] = [rightful(turn, account), admin.account.id];
  gaveLink(turn, admin, { kind: "link", person, accountId, value: secret, issuerId });
  // The invitation that it replaces includes the address that another admin gave.
  const { address } = company.factsOf(accountId);
  if (address.isByAdmin && address.by !== issuerId) address.isVoid = true;
}

async function inviteUnderOtherSpelling(company: Company, email: string, token: string) {
  if (company.rows.meta.stateVersion < STATE_VERSION_0_5_0) return;
  const request = { username: "twin", email: `${email}.`, secret: company.newSecret() };
  if (await company.call("createAccount", request, token))
    throw new Breach("P14: another spelling of an email address gets a second account");
}

export const ACCOUNT_STEPS = {
  async createAccount(turn, company) {
    const admin = turn.admin();
    const [person, secret] = [turn.person(), company.newSecret()];
    const username = turn.of([person.name, person.name, "spare"]);
    const email = turn.of(["", person.work, admin.account.owner ? person.work : admin.person.home]);
    const renewLink = !admin.account.owner;
    const request = { username, email, secret, renewLink, guest: turn.of([false, false, true]) };
    const reply = await company.call("createAccount", request, admin.token);
    if (!reply?.account || reply.expiresAtMs === 0) return;
    const { id: accountId } = reply.account;
    turn.touch(accountId);
    if (reply.created) gaveAddress(company, admin.account, accountId, email);
    if (reply.created && email) await inviteUnderOtherSpelling(company, email, admin.token);
    const issuerId = admin.account.id;
    gaveLink(turn, admin, { kind: "link", person, accountId, value: secret, issuerId });
    if (email && turn.of([true, false])) await company.call("mailLink", { username }, admin.token);
    if (turn.of([true, false, false])) await replaceLink(turn, turn.admin(), reply.account);
  },
  async setEmail(turn, company) {
    const [admin, account] = [turn.admin(), turn.account()];
    // The owner may mistake a namesake's account for somebody's, unless an id says otherwise.
    const mayErr = !account.linked && !isManaged(company, account) && turn.of([false, false, true]);
    const meant = mayErr ? turn.person() : rightful(turn, account);
    const chosen = admin.account.owner ? meant.work : addressFrom(turn, admin.person);
    const email = turn.of([chosen, chosen, chosen, ""]);
    if (await company.call("setEmail", { username: account.username, email }, admin.token))
      gaveAddress(company, admin.account, account.id, email);
  },
  createPasswordLink: (turn) => replaceLink(turn, turn.admin(), turn.account()),
  mailLink: (turn, company) =>
    company.call("mailLink", { username: turn.account().username }, turn.admin().token),
  async resetPassword(turn, company) {
    const [owner, account, value] = [turn.owner(), turn.account(), company.newSecret()];
    const { username, id: accountId } = account;
    if (!(await company.call("resetPassword", { username, newPassword: value }, owner.token)))
      return;
    const facts = company.factsOf(accountId);
    const [person, issuerId] = [rightful(turn, account), owner.account.id];
    facts.holder = person;
    facts.intruders.clear();
    company.notePasswordReset(accountId);
    const password = { kind: "password", person, accountId, value, issuerId } as const;
    company.secrets.push(password);
    if (turn.of([true, false])) await logIn(company, password);
  },
  async setAccountActive(turn, company) {
    const account = turn.account(({ owner }) => !owner);
    await setActive(company, turn.admin().token, account, account.deactivated);
  },
  async "an admin leaves, or comes back"(turn, company) {
    // One at a time, so that another is there to take over.
    const away = company.accounts.find(({ admin, deactivated }) => admin && deactivated);
    const account = away ?? turn.account(({ admin, owner }) => admin && !owner);
    await setActive(company, turn.owner().token, account, account.deactivated);
    const { holder: person } = company.factsOf(account.id);
    if (!account.deactivated || person === undefined) return;
    if (account.linked) await signOn(company, person, { admin: true });
    else await logIn(company, { kind: "password", person, accountId: account.id, value: "" });
  },
  async setAccountRole(turn, company) {
    const { username, id } = turn.account();
    const role = turn.of([1, 2, 3, 3] as const);
    if (await company.call("setAccountRole", { username, role }, turn.admin().token))
      company.factsOf(id).mustBeGuest = false;
  },
  renameAccount: (turn, company) =>
    company.call(
      "renameAccount",
      { username: turn.account().username, newUsername: turn.person().name },
      turn.admin().token,
    ),
  async removeAccount(turn, company) {
    const { username, id } = turn.account();
    if (!(await company.call("removeAccount", { username }, turn.admin().token))) return;
    forgetRecords(company, id);
  },
  async resetAccess(turn, company) {
    const [account, admin] = [turn.account(), turn.admin()];
    if (turn.of([true, false])) await disconnect(company, admin, account);
    else await company.call("resetAccess", { username: account.username }, admin.token);
  },
  async "lock everybody out of a room"(turn, company) {
    const [{ id: roomId }, admin] = [turn.room(), turn.admin()];
    const members = company.accounts.filter(({ id }) => company.rows.memberRow(roomId, id)?.role);
    for (const one of members) if (!one.passwordHash) await disconnect(company, admin, one);
    for (const one of members)
      if (one.passwordHash) await setActive(company, admin.token, one, false);
    for (const { kind, value } of [...company.secrets])
      if (kind === "invite") await join(company, admin, { inviteSecret: value });
  },
  updateTeam: (turn, company) =>
    company.call("updateTeam", { passwordsOff: turn.of([false, false, true]) }, turn.admin().token),
  async transferOwnership(turn, company) {
    const { username, id } = turn.account((one) => isSettled(company, one));
    if (company.factsOf(id).intruders.size > 0) return;
    const former = turn.owner();
    if (!(await company.call("transferOwnership", { username }, former.token))) return;
    await tookOver(company, id);
    // Often the reason is that the owner leaves.
    if (turn.of([true, false])) await setActive(company, turn.owner().token, former.account, false);
  },
  async makeOwner(turn, company) {
    const { id: accountId } = turn.account((one) => isSettled(company, one));
    const [facts, value] = [company.factsOf(accountId), company.newSecret()];
    const command = { accountId, secretHash: hashOf(value), operator: "op" };
    if (!facts.holder || !(await company.submit("makeOwner", command))) return;
    facts.intruders.clear();
    facts.isOffByAdmin = false;
    company.notePasswordReset(accountId);
    company.secrets.push({ kind: "link", person: facts.holder, accountId, value });
    await tookOver(company, accountId);
  },
} satisfies Record<string, Step>;

export async function setActive(
  company: Company,
  token: string,
  account: AccountRow,
  active: boolean,
) {
  if (!(await company.call("setAccountActive", { username: account.username, active }, token)))
    return;
  const facts = company.factsOf(account.id);
  facts.isOffByAdmin = !active;
  facts.isOffByImport = false;
  // The directory has said that this person has left, so their mailbox may be another's.
  if (active && facts.isOffByDirectory) facts.address.isVoid = true;
  if (active) facts.isOffByDirectory = false;
}

function isSettled(company: Company, { id, owner }: AccountRow): boolean {
  const { holder, vouched } = company.factsOf(id);
  return !owner && holder !== undefined && [...vouched].every((one) => one === holder);
}

async function tookOver(company: Company, accountId: number): Promise<void> {
  company.factsOf(accountId).mustBeGuest = false;
  const token = sessionsOf(company).find(({ account }) => account.owner)?.token;
  await company.call("setScimToken", { secret: SCIM_SECRET }, token);
}
