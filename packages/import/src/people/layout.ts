// In a CSV file of people to import: which column is which, and which rows are people.
import {
  bracketOf,
  type Field,
  HEADINGS,
  type Headings,
  withoutAccents,
  wordOf,
} from "@parley/protocol/headings";
import { type Heading, withoutOtherPeople } from "./other-people.ts";
import { hasText, MAILBOX, type Row, type Sheet } from "./sheet.ts";

export type Columns = readonly (Field | undefined)[];

const TITLE_ROWS_MAX = 20;
const SAMPLE_ROWS_MAX = 100;
const COMMENT_OR_TOTAL = /^(#(?!\d)|```|example:|((grand |sub)?total|summe|gesamt)(:| \d|$))/i;
const NOTE = /:|\d[-./]\d+[-./]\d|^(exported|generated|printed) |^page \d/i;
const TITLE = /\d|\b(list|staff|team|people|employees?|members?|users|export(ed)?|report)\b/i;
/** These headings are also somebody's name, so they don't make a header by themselves. */
const ALSO_A_NAME = /^(ad|ime|meno|nev|nimi|upn)$/;

/** Scores a delimiter by the headings that it reveals, or else by the share of rows it splits. */
export function fit({ rows }: Sheet, headings: Headings): number {
  const split = rows.filter(({ cells }) => cells.length > 1).length / (rows.length + 1);
  return countHeadings(headerOf(rows, headings), headings) || (split >= 1 / 3 ? split : 0);
}

/** Chooses among the readings of one file, each with another delimiter. */
export function bestOf(sheets: readonly Sheet[]): Sheet {
  const score = (sheet: Sheet) => {
    const cells = headerOf(sheet.rows)?.cells ?? [];
    // Counting headings is not enough: "#,Name" matches one even unsplit, and "Name (family,
    // given)" even when split at its comma. So a split that cuts no brackets gets a bonus.
    const isSplit = cells.length > 1 && !cells.some((cell) => /[([][^)\]]*$/.test(cell));
    return fit(sheet, HEADINGS) + (isSplit ? 0.5 : 0);
  };
  return sheets.reduce((best, one) => (score(one) > score(best) ? one : best));
}

function countHeadings(row: Row | undefined, headings: Headings = HEADINGS): number {
  if (row === undefined || row.cells.some((cell) => MAILBOX.test(cell))) return 0;
  // After the first column, "user" is more likely somebody's role.
  const words = row.cells.map(wordOf).filter((word, at) => at === 0 || word !== "user");
  const known = words.filter((word) => headings.has(word));
  if (known.every((word) => ALSO_A_NAME.test(word))) return 0;
  return new Set(known.map((word) => headings.get(word))).size;
}

export function headerOf(rows: readonly Row[], headings: Headings = HEADINGS): Row | undefined {
  const counts = rows.slice(0, TITLE_ROWS_MAX + 1).map((row) => countHeadings(row, headings));
  return rows[counts.indexOf(Math.max(1, ...counts))];
}

/** All are undefined if the headings don't tell whose columns they are. */
export function columnsUnder(header: Row, rows: readonly Row[]): Columns {
  const sample = rows.filter(({ line }) => line > header.line).slice(0, SAMPLE_ROWS_MAX);
  const headings = header.cells.map(headingOf);
  const words = headings.map(({ word }) => word);
  return withoutOtherPeople(fieldsUnder(words, sample), headings, sample);
}

/** "Email (Work)" is the known heading "Work email". But "Name (User)" may well hold names. */
function headingOf(cell: string): Heading {
  const word = wordOf(cell);
  const bracket = bracketOf(cell);
  const whole = HEADINGS.get(bracket + word);
  const isKnown = HEADINGS.has(word) && whole !== undefined && whole !== "username";
  return isKnown ? { word: bracket + word, bracket: "" } : { word, bracket };
}

function fieldsUnder(words: readonly string[], sample: readonly Row[]): Columns {
  const fields = words.map((word) => HEADINGS.get(word));
  const hasHalves = fields.includes("first") && fields.includes("last");
  // Beside both a first and a last name, "name" can't be one of those halves.
  const columns = fields.map((field) => (field === "name" && hasHalves ? "wholeName" : field));
  const accountAt = words.findIndex((word) => /^account(name)?$/.test(word));
  if (accountAt < 0) return columns;
  const others = columns.with(accountAt, undefined);
  return !others.some(Boolean) || holdsUsernames(sample, accountAt, others) ? columns : others;
}

/**
 * Whether an "account" column holds usernames, and not customers or budgets that people share: most
 * rows have their own value, which looks like a username, an address or the person's name.
 */
function holdsUsernames(rows: readonly Row[], at: number, others: Columns): boolean {
  const filled = rows.filter(({ cells }) => hasText(cells[at] ?? ""));
  const fitting = filled.flatMap(({ cells }) => {
    const cell = cells[at] ?? "";
    const kind = kindOf(cell);
    const plain = withoutAccents(cell);
    const names = withoutAccents(cells.filter((_, other) => others[other]).join(" "));
    const isFromName = names.match(/\p{L}{3,}/gu)?.some((word) => plain.includes(word));
    return isFromName || kind === "username" || kind === "email" ? [cell] : [];
  });
  return new Set(fitting).size * 2 > new Set(filled.map(({ cells }) => cells.join())).size;
}

function kindOf(cell = ""): Field | undefined {
  if (MAILBOX.test(cell)) return "email";
  if (!/\p{L}|\?\?/u.test(cell)) return undefined;
  return /^[\p{Ll}\d._-]+$|^\S+[\d._]\S*$/u.test(cell) ? "username" : "name";
}

/** By what most cells of a column look like. Undefined if that leaves a choice between two. */
export function guessColumns(rows: readonly Row[]): Columns | undefined {
  const width = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  const full = rows.filter(({ cells }) => cells.filter(hasText).length > 1);
  const sample = (full.length > 0 ? full : rows).slice(-SAMPLE_ROWS_MAX).reverse();
  const columns = Array.from({ length: width }, (_, at) => {
    const cells = sample.map(({ cells }) => cells[at] ?? "").filter(hasText);
    const counts = new Map<Field | undefined, number>();
    for (const kind of cells.map(kindOf)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
    return [...counts].sort(([, x], [, y]) => y - x)[0]?.[0];
  });
  const found = columns.filter((field) => field !== undefined);
  // Later columns of single words are more often roles or departments than usernames.
  const isClear = new Set(found).size === found.length && found.indexOf("username") <= 0;
  return isClear ? columns : undefined;
}

/** For a file without a known header: the first row below any notes, titles and unknown heading. */
export function firstPerson(rows: readonly Row[], columns: Columns): Row | undefined {
  const top = rows.slice(0, TITLE_ROWS_MAX + 1).filter((row) => !isNote(row, columns));
  const start = top.findIndex((row) => !isTitle(row, columns));
  const [first, ...below] = top.slice(Math.max(0, start));
  return first && start >= 0 && isHeading(first, below, columns) ? below[0] : first;
}

/** A row above the list: a lone text such as "Staff 2024", or one whose email is no address. */
function isTitle(row: Row, columns: Columns): boolean {
  const email = row.cells[columns.indexOf("email")] ?? "";
  const [first = "", ...others] = row.cells.filter(hasText);
  const isLoneText = others.length === 0 && kindOf(first) === "name";
  const expectsMore = columns.some((field) => field !== undefined && field !== "name");
  return (
    (isLoneText && (expectsMore || TITLE.test(first))) || (hasText(email) && !email.includes("@"))
  );
}

/**
 * Whether the row is a header that `headerOf` missed. One cell must contain a word for "name" ("Nom
 * du salarié"), be a title word ("team"), or be a single word unlike most cells below it.
 */
function isHeading({ cells }: Row, below: readonly Row[], columns: Columns): boolean {
  if (below.length === 0 || cells.some((cell) => MAILBOX.test(cell))) return false;
  return cells.some((cell, at) => {
    const words = cell.split(" ");
    const isKnown = (word: string) => HEADINGS.get(word) === "name" && !ALSO_A_NAME.test(word);
    if (words.map(wordOf).some(isKnown)) return true;
    if (columns[at] === undefined || !hasText(cell) || words.length > 1) return false;
    if (!/[^a-z]/i.test(cell) && TITLE.test(cell)) return true;
    const others = below.map((row) => row.cells[at] ?? "");
    const most = (isUnlike: (other: string) => boolean) =>
      others.filter(isUnlike).length > others.length * 0.75;
    if (kindOf(cell) === undefined) return false;
    return most(
      (other) => other.includes(" ") || (hasText(other) && kindOf(other) !== kindOf(cell)),
    );
  });
}

/** `start` is the header, or else the first person. A row with two headings repeats the header. */
export function isPerson(row: Row, start: Row | undefined, columns: Columns): boolean {
  const isBelow = start !== undefined && row.line >= start.line;
  return isBelow && !isNote(row, columns) && countHeadings(row) < 2;
}

export function isSameRow(row: Row, other: Row | undefined): boolean {
  return row.cells.join().toLowerCase() === other?.cells.join().toLowerCase();
}

/** In a row that is too wide, a delimiter within a cell has shifted the later cells. */
export function isTooWide({ cells }: Row, columns: Columns): boolean {
  return cells.slice(columns.length).some(hasText);
}

/** A comment, a total, or a lone text that is like "Page 2" or stands in an unknown column. */
function isNote({ cells }: Row, columns: Columns): boolean {
  const [first = "", ...others] = cells.filter(hasText);
  if (COMMENT_OR_TOTAL.test(first)) return true;
  if (others.length > 0 || kindOf(first) !== "name") return false;
  return NOTE.test(first) || columns[cells.indexOf(first)] === undefined;
}
