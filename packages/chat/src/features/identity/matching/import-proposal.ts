// Which account an import's plan proposes for somebody. The owner decides, so a likeness is enough,
// but the plan stops where the facts speak against it (P14).
import { matchesBySource } from "../../../releases/0.5.0.ts";
import { isInUse } from "../../../state/access.ts";
import type { Rows } from "../../../state/context.ts";
import type { AccountRow } from "../../../state/tables.ts";
import { importedAs } from "../../shared/import-store.ts";
import { isCredentialValid, Kind } from "../stores/credential-store.ts";
import { toUuid } from "../stores/directory-store.ts";
import { findMailbox, mailboxOf } from "../stores/mail-store.ts";
import { isSameEmail } from "../stores/spellings.ts";
import { idsOf, type StoredId } from "./ids.ts";
import { findHolders, findRestrictionOf, type Person, personOf } from "./person.ts";
import { resolveBySource } from "./releases/0.5.0.ts";
import type { ImportArrival } from "./resolution.ts";

export interface Proposal {
  readonly account?: AccountRow | undefined;
  readonly isById?: true;
  /** It has their address or username, but may be somebody else's. */
  readonly doubtful?: AccountRow | undefined;
  /** They may have held it, so a new account of theirs must not be active. */
  readonly restricted?: AccountRow | undefined;
}

export function proposeAccount(rows: Rows, arrival: ImportArrival): Proposal {
  if (matchesBySource(rows.meta)) return { account: resolveBySource(rows, arrival).account };
  const person = personOf(arrival);
  const known = rows.account(importedAs(rows, arrival.importKey));
  // Mattermost's key is the username, which may have gone to somebody else.
  if (known)
    return { account: known, doubtful: hasOtherId(rows, person, known) ? known : undefined };
  const holders = findHolders(rows, person);
  const byId =
    holders.find(({ state }) => state === "linked") ??
    holders.find(({ state, id }) => state === "imported" && toUuid(id));
  if (byId) return { account: byId.account, isById: true };
  const restricted = findRestrictionOf(rows, person)?.account;
  const account = findLikely(rows, person);
  if (account === undefined) return { restricted };
  // A leaver's address and username may be a newcomer's by now.
  const mayBeNewcomer = arrival.hasLeft === true && !account.deactivated && isInUse(account);
  const isDoubtful = mayBeNewcomer || hasOtherId(rows, person, account);
  return isDoubtful ? { doubtful: account, restricted } : { account, restricted };
}

/** An export's id may be another attribute than LDAP's. So it takes two UUIDs, or two exports. */
function hasOtherId(rows: Rows, person: Person, { id: accountId }: AccountRow): boolean {
  const own = person.ids[0]?.id;
  const isComparable = ({ source, id, state }: StoredId): boolean =>
    source === "ldap" && (state === "imported" || Boolean(toUuid(id) && toUuid(own ?? "")));
  if (own === undefined || !idsOf(rows, accountId).some(isComparable)) return false;
  return !findHolders(rows, person).some((holder) => holder.accountId === accountId);
}

function findLikely(rows: Rows, { email, usernameKey }: Person): AccountRow | undefined {
  const byEmail = rows.account(findMailbox(rows, email)?.accountId ?? 0);
  // A deactivated account has no valid address, but a leaver must not get a second, active account.
  if (byEmail && (byEmail.deactivated || isCredentialValid(rows, byEmail.id, Kind.email)))
    return byEmail;
  const byName = rows.accountByKey(usernameKey);
  if (byName === undefined || byName.bot) return undefined;
  const stored = mailboxOf(rows, byName.id).email;
  return email === "" || stored === "" || isSameEmail(rows, stored, email) ? byName : undefined;
}
