// Finds the people in a spreadsheet. Usernames are permanent, so whatever is guessed or passed over
// is reported.
import { foldName } from "@parley/chat";
import {
  bestOf,
  type Columns,
  columnsUnder,
  firstPerson,
  guessColumns,
  hasText,
  headerOf,
  isPerson,
  isSameRow,
  isTooWide,
  type Row,
  type Sheet,
} from "@parley/import/people";
import { reasonOf } from "@parley/platform/errors";
import { UsageError } from "@parley/platform/usage-error";
import { emailKey } from "@parley/protocol/domains";
import type { Field } from "@parley/protocol/headings";
import { ROOM_WORDS } from "@parley/protocol/text";
import { isGarbled, isWesternName, isWesternText } from "./encoding.ts";
import type { Mark } from "./flags.ts";
import { findingsOf, type MarkColumn, markColumnsOf } from "./marks.ts";
import { type Person, personOf, usernameFrom } from "./person.ts";
import { readingsOf } from "./spreadsheet.ts";

export interface Remark {
  readonly line: number;
  readonly message: string;
}

export interface PeopleFile {
  readonly delimiter: string;
  /** The file as read with each delimiter. */
  readonly sheets: readonly Sheet[];
  readonly people: Person[];
  /** Rows skipped for a mark that `--include` doesn't name. An unreadable one has no `person`. */
  readonly marked: { readonly marks: readonly Mark[]; readonly person: Person | undefined }[];
  /** Titles, totals, repeated rows and marked ones. */
  readonly skipped: Remark[];
  /** People who can't get an account as they are written. */
  readonly problems: Remark[];
  /** A sentence that says which column gave what. */
  readonly columnsUsed: string;
  /** Whether there is a username column. If not, usernames are made from addresses or names. */
  readonly hasUsernames: boolean;
  /** Sentences about what was guessed or ignored. */
  readonly warnings: string[];
}

export interface ReadOptions {
  readonly encoding?: string;
  readonly include?: readonly Mark[];
}

interface Layout {
  readonly header: Row | undefined;
  readonly columns: Columns;
  readonly markColumns: readonly MarkColumn[];
}

/** The first row of each username. */
type Seen = Map<string, { readonly line: number; readonly identity: string }>;

const PEOPLE_MAX = 10_000;
const LISTED_MAX = 30;
const EXAMPLES_MAX = 3;
const ADD_HEADER =
  "Add a header row that names the columns: username, name (or first name and last name), email.";
const USED_AS: Record<Field, string> = {
  username: "username",
  wholeName: "name",
  name: "name",
  first: "first name",
  last: "last name",
  otherName: "name",
  email: "email",
  otherEmail: "email",
};
/** Markup, an address, or the rest of a row. */
const NOT_A_NAME = /<\/?[a-z]+[^<>]*>|&#?\w+;|@|^".*[,;|].*"/i;

/** Throws a UsageError if the file as a whole can't be understood. */
export function readPeople(
  bytes: Buffer,
  { encoding, include = [] }: ReadOptions = {},
): PeopleFile {
  const sheets = readingsOf(bytes, encoding);
  const { rows, delimiter, isCutOff } = bestOf(sheets);
  if (isCutOff) {
    const line = (rows.at(-1)?.lastLine ?? 0) + 1;
    throw new UsageError(`A quotation mark near line ${line} is never closed. Close or remove it.`);
  }
  const layout = layoutOf(rows);
  const lists = { people: [], marked: [], skipped: [], problems: [] };
  const file: PeopleFile = { delimiter, sheets, ...lists, ...describe(layout) };
  const body = bodyOf(file, rows, layout);
  if (body.length > PEOPLE_MAX)
    throw new UsageError(`The file lists more than ${PEOPLE_MAX} people. Split it.`);
  if (body.length + file.problems.length === 0)
    throw new UsageError("No people found in the file. Put one person on each row.");
  for (const row of body) checkEncoding(row, usedCells(row, layout), isWesternName);
  warnOfRows(file, body, layout);
  const seen: Seen = new Map();
  for (const row of body) {
    if (skipIfMarked(file, row, layout, include)) continue;
    try {
      addPerson(file, seen, checkedPersonOf(row, layout), row);
    } catch (cause) {
      file.problems.push({ line: row.line, message: reasonOf(cause) });
    }
  }
  // This is no bad row, since an account from before 0.6.0 may have such a name.
  const reserved = ROOM_WORDS.filter((word) => seen.has(word));
  if (reserved.length > 0)
    file.warnings.push(
      `No new account can be named ${listOf(reserved)}, which mentions the whole room. Give a different name in a username column.`,
    );
  return file;
}

function layoutOf(rows: readonly Row[]): Layout {
  const header = headerOf(rows);
  const columns = header ? columnsUnder(header, rows) : guessColumns(rows);
  // A wrong encoding may be why headings or columns were not recognised, so that is reported first.
  const suspects = columns ? rows.filter((row) => row === header) : rows;
  for (const row of suspects) checkEncoding(row, row.cells, isWesternText);
  if (!columns || (header && !columns.some(Boolean)))
    throw new UsageError(`Can't tell which column is which. ${ADD_HEADER}`);
  return { header, columns, markColumns: markColumnsOf(header) };
}

/** The rows of people. The others are reported. */
function bodyOf(
  { skipped, problems }: PeopleFile,
  rows: readonly Row[],
  { header, columns }: Layout,
): Row[] {
  const start = header ?? firstPerson(rows, columns);
  return rows.filter((row) => {
    const { line, lastLine, cells } = row;
    if (row.hasStrayQuote) {
      const message = `A quotation mark makes one cell of everything up to line ${lastLine}. Close or remove it.`;
      problems.push({ line, message });
      return false;
    }
    if (isSameRow(row, header)) return false;
    if (isPerson(row, start, columns)) return true;
    const message = `Skipped "${cells.find(hasText)?.slice(0, 60)}" as a title or note.`;
    skipped.push({ line, message });
    return false;
  });
}

function usedCells({ cells }: Row, { columns }: Layout): string[] {
  return cells.filter((_, at) => columns[at] !== undefined);
}

export function checkEncoding(
  row: Row,
  cells: readonly string[],
  isWestern: (cell: string) => boolean,
) {
  const misread = row.isEncodingGuessed && cells.find((cell) => !isWestern(cell));
  if (!misread) return;
  throw new UsageError(
    `The file is not in UTF-8, and line ${row.line} would read "${misread.slice(0, 60)}". ` +
      "In your spreadsheet, save it as CSV UTF-8. Or name its encoding, such as " +
      "--encoding windows-1250 (central Europe), windows-1251 (Cyrillic) or windows-1252 (western).",
  );
}

function skipIfMarked(file: PeopleFile, row: Row, layout: Layout, include: readonly Mark[]) {
  const findings = findingsOf(row, layout.markColumns, usedCells(row, layout)).flatMap(
    ({ mark, why }) => (mark && !include.includes(mark) ? { mark, why } : []),
  );
  if (findings[0] === undefined) return false;
  let person: Person | undefined;
  try {
    person = personOf(row, layout.columns);
  } catch {
    // Nobody needs to correct a row that is skipped.
  }
  file.marked.push({ marks: findings.map(({ mark }) => mark), person });
  const message = `Skipped ${person?.name ?? "this row"}, because ${findings[0].why}.`;
  file.skipped.push({ line: row.line, message });
  return true;
}

function checkedPersonOf(row: Row, layout: Layout): Person {
  if (isTooWide(row, layout.columns)) {
    throw new UsageError(
      "This row has more cells than the header. Put names with commas in quotes.",
    );
  }
  const garbled = usedCells(row, layout).find(isGarbled);
  if (garbled) {
    const remedy = "Correct it, or export the list again as CSV UTF-8.";
    throw new UsageError(`"${garbled.slice(0, 60)}" has lost or garbled letters. ${remedy}`);
  }
  const person = personOf(row, layout.columns);
  // An odd name is refused only if the permanent username would be made from it.
  if (NOT_A_NAME.test(person.name) && person.username === usernameFrom(person.name))
    throw new UsageError(`"${person.name}" is more than a name. Correct it, or give a username.`);
  return person;
}

function addPerson(file: PeopleFile, seen: Seen, person: Person, { cells }: Row): void {
  const { line, username, name, email } = person;
  // Without an email, any cell may be what tells namesakes apart.
  const identity = (email ? [name, emailKey(email)] : cells).join("\n").trimEnd().toLowerCase();
  const earlier = seen.get(foldName(username));
  if (earlier === undefined) {
    seen.set(foldName(username), { line, identity });
    file.people.push(person);
    return;
  }
  const isRepeat = earlier.identity === identity;
  const message = `${username} is already on line ${earlier.line}. If this is someone else, give them a different name in a username column.`;
  (isRepeat ? file.skipped : file.problems).push({ line, message });
}

function describe({ header, columns, markColumns }: Layout) {
  const used: string[] = [];
  const ignored: string[] = [];
  for (const [at, field] of columns.entries()) {
    const heading = header?.cells[at]?.slice(0, 60);
    const label = heading ? `"${heading}"` : `column ${at + 1}`;
    const use = field ? USED_AS[field] : markColumns.some((one) => one.at === at) && "status";
    if (use) used.push(`${label} as ${use}`);
    else if (heading !== "") ignored.push(label);
  }
  const hasNames = columns.some((field) => field && /^(first |last )?name$/.test(USED_AS[field]));
  const warnings = [
    !header && "The file has no known header, so its columns and titles were guessed.",
    ignored.length > 0 && `Did not use ${listOf(ignored)}.`,
    ignored.length > 0 && !hasNames && 'If one of these holds names, give it the heading "name".',
  ].filter((warning) => warning !== false);
  return {
    columnsUsed: `Used ${listOf(used)}.`,
    hasUsernames: columns.includes("username"),
    warnings,
  };
}

function warnOfRows({ warnings }: PeopleFile, body: readonly Row[], layout: Layout): void {
  const guessed = body.filter((row) => row.isEncodingGuessed);
  if (guessed.length > 0) {
    const names = guessed.flatMap((row) => usedCells(row, layout));
    const examples = names.filter((name) => /\P{ASCII}/u.test(name)).slice(0, EXAMPLES_MAX);
    const advice = `If "${examples.join('", "')}" is misspelled, use --encoding.`;
    const guess = "Read text that is not UTF-8 as Windows-1252.";
    warnings.push(examples.length > 0 ? `${guess} ${advice}` : guess);
  }
  const unknown = body
    .flatMap((row) => findingsOf(row, layout.markColumns, []))
    .flatMap(({ mark, why }) => (mark ? [] : why));
  if (unknown.length > 0)
    warnings.push(`Did not skip rows where ${listOf([...new Set(unknown)])}.`);
  const tall = body.filter(({ line, lastLine }) => lastLine > line);
  const spans = tall.map(({ line, lastLine }) => `${line}–${lastLine}`);
  if (spans.length > 0) warnings.push(`Quoted line breaks make one row of lines ${listOf(spans)}.`);
}

function listOf(items: readonly string[]): string {
  const more = items.length > LISTED_MAX ? ` and ${items.length - LISTED_MAX} more` : "";
  return items.slice(0, LISTED_MAX).join(", ") + more;
}
