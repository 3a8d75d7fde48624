// Who issued each credential, and the one rule that says whether it counts (P12, P13). Secrets stay
// with their features, where a token is checked without a query. A credential without a row is
// from before 0.4.0: its issuer is unknown, and it works.

import {
  CredentialKind,
  CredentialProof,
  RoomRemovalReason,
  type ServerText,
} from "@parley/protocol";
import { administers, denied } from "../../checks.ts";
import { recordsNoProvenance } from "../../releases/0.3.0.ts";
import { bool, int, Table } from "../../sql/table.ts";
import { historyFloor, isInUse, isPublic } from "../../state/access.ts";
import type { ApplyContext, Rows } from "../../state/context.ts";
import type { AccountRow, MemberRow } from "../../state/tables.ts";
import { wasImported } from "../shared/import-store.ts";
import { PROVISIONS } from "./identities.ts";
import { noteOrigin, originOf, Source } from "./origins.ts";
import { texts } from "./texts.ts";

export const Kind = {
  password: CredentialKind.CREDENTIAL_KIND_PASSWORD,
  link: CredentialKind.CREDENTIAL_KIND_PASSWORD_LINK,
  email: CredentialKind.CREDENTIAL_KIND_EMAIL_ADDRESS,
  identity: CredentialKind.CREDENTIAL_KIND_IDENTITY,
  signIn: CredentialKind.CREDENTIAL_KIND_SIGN_IN,
  invite: CredentialKind.CREDENTIAL_KIND_INVITE,
  token: CredentialKind.CREDENTIAL_KIND_BOT_TOKEN,
  webhook: CredentialKind.CREDENTIAL_KIND_WEBHOOK,
  requestUrl: CredentialKind.CREDENTIAL_KIND_REQUEST_URL,
} as const;

export const Proof = {
  unknown: CredentialProof.CREDENTIAL_PROOF_UNSPECIFIED,
  none: CredentialProof.CREDENTIAL_PROOF_NONE,
  admin: CredentialProof.CREDENTIAL_PROOF_ADMIN,
  owner: CredentialProof.CREDENTIAL_PROOF_OWNER,
  directory: CredentialProof.CREDENTIAL_PROOF_DIRECTORY,
  provider: CredentialProof.CREDENTIAL_PROOF_IDENTITY_PROVIDER,
  mailbox: CredentialProof.CREDENTIAL_PROOF_MAILBOX,
  password: CredentialProof.CREDENTIAL_PROOF_PASSWORD,
  secondFactor: CredentialProof.CREDENTIAL_PROOF_SECOND_FACTOR,
  link: CredentialProof.CREDENTIAL_PROOF_PASSWORD_LINK,
  registration: CredentialProof.CREDENTIAL_PROOF_REGISTRATION,
} as const;

const OF_BOTS = `kind IN (${Kind.token}, ${Kind.webhook}, ${Kind.requestUrl})`;

export const CREDENTIALS = new Table("credentials", {
  tag: 160,
  keyLength: 3,
  columns: {
    accountId: int,
    kind: int,
    /** Of a sign-in or a token; 0 for the kinds of which an account has one. */
    id: int,
    /** Who else may know its secret; 0 = the directory, the provider or an operator. */
    issuerId: int,
    proof: int,
    revision: int,
    issuedAtMs: int,
    /** The room of a webhook. */
    roomId: int,
    /** The rule's last answer for a bot's credential, which the access cache follows. */
    paused: bool,
  },
  indexes: {
    credentials_by_issuer: "(issuer_id) WHERE issuer_id <> account_id",
    credentials_of_bots: `(issuer_id) WHERE ${OF_BOTS}`,
  },
});
export type CredentialRow = Readonly<typeof CREDENTIALS.blank>;
export const CREDENTIALS_OF = CREDENTIALS.where("account_id = ? ORDER BY kind, id");
/** For other accounts than its own. A row may outlast its secret, until the next replaces it. */
export const ISSUED_BY = CREDENTIALS.where(
  "issuer_id = ? AND issuer_id <> account_id ORDER BY account_id, kind, id",
);

export const ISSUED_TO_BOTS = CREDENTIALS.where(
  `issuer_id = ? AND ${OF_BOTS} ORDER BY account_id, kind, id`,
);

export type Provenance = Pick<CredentialRow, "issuerId" | "proof">;

export const NO_LINK = { linkHash: "", linkExpiresAtMs: 0, linkMakerId: 0 };

export function onWordOf({ id, owner }: AccountRow): Provenance {
  return { issuerId: id, proof: owner ? Proof.owner : Proof.admin };
}

export function credentialOf({ db }: Rows, accountId: number, kind: number, id = 0): CredentialRow {
  const unknown = { ...CREDENTIALS.blank, accountId, kind, id };
  return db.get(CREDENTIALS.byKey, accountId, kind, id) ?? unknown;
}

export function saveCredential({ state, db }: ApplyContext, credential: CredentialRow): void {
  if (!recordsNoProvenance(state)) db.put(CREDENTIALS, credential);
}

type Draft = Provenance & Pick<CredentialRow, "accountId" | "kind"> & Partial<CredentialRow>;

function issuedNow({ revision, dateMs }: ApplyContext, draft: Draft): CredentialRow {
  return { ...CREDENTIALS.blank, revision, issuedAtMs: dateMs, ...draft };
}

/** Records a credential, in place of the last of its kind. */
export function issue(context: ApplyContext, draft: Draft): void {
  saveCredential(context, issuedNow(context, draft));
  noteInviter(context, draft);
}

/** Whoever gives the way into an unused account decides who gets it. Its use has the last word. */
export function noteInviter(context: ApplyContext, { accountId, issuerId, proof }: Draft): void {
  const account = context.state.account(accountId);
  if (proof === Proof.admin && account?.bot === false && !isInUse(account))
    noteOrigin(context, accountId, { inviterId: issuerId });
}

/** Throws unless what `issuer` is about to give the account would count. */
export function checkMayIssue(
  context: ApplyContext,
  issuer: AccountRow,
  { id: accountId }: AccountRow,
  action: string,
): void {
  const credential = issuedNow(context, { accountId, kind: Kind.link, ...onWordOf(issuer) });
  if (wouldGain(context.state, issuer, credential))
    throw denied(
      `Only the instance owner can ${action} an account that is in use, or for which private messages wait.`,
      "instance",
    );
}

/** The rule. It says why a credential does not count now, or gives undefined. */
export function objectionTo(rows: Rows, credential: CredentialRow): ServerText | undefined {
  const { accountId, kind, issuerId, proof } = credential;
  const account = rows.account(accountId);
  const issuer = rows.account(issuerId);
  if (account === undefined || account.deactivated) return texts.pausedAccount;
  if (proof === Proof.none) return texts.pausedConfirm;
  if (kind === Kind.link && proof === Proof.mailbox)
    return objectionTo(rows, credentialOf(rows, accountId, Kind.email));
  if (issuer === undefined || issuerId === accountId) return undefined;
  if (issuer.deleted || issuer.deactivated) return texts.pausedLeft;
  if (issuer.guest) return texts.pausedGuest;
  const isOut = account.bot && wasRemoved(rows.memberRow(credential.roomId, issuerId));
  if (account.bot) return isOut ? texts.pausedRemoved : undefined;
  // The owner is trusted, so what they have issued outlasts their ownership.
  if (proof === Proof.owner) return undefined;
  if (!administers(issuer)) return texts.pausedNoAdmin;
  return wouldGain(rows, issuer, credential) ? texts.pausedTaken : undefined;
}

export function counts(rows: Rows, accountId: number, kind: number): boolean {
  return objectionTo(rows, credentialOf(rows, accountId, kind)) === undefined;
}

export function wasRemoved(member: MemberRow | undefined): boolean {
  const isKicked = member?.removalReason === RoomRemovalReason.ROOM_REMOVAL_REASON_KICKED;
  return isKicked || member?.banned === true;
}

/** Whether an admin who used the credential would be in somebody else's place. */
function wouldGain(
  rows: Rows,
  issuer: AccountRow,
  { accountId, proof, revision }: CredentialRow,
): boolean {
  const account = rows.account(accountId);
  if (proof === Proof.owner || account === undefined) return false;
  const isManaged = rows.db.get(PROVISIONS.byKey, accountId) !== undefined;
  const wasManaged = originOf(rows, accountId).source === Source.directory;
  const isKnown = isManaged || wasManaged || wasImported(rows, accountId);
  return isInUse(account) || isKnown || readsMore(rows, account, issuer, revision);
}

/**
 * Whether `account` reads a private room or conversation that `other` does not. What was shared
 * with it from `revision` on does not count: that is meant for whoever holds its invitation.
 */
export function readsMore(
  rows: Rows,
  account: AccountRow,
  other: AccountRow,
  revision: number,
): boolean {
  return [...rows.roomIdsOf(account.id)].some((roomId) => {
    const [room, own] = [rows.room(roomId), rows.memberRow(roomId, account.id)];
    if (!room || !own || isPublic(room) || own.joinedRevision >= revision) return false;
    const others = rows.memberRow(roomId, other.id);
    return !others?.role || historyFloor(room, others) > historyFloor(room, own);
  });
}
