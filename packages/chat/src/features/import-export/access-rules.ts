// What an import, its undoing and an export must respect (P12, P13, P14). The owner who runs them is
// trusted, but can't know all that has happened to each account.

import { importsIgnoreAccess } from "../../releases/0.4.0.ts";
import { scalar } from "../../sql/database.ts";
import type { ApplyContext, Rows } from "../../state/context.ts";
import type { ChatState } from "../../state/state.ts";
import type { AccountRow } from "../../state/tables.ts";
import {
  credentialOf,
  isCredentialValid,
  Kind,
  mailboxOf,
  NO_LINK,
  originOf,
  PROVISIONS,
  Proof,
  pauseEmail,
  readersOf,
  Source,
} from "../identity/index.ts";

export const HELD_IMPORTED_ROOMS = scalar(
  `SELECT room_id FROM retention WHERE room_id > 0 AND hold = 1
   AND EXISTS (SELECT 1 FROM imported WHERE id = room_id)`,
);

/** Who but the owner would read the private history that an import gave this account, as a bot. */
export function otherHolderOf(state: ChatState, accountId: number): AccountRow | undefined {
  if (importsIgnoreAccess(state) || !state.account(accountId)?.bot) return undefined;
  return readersOf(state, accountId)
    .map((id) => state.liveAccount(id))
    .find((holder) => holder?.owner === false);
}

/** The directory knows it by an id, which must go on leading to this account. */
export function hasDirectoryId(rows: Rows, { id }: AccountRow): boolean {
  return (
    rows.db.get(PROVISIONS.byKey, id) !== undefined || originOf(rows, id).formerExternalId !== ""
  );
}

/**
 * Whether somebody here has decided on this person's access. Undoing then leaves both the account
 * and its key, or the next import would make a new account that knows nothing of the decision.
 */
export function hasAccessDecision(rows: Rows, account: AccountRow): boolean {
  if (importsIgnoreAccess(rows.meta)) return false;
  const { source, roleSource } = originOf(rows, account.id);
  // An account's id is the revision that made it. One that came deactivated has not changed since.
  if (account.deleted || (account.deactivated && account.changedRevision > account.id)) return true;
  // Any other account stays anyway, and undoing is how the owner takes a wrong match back.
  if (source !== Source.import) return false;
  const isAddressPaused = !account.deactivated && !isCredentialValid(rows, account.id, Kind.email);
  return hasDirectoryId(rows, account) || roleSource !== Source.import || isAddressPaused;
}

/** Imported history pauses an admin's invitation. That must last, since some history may stay. */
export function keepInvitationPaused(context: ApplyContext, account: AccountRow): void {
  const { state } = context;
  if (importsIgnoreAccess(state)) return;
  if (account.linkHash && !isCredentialValid(state, account.id, Kind.link))
    state.saveAccount(account, NO_LINK);
  if (!isCredentialValid(state, account.id, Kind.email)) pauseEmail(context, account);
}

/** Whether an admin's link or address leads into the account now. */
export function isInvitedByAdmin(rows: Rows, { id, linkHash }: AccountRow): boolean {
  const works = (kind: number) =>
    credentialOf(rows, id, kind).proof === Proof.admin && isCredentialValid(rows, id, kind);
  return (
    (linkHash !== "" && works(Kind.link)) || (mailboxOf(rows, id).email !== "" && works(Kind.email))
  );
}

/** An import's address may replace an admin's. It never brings back a paused or removed one. */
export function takesImportedAddress(rows: Rows, { id }: AccountRow): boolean {
  const { proof } = credentialOf(rows, id, Kind.email);
  return proof === Proof.admin || (proof === Proof.unknown && mailboxOf(rows, id).email === "");
}

/**
 * The next chat takes an exported address for its owner's word. A leaver's is paused there too,
 * and keeps them from signing on as a newcomer.
 */
export function isAddressFitToExport(rows: Rows, { id, deactivated }: AccountRow): boolean {
  const isAdminsWord = credentialOf(rows, id, Kind.email).proof === Proof.admin;
  return deactivated || (isCredentialValid(rows, id, Kind.email) && !isAdminsWord);
}
