// Exports also list those who should get no account: former staff, guests, bots and meeting rooms.

import { hasValue, type Row } from "@parley/import/people";
import { withoutAccents, wordOf } from "@parley/protocol/headings";
import type { Mark } from "./flags.ts";

/** What a cell says about its row. */
type Verdict = Mark | "ordinary";
/** The first that matches counts. */
type Meanings = readonly (readonly [Verdict, RegExp])[];

export interface MarkColumn {
  readonly at: number;
  readonly heading: string;
  readonly meanings: Meanings;
}

/** `*` stands for any further letters. */
function patternOf(words: string): string {
  return words.split(/,\s+/).join("|").replaceAll("*", "\\p{L}*");
}

/** Finds any of these as a whole word. That is enough to skip a row, since skipping is reported. */
function anyOf(words: string): RegExp {
  return new RegExp(`(?<!\\p{L})(${patternOf(words)})(?!\\p{L})`, "u");
}

/** Matches only a whole cell, since any further word may negate it: "No longer active". */
function oneOf(words: string): RegExp {
  return new RegExp(`^(${patternOf(words)})$`, "u");
}

// All words are in lower case, without accents.
const YES =
  /^(true|yes|y|x|1|wahr|ja|vrai|oui|si|sim|verdadero|verdadeiro|vero|waar|tak|prawda|да|истина)$/;
const NO = /^(false|no|n|0|falsch|nein|nee|nej|faux|non|nao|falso|onwaar|nie|fa[lł]sz|нет|ложь)$/;
const STATUSES: Meanings = [
  [
    "inactive",
    anyOf(`deactivated, disabled, suspended, archived, terminated, deleted, blocked, left, former,
      retired, resigned, offboarded, deprovisioned, false, (in|not |non-)a[ck]ti[fv]*, deaktiviert,
      gesperrt, ausge(schieden|treten), desactiv*, desativad*, inativ*, baja, disattivat*,
      nieaktywn*, уволен*, неактив*`),
  ],
  ["guests", anyOf("guest*, gast, invitad*, convidad*, ospite")],
  ["bots", anyOf("bot, service ?account, ^(app|computer)$")],
  ["rooms", anyOf("(room|equipment|shared) ?mailbox, ^(room|equipment|resource)$")],
  // The last five are the statuses in the import's own output.
  [
    "ordinary",
    oneOf(`a[ck]ti[fv]*, enabled, true, member, admin*, (primary )?owner, user*, employee, read,
      created, renewed, existing, pending`),
  ],
];

const STATUS_HEADING =
  /^((account|user|employee|employment|member)?(status|type)|recipienttype(details)?|objectclass|statut|estado|stato|статус)$/;
/** Columns of yes and no: the heading, and what each answer means. */
const QUESTIONS: readonly (readonly [RegExp, yes: Verdict, no: Verdict])[] = [
  [/^((account|is)?(enabled|active)|aktiv|aktiviert|actif|activo|ativo)$/, "ordinary", "inactive"],
  [
    /^(block(credential|signin)|(account|is)?(blocked|disabled|suspended|archived|deactivated|deleted|inactive|terminated)|gesperrt)$/,
    "inactive",
    "ordinary",
  ],
  [/^(is)?guest$/, "guests", "ordinary"],
  [/^(is)?bot$/, "bots", "ordinary"],
];

/** Where no column says so, a name or an address may. */
const TELLING_CELLS: readonly (readonly [Mark, RegExp])[] = [
  ["guests", /#EXT#@/i],
  ["bots", /\bservice account$/i],
  ["rooms", /^(meeting|conference) room\b/i],
];

export function markColumnsOf(header: Row | undefined): MarkColumn[] {
  return (header?.cells ?? []).flatMap((heading, at) => {
    const word = wordOf(heading);
    const [, yes, no] = QUESTIONS.find(([pattern]) => pattern.test(word)) ?? [];
    if (yes && no) return { at, heading, meanings: [[yes, YES], [no, NO], ...STATUSES] };
    return STATUS_HEADING.test(word) ? { at, heading, meanings: STATUSES } : [];
  });
}

export interface Finding {
  /** Undefined if we don't know what the cell means. */
  readonly mark: Mark | undefined;
  /** Such as `"Status" is "Suspended"`. */
  readonly why: string;
}

/** Empty for an ordinary person. `names` are the row's cells that name them. */
export function findingsOf(
  { cells }: Row,
  columns: readonly MarkColumn[],
  names: readonly string[],
): Finding[] {
  const stated = columns.flatMap(({ at, heading, meanings }) => {
    const cell = cells[at];
    if (cell === undefined || !hasValue(cell)) return [];
    const text = withoutAccents(cell);
    const [mark] = meanings.find(([, words]) => words.test(text)) ?? [];
    return mark === "ordinary" ? [] : { mark, why: `"${heading}" is "${cell}"` };
  });
  const told = TELLING_CELLS.flatMap(([mark, pattern]) => {
    const [words] = names.flatMap((name) => pattern.exec(name) ?? []);
    return words ? { mark, why: `the row says "${words}"` } : [];
  });
  return [...stated, ...told];
}
