// Lets in somebody whom the identity provider vouches for: their account, role, groups and address.
import {
  AccountRole,
  type FinishSignOnCommand,
  ParleyError,
  type ProviderIdentity,
  RoomRemovalReason,
  type ServerText,
} from "@parley/protocol";
import { accountDeactivated } from "../../checks.ts";
import { internalRead } from "../../operation.ts";
import { isInUse } from "../../state/access.ts";
import type { ApplyContext, Rows } from "../../state/context.ts";
import { ACCOUNTS, type AccountRow, type RoomRow } from "../../state/tables.ts";
import { accountView } from "../../state/views.ts";
import { exitRoom, joinUnasked, passOwnership } from "../rooms/index.ts";
import { record } from "../shared/audit-log.ts";
import { settleConflict } from "./conflicts.ts";
import {
  credentialOf,
  issue,
  Kind,
  NO_LINK,
  noteInviter,
  Proof,
  type Provenance,
} from "./credential-store.ts";
import { IDENTITIES, PROVIDER, PROVISIONS } from "./identities.ts";
import { MAILBOX_AT, mailboxOf, saveEmail } from "./mail-store.ts";
import { createPerson, noteOrigin, originOf, Source } from "./origins.ts";
import { orphanedRooms } from "./passwords.ts";
import { conflictError, isOwnersWord, resolve } from "./resolver.ts";
import { pauseEmail, revokePassword } from "./revocation.ts";
import { changeRole, type Flags, roleAct } from "./roles.ts";
import { texts } from "./texts.ts";
import { followClaims, groupOf, roomsByGroups } from "./user-groups.ts";
import { numbered } from "./usernames.ts";

const BY_PROVIDER = { issuerId: 0, proof: Proof.provider };

type Person = { readonly identity: ProviderIdentity; readonly newAccount?: boolean } & Pick<
  FinishSignOnCommand,
  | ("username" | "usernameKey" | "displayName" | "email" | "unverifiedEmail")
  | ("admin" | "guest" | "isOutsider" | "hasGroups" | "needsGroups" | "groupIds")
>;

interface Admission {
  /** Undefined = they get a new one. */
  readonly account: AccountRow | undefined;
  readonly isAdopted: boolean;
  /** Nobody has known their role so far. */
  readonly isFirst: boolean;
  readonly role: Flags;
}

export function signOnFailed(message: ServerText): ParleyError {
  return new ParleyError("SIGN_ON_FAILED", message);
}

/** Throws the refusal, if there is one. */
function admissionOf(rows: Rows, person: Person): Admission {
  const found = resolve(rows, person);
  if (found.kind === "conflict") throw conflictError("SIGN_ON_FAILED", found);
  // A second account would part somebody from their history.
  if (found.kind === "similar" && !person.newAccount) throw mayBeTheirs(found.account);
  const account = found.kind === "similar" ? undefined : found.account;
  if (account?.deactivated) throw accountDeactivated(account);
  const awaitsRole = account?.guest && originOf(rows, account.id).roleSource === Source.directory;
  const isFirst = account === undefined || !isInUse(account) || awaitsRole === true;
  if (isFirst && person.needsGroups && !person.hasGroups) throw noGroups();
  // Any other guest stays one, since an admin may have meant it.
  const staysGuest = account?.guest === true && !awaitsRole && !person.admin;
  const guest = Boolean(person.guest || (isFirst && person.isOutsider) || staysGuest);
  const admin = !guest && (person.admin ?? account?.admin ?? false);
  return { account, isAdopted: found.kind === "adopted", isFirst, role: { guest, admin } };
}

export function mayBeTheirs({ username: named }: AccountRow): ParleyError {
  const message = `There is already an account ${named}. If it is yours, sign in with its password and connect it in your settings, or ask the owner to give it your address.`;
  return new ParleyError("USERNAME_TAKEN", message, { named });
}

export function noGroups(): ParleyError {
  return signOnFailed(texts.noGroups);
}

export function newAccount(context: ApplyContext, person: Person): AccountRow {
  if (context.state.instanceOwnerId === 0) throw signOnFailed(texts.teamFirst);
  const names = { ...numbered(context, person), displayName: person.displayName };
  return createPerson(context, { source: Source.provider }, names);
}

export function admit(context: ApplyContext, person: Person): AccountRow {
  const { account: existing, isAdopted, isFirst, role } = admissionOf(context.state, person);
  const account = existing ?? newAccount(context, person);
  if (isAdopted) noteInviter(context, credentialOf(context.state, account.id, Kind.email));
  if (isAdopted || existing === undefined) {
    link(context, account, person.identity, BY_PROVIDER);
    // Somebody else may have held it until now.
    if (isAdopted) revokePassword(context, account);
    const action = existing ? "provider.link" : "account.create";
    record(context, { action, actor: PROVIDER, accountId: account.id });
  }
  if (!account.owner) followRole(context, account, role, isFirst);
  if (existing === undefined) context.tell("onAccountCreated", account);
  if (person.hasGroups) followClaims(context, account, person.groupIds);
  followEmail(context, account, person.email);
  return account;
}

/** It ends the password link, which an admin may know. */
export function link(
  context: ApplyContext,
  account: AccountRow,
  identity: ProviderIdentity,
  provenance: Provenance,
): void {
  const { state, db } = context;
  const orphaned = orphanedRooms(context, account);
  db.put(IDENTITIES, { accountId: account.id, ...identity });
  issue(context, { accountId: account.id, kind: Kind.identity, ...provenance });
  state.saveAccount(account, { ...NO_LINK, linked: true });
  noteOrigin(context, account.id, { formerSubject: "" });
  settleConflict(context, account.id);
  for (const room of orphaned) passOwnership(context, room);
}

function followRole(
  context: ApplyContext,
  account: AccountRow,
  role: Flags,
  isFirst: boolean,
): void {
  const { state } = context;
  const wasGuest = account.guest;
  if (isFirst && role.guest && !wasGuest) leaveUnaskedRooms(context, account);
  const isChanged = changeRole(context, account, role);
  if (isChanged) record(context, { ...roleAct(account.id, role), actor: PROVIDER });
  if (isChanged || originOf(state, account.id).roleSource === Source.directory)
    noteOrigin(context, account.id, { roleSource: Source.provider });
  for (const room of isFirst && wasGuest ? unaskedRooms(context, account) : [])
    joinUnasked(context, room, account);
}

function unaskedRooms({ state }: ApplyContext, account: AccountRow): RoomRow[] {
  return [...state.defaultRooms(), ...roomsByGroups(state, account)];
}

/** The account was made before its role was known. */
export function leaveUnaskedRooms(context: ApplyContext, account: AccountRow): void {
  const reason = RoomRemovalReason.ROOM_REMOVAL_REASON_LEFT;
  for (const room of unaskedRooms(context, account)) {
    const member = context.state.member(room.id, account.id);
    if (member) exitRoom(context, { room, member }, account, reason, account.id);
  }
}

/** An address that the owner has set since is part of a recovery, and must not be undone. */
function followEmail(context: ApplyContext, account: AccountRow, email: string): void {
  const { state, db } = context;
  const { id } = account;
  if (email === "" || account.owner || db.get(PROVISIONS.byKey, id)) return;
  const holder = state.account(db.get(MAILBOX_AT, email)?.accountId ?? id);
  // The provider had given it to that account before.
  if (holder?.linked && holder !== account) pauseEmail(context, holder);
  if (holder !== account || isOwnersWord(state, account)) return;
  const isProved = credentialOf(state, id, Kind.email).proof === Proof.provider;
  if (!isProved || mailboxOf(state, id).email !== email)
    saveEmail(context, account, email, BY_PROVIDER);
}

export const admissionPreview = internalRead("admissionPreview", (rows, person: Person) => {
  const { account, isAdopted: adopted, role } = admissionOf(rows, person);
  const { username, displayName } = person;
  const shown = account ?? { ...ACCOUNTS.blank, username, displayName };
  const groups = person.groupIds.map((id) => groupOf(rows, id).name);
  return { account: accountView(shown), adopted, role: roleOf({ ...shown, ...role }), groups };
});

function roleOf({ owner, admin, guest }: AccountRow): AccountRole {
  if (owner) return AccountRole.ACCOUNT_ROLE_OWNER;
  if (admin) return AccountRole.ACCOUNT_ROLE_ADMIN;
  return guest ? AccountRole.ACCOUNT_ROLE_GUEST : AccountRole.ACCOUNT_ROLE_MEMBER;
}
