// Where commands did otherwise in 0.5.0. Each of these holds until the state version rises.
import type { Card, CardPart, CardSpan } from "@parley/protocol";
import { STATE_VERSION_0_6_0 } from "../state-version.ts";

interface Versioned {
  readonly stateVersion: number;
}

const isBeforeUpgrade = ({ stateVersion }: Versioned): boolean =>
  stateVersion < STATE_VERSION_0_6_0;

/** A bot could delete only its own messages, even if a person had made it the room's admin. */
export const ignoresBotsGrantedRoles = isBeforeUpgrade;
/** Each source matched people by rules of its own. The resolver's `releases/0.5.0.ts` has them. */
export const matchesBySource = isBeforeUpgrade;
/** LDAP and the provider each set roles, without regard to the other. */
export const sharesRolesAmongSources = isBeforeUpgrade;
/** A deactivation, a ban or a guest's role ended with the account. */
export const forgetsRestrictions = isBeforeUpgrade;
/** An account kept an address that the provider had withdrawn, if another had the new one. */
export const keepsWithdrawnEmail = isBeforeUpgrade;
/** An account that was linked to another LDAP entry stayed connected to single sign-on. */
export const keepsFormerEntrysConnection = isBeforeUpgrade;
/** A provisional guest became a member by single sign-on, even if no source had guest groups. */
export const promotesWithoutGroups = isBeforeUpgrade;
/** An account could be named `all`, `channel` or `here`, and that word then called no room. */
export const letsNamesHideRoomWords = isBeforeUpgrade;
/** A person's key from an import was stored as it came, and could hold their username. */
export const storesPersonKeysReadably = isBeforeUpgrade;

/** The audit log did not record what became of the messages in a room on legal hold. */
export const auditsNoHeldChanges = isBeforeUpgrade;

/** A reply was not for a conversation's members, or for those whom its thread's root names. */
export const tellsOnlyRootsAuthor = isBeforeUpgrade;
/** If anybody had blocked its author, a reply's `@room` made all the others follow the thread. */
export const blocksWidenThreads = isBeforeUpgrade;
/** At the account's limit, the oldest follow ended even with unread replies, and for good. */
export const takesLapsedForUnfollowed = isBeforeUpgrade;

/** A call counted as missed only if everybody had missed it. */
export const missesCallsTogether = isBeforeUpgrade;
/** A participant who reached no server was removed, even if the others still heard them. */
export const dropsHeardCallers = isBeforeUpgrade;

/** When a reaction was taken back, its notice could pass to a blocked person's, and be unread. */
export const noticesBlockedReactions = isBeforeUpgrade;

/**
 * A card's body left out a table's empty cells, and did not mark what is struck out. A retry is
 * recognised by the body (P2).
 */
export const flattensCards = isBeforeUpgrade;

export function flattened(card: Card): Card {
  const unstruck = (spans: readonly CardSpan[]): CardSpan[] =>
    spans.map((span) => ({ ...span, struck: false }));
  const compacted = (part: CardPart): CardPart => ({
    ...part,
    spans: unstruck(part.spans),
    rows: part.rows.map((row) => ({
      ...row,
      cells: row.cells
        .filter(({ spans }) => spans.some(({ text }) => text !== ""))
        .map((cell) => ({ ...cell, spans: unstruck(cell.spans) })),
    })),
  });
  const sections = card.sections.map((one) => ({ ...one, parts: one.parts.map(compacted) }));
  return { ...card, sections };
}
