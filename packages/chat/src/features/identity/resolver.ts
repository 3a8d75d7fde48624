// Says whose account a person has who arrives from the identity provider, the directory or an
// import (P14). A stable id decides. An email address counts only where no id contradicts it, and a
// name never does. It changes nothing, so a test sign-in asks it too.
import { ParleyError, type ProviderIdentity, type Reason, type ServerText } from "@parley/protocol";
import { scalar } from "../../sql/database.ts";
import type { Rows } from "../../state/context.ts";
import type { AccountRow } from "../../state/tables.ts";
import { importedAs } from "../shared/import-store.ts";
import { mayUsePassword, storedTeam } from "../shared/team-store.ts";
import { counts, credentialOf, Kind, Proof } from "./credential-store.ts";
import {
  IDENTITIES,
  IDENTITY,
  IDENTITY_BY_OBJECT,
  PROVISION_BY_ID,
  PROVISIONS,
} from "./identities.ts";
import { MAILBOX_AT, mailboxOf } from "./mail-store.ts";
import { BY_FORMER_ID, originOf } from "./origins.ts";
import { texts } from "./texts.ts";

export type Arrival = { readonly email: string; readonly usernameKey: string } & (
  | { readonly identity: ProviderIdentity; readonly unverifiedEmail?: string | undefined }
  | { readonly externalId: string }
  | { readonly importKey: string }
);

export type Resolution =
  | { readonly kind: "new"; readonly account?: undefined }
  /** Known: it is theirs already. Adopted: it waits for them. Similar: a person has to say. */
  | { readonly kind: "known" | "adopted" | "similar"; readonly account: AccountRow }
  | { readonly kind: "conflict"; readonly account: AccountRow; readonly why: Conflict };

const ANY_MATCH = scalar(
  `SELECT 1 FROM identities i CROSS JOIN provisions p ON p.account_id = i.account_id
   WHERE i.account_id > 0 AND p.external_id = i.object_id LIMIT 1`,
);

const CONFLICTS = {
  otherDirectoryId: texts.directoryId,
  otherId: texts.otherId,
  disconnected: texts.formerId,
  otherExternalId: texts.externalId,
  owner: texts.ownersAccount,
  leaver: texts.deactivatedEmail,
  unproved: texts.unconfirmedEmail,
  unverified: texts.waitingEmail,
  namesake: texts.maybeTheirs,
};
export type Conflict = keyof typeof CONFLICTS;

export function conflictError(
  reason: Reason,
  { account: { username: named }, why }: { account: AccountRow; why: Conflict },
): ParleyError {
  return new ParleyError(reason, CONFLICTS[why]({ name: named }), { subject: "conflict", named });
}

/** The state holds a conflict in English alone. Undefined if the account was renamed since. */
export function findConflictText(english: string, account: AccountRow): ServerText | undefined {
  return Object.values(CONFLICTS)
    .map((withValues) => withValues({ name: account.username }))
    .find((text) => text.english === english);
}

const NEW = { kind: "new" } as const;
const conflict = (account: AccountRow, why: Conflict) =>
  ({ kind: "conflict", account, why }) as const;

export function resolve(rows: Rows, arrival: Arrival): Resolution {
  const addressee = holderOf(rows, rows.db.get(MAILBOX_AT, arrival.email));
  const named = rows.accountByKey(arrival.usernameKey);
  const hints = { addressee, namesake: named?.bot ? undefined : named };
  if ("identity" in arrival) return fromProvider(rows, arrival, hints);
  if ("externalId" in arrival) return fromDirectory(rows, arrival.externalId, hints);
  return fromImport(rows, arrival, hints);
}

type Hints = Record<"addressee" | "namesake", AccountRow | undefined>;

function holderOf(rows: Rows, row: { accountId: number } | undefined): AccountRow | undefined {
  return row && rows.account(row.accountId);
}

function isManaged({ db }: Rows, { id }: AccountRow): boolean {
  return db.get(PROVISIONS.byKey, id) !== undefined;
}

function formerlyManaged(rows: Rows, externalId: string): AccountRow | undefined {
  return holderOf(rows, rows.db.get(BY_FORMER_ID, externalId));
}

export function linkedTo(
  rows: Rows,
  { issuer, subject }: ProviderIdentity,
): AccountRow | undefined {
  return holderOf(rows, rows.db.get(IDENTITY, issuer, subject));
}

/** Somebody at this provider has it. */
export function isClaimed({ db }: Rows, { id }: AccountRow, { issuer }: ProviderIdentity): boolean {
  return db.get(IDENTITIES.byKey, id)?.issuer === issuer;
}

function fromProvider(
  rows: Rows,
  { identity, unverifiedEmail = "" }: Extract<Arrival, { identity: unknown }>,
  { addressee, namesake }: Hints,
): Resolution {
  const managed = holderOf(rows, rows.db.get(PROVISION_BY_ID, identity.objectId));
  // The directory's deactivation counts even if 0.3.0 linked the identity to a second account.
  const own = managed?.deactivated ? managed : linkedTo(rows, identity);
  if (own !== undefined) return { kind: "known", account: own };
  const unverified = holderOf(rows, rows.db.get(MAILBOX_AT, unverifiedEmail));
  const byId = managed ?? formerlyManaged(rows, identity.objectId);
  if (byId?.deactivated) return { kind: "known", account: byId };
  const account = byId ?? addressee ?? unverified;
  if (account === undefined) {
    const isOpen = namesake !== undefined && !isClaimed(rows, namesake, identity);
    return isOpen ? { kind: "similar", account: namesake } : NEW;
  }
  if (account.deactivated) return conflict(account, "leaver");
  if (isClaimed(rows, account, identity))
    return account === unverified ? NEW : conflict(account, "otherId");
  // The owner's account is never adopted, or the provider's admin could take over the instance.
  if (account.owner)
    return account === byId ? conflict(account, "owner") : { kind: "similar", account };
  if (account === byId) return { kind: "adopted", account };
  if (hasOtherDirectoryId(rows, account)) return conflict(account, "otherDirectoryId");
  // Whoever can use their password should connect with it, since adoption ends it.
  const hasPassword = account.passwordHash !== "" && mayUsePassword(storedTeam(rows), account);
  const isMeant = mailboxOf(rows, account.id).mapped || !hasPassword;
  const { formerSubject } = originOf(rows, account.id);
  if (isMeant && formerSubject !== "" && formerSubject !== identity.subject)
    return conflict(account, "disconnected");
  if (isMeant && counts(rows, account.id, Kind.email))
    return addressee ? { kind: "adopted", account } : conflict(account, "unverified");
  const isStuck = !hasPassword || isManaged(rows, account);
  return isStuck ? conflict(account, "unproved") : { kind: "similar", account };
}

/** Some directories send ids of their own. One match shows that this one sends the provider's. */
function hasOtherDirectoryId({ db }: Rows, { id }: AccountRow): boolean {
  return Boolean(db.get(PROVISIONS.byKey, id)?.externalId) && db.number(ANY_MATCH) === 1;
}

function fromDirectory(rows: Rows, externalId: string, { addressee, namesake }: Hints): Resolution {
  const same = holderOf(rows, rows.db.get(IDENTITY_BY_OBJECT, externalId));
  if (same !== undefined)
    return { kind: isManaged(rows, same) ? "known" : "adopted", account: same };
  // An id of the directory's own, such as a nickname, may go to a newcomer.
  const former = formerlyManaged(rows, externalId);
  if (former?.linked === false && rows.db.number(ANY_MATCH) === 1)
    return { kind: "adopted", account: former };
  if (addressee === undefined) {
    const isOpen = namesake?.deactivated === false && !isManaged(rows, namesake);
    return isOpen && mailboxOf(rows, namesake.id).email === ""
      ? conflict(namesake, "namesake")
      : NEW;
  }
  if (isManaged(rows, addressee)) return { kind: "known", account: addressee };
  if (addressee.deactivated) return conflict(addressee, "leaver");
  const hasOtherId = addressee.linked && externalId !== "" && !isOwnersWord(rows, addressee);
  if (hasOtherId) return conflict(addressee, "otherExternalId");
  if (!counts(rows, addressee.id, Kind.email)) return conflict(addressee, "unproved");
  return { kind: "adopted", account: addressee };
}

/** The owner has set the account's address since its identity was connected. */
export function isOwnersWord(rows: Rows, { id }: AccountRow): boolean {
  const { proof, revision } = credentialOf(rows, id, Kind.email);
  const isNewer = revision > credentialOf(rows, id, Kind.identity).revision;
  return proof === Proof.owner && isNewer && counts(rows, id, Kind.email);
}

/** An import adopts only what the owner confirms. */
function fromImport(
  rows: Rows,
  { importKey, email }: Extract<Arrival, { importKey: string }>,
  { addressee, namesake }: Hints,
): Resolution {
  const known = rows.account(importedAs(rows, importKey));
  if (known !== undefined) return { kind: "known", account: known };
  const stored = namesake ? mailboxOf(rows, namesake.id).email : "";
  const hasOtherAddress = email !== "" && stored !== "" && stored !== email;
  const isProved = addressee && (addressee.deactivated || counts(rows, addressee.id, Kind.email));
  const account = isProved ? addressee : hasOtherAddress ? undefined : namesake;
  return account ? { kind: "similar", account } : NEW;
}
