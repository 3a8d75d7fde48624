// Finds the people in a spreadsheet. A username depends on its row alone, so that importing a
// sorted or extended file again finds the same accounts.
import { foldName, validateDisplayName, validateUsername } from "@parley/chat";
import { reasonOf } from "../platform/errors.ts";
import { hasText, type Row, readingsOf, type Sheet } from "./spreadsheet.ts";
import { UsageError } from "./usage-error.ts";

export interface Person {
  readonly line: number;
  readonly username: string;
  readonly name: string;
  readonly email: string;
}

export interface Remark {
  readonly line: number;
  readonly message: string;
}

export interface PeopleFile {
  readonly delimiter: string;
  readonly people: Person[];
  /** Titles, totals and repeated rows. */
  readonly skipped: Remark[];
  /** People who can't get an account as they are written. */
  readonly problems: Remark[];
}

/** The first row of each username. */
type Seen = Map<string, { readonly line: number; readonly identity: string }>;

const PEOPLE_MAX = 10_000;
const TITLE_ROWS_MAX = 20;
const CELL_LENGTH_MAX = 400;

/** Matched in lower case, without accents, spaces and punctuation. */
const HEADINGS = {
  username:
    /^(user(names?)?|login(name)?|(sam)?account(name)?|handle|benutzer(name)?|identifiant|(nomd)?utilisateur|usuario)$/,
  name: /^((full|display|real|employee|student|anzeige)?names?|nom(complet)?|nombre(completo)?|nome|naam)$/,
  first: /^(first(name)?|givenname|forename|vorname|prenom|voornaam)$/,
  last: /^(last(name)?|surname|familyname|nachname|familienname|nomdefamille|apellidos?|cognome|achternaam)$/,
  email: /^((work|primary|adresse)?e?mails?(address|adresse)?|courriel|correo(electronico)?)$/,
};
type Field = keyof typeof HEADINGS;
type Columns = readonly (Field | undefined)[];
const FIELDS = Object.keys(HEADINGS) as Field[];

/** An address, alone or as in `Ann Lee <ann@example.org>`. */
const MAILBOX = /^(?:([^<]*)<)?(?:mailto:)?([^\s<>@,;]+@[^\s<>@,;]+)>?$/;
const COMMENT_OR_TOTAL = /^(#(?!\d)|```|((grand |sub)?total|summe|gesamt)(:| \d|$))/i;
const NO_VALUE = /^(#?N\/A|n\/a|NULL)$/;
const NOTE = /:|\d[-./]\d+[-./]\d|^(exported|generated|printed) |^page \d/i;
const TITLE = /\d|\b(list|staff|team|people|employees|members|users|export(ed)?|report)\b/i;
const ADD_HEADER =
  "Add a header row that names the columns: username, name (or first name and last name), email.";

/** Throws a UsageError if the file as a whole can't be understood. */
export function readPeople(bytes: Buffer): PeopleFile {
  const sheet = readingsOf(bytes).reduce((best, one) => (fit(one) > fit(best) ? one : best));
  const { rows, delimiter } = sheet;
  if (sheet.isCutOff) {
    const line = (rows.at(-1)?.line ?? 0) + 1;
    throw new UsageError(`A quotation mark near line ${line} is never closed. Close or remove it.`);
  }
  const header = headerOf(rows);
  const columns = header ? header.cells.map(headingOf) : guessColumns(rows);
  const start = header ?? firstPerson(rows, columns);
  const file: PeopleFile = { delimiter, people: [], skipped: [], problems: [] };
  const seen: Seen = new Map();
  for (const row of rows) {
    const { line, cells } = row;
    if (cells.join() === header?.cells.join()) continue;
    if (!start || line < start.line || isNote(row, columns)) {
      const message = `Skipped "${cells.find(hasText)?.slice(0, 60)}" as a title or note.`;
      file.skipped.push({ line, message });
      continue;
    }
    try {
      addPerson(file, seen, personOf(row, columns), row);
    } catch (cause) {
      file.problems.push({ line, message: reasonOf(cause) });
    }
  }
  const count = file.people.length + file.problems.length;
  if (count === 0) throw new UsageError("No people found in the file. Put one person on each row.");
  if (count > PEOPLE_MAX)
    throw new UsageError(`The file lists more than ${PEOPLE_MAX} people. Split it.`);
  return file;
}

function addPerson(file: PeopleFile, seen: Seen, person: Person, { cells }: Row): void {
  const { line, username, name, email } = person;
  // Without an email, any cell may be what tells namesakes apart.
  const identity = foldName((email ? [name, email] : cells).join("\n").trimEnd());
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

// ---- The layout

/** The right delimiter reveals the most headings. Without any, it splits most of the rows. */
function fit({ rows }: Sheet): number {
  const split = rows.filter(({ cells }) => cells.length > 1).length / (rows.length + 1);
  return countHeadings(headerOf(rows)) || (split >= 1 / 3 ? split : 0);
}

function headingOf(cell: string): Field | undefined {
  if (cell.includes("@") || /\d/.test(cell)) return undefined;
  const word = withoutAccents(cell).replace(/[([].*|\P{L}/gu, "");
  return FIELDS.find((field) => HEADINGS[field].test(word));
}

function countHeadings(row: Row | undefined): number {
  if (row === undefined || row.cells.some((cell) => MAILBOX.test(cell))) return 0;
  // After the first column, "user" is more likely somebody's role.
  const cells = row.cells.filter((cell, at) => at === 0 || cell.toLowerCase() !== "user");
  return new Set(cells.flatMap((cell) => headingOf(cell) ?? [])).size;
}

function headerOf(rows: readonly Row[]): Row | undefined {
  const counts = rows.slice(0, TITLE_ROWS_MAX + 1).map(countHeadings);
  return rows[counts.indexOf(Math.max(1, ...counts))];
}

function kindOf(cell = ""): Field | undefined {
  if (MAILBOX.test(cell)) return "email";
  if (!/\p{L}/u.test(cell)) return undefined;
  return /^[\p{Ll}\d._-]+$|^\S+[\d._]\S*$/u.test(cell.slice(0, CELL_LENGTH_MAX))
    ? "username"
    : "name";
}

/** By what most cells of a column look like. Refuses to choose between two columns. */
function guessColumns(rows: readonly Row[]): Columns {
  const width = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  const full = rows.filter(({ cells }) => cells.filter(hasText).length > 1);
  const sample = (full.length > 0 ? full : rows).slice(-100).reverse();
  const columns = Array.from({ length: width }, (_, at) => {
    const cells = sample.map(({ cells }) => cells[at] ?? "").filter(hasText);
    const kinds = [...Map.groupBy(cells, kindOf)];
    return kinds.sort(([, x], [, y]) => y.length - x.length)[0]?.[0];
  });
  const found = columns.filter((field) => field !== undefined);
  // Later columns of single words are more often roles or departments than usernames.
  if (new Set(found).size === found.length && found.indexOf("username") <= 0) return columns;
  throw new UsageError(`Can't tell which column is which. ${ADD_HEADER}`);
}

/** In a file without a known header, titles show by how they differ from the rows below. */
function firstPerson(rows: readonly Row[], columns: Columns): Row | undefined {
  const top = rows.slice(0, TITLE_ROWS_MAX + 1).filter((row) => !isNote(row, columns));
  return top.find((row) => !isTitle(row, columns)) ?? top[0];
}

function isTitle(row: Row, columns: Columns): boolean {
  const email = row.cells[columns.indexOf("email")] ?? "";
  const [first = "", ...others] = row.cells.filter(hasText);
  const isLoneText = others.length === 0 && kindOf(first) === "name";
  const expectsMore = columns.some((field) => field !== undefined && field !== "name");
  return (
    (isLoneText && (expectsMore || TITLE.test(first))) || (hasText(email) && !email.includes("@"))
  );
}

function isNote({ cells }: Row, columns: Columns): boolean {
  const [first = "", ...others] = cells.filter(hasText);
  if (COMMENT_OR_TOTAL.test(first)) return true;
  if (others.length > 0 || kindOf(first) !== "name") return false;
  return NOTE.test(first) || columns[cells.indexOf(first)] === undefined;
}

// ---- One person

function personOf({ line, cells }: Row, columns: Columns): Person {
  if (cells.slice(columns.length).some(hasText)) {
    throw new UsageError(
      "This row has more cells than the header. Put names with commas in quotes.",
    );
  }
  const read = (field: Field): string => {
    const cell = cells[columns.indexOf(field)] ?? "";
    if (cell.length > CELL_LENGTH_MAX) throw new UsageError("A cell is too long. Shorten it.");
    return hasText(cell) && !NO_VALUE.test(cell) ? cell : "";
  };
  const withoutEmail = (field: Field) => (MAILBOX.test(read(field)) ? "" : read(field));
  const mailbox = [read("email"), read("username"), read("name")].find((one) => MAILBOX.test(one));
  const [, label = "", email = ""] = MAILBOX.exec(mailbox ?? "") ?? [];
  if (email === "" && read("email") !== "") {
    throw new UsageError(`"${read("email")}" is not an email address. Correct or remove it.`);
  }
  const name =
    fullName(read("first"), withoutEmail("name"), read("last")) || label.replaceAll('"', "").trim();
  const given = withoutEmail("username").replace(/^@/, "");
  const wanted = given || usernameFrom(email.split("@")[0] || name);
  if (wanted === "") throw new UsageError("This row has no username, name or email. Add one.");
  const username = validateUsername(wanted);
  return { line, username, name: validateDisplayName(name, username), email };
}

/** Next to only a first or only a last name, "name" may be the other half. */
function fullName(first: string, name: string, last: string): string {
  const isWhole = (first !== "" && last !== "") || ` ${name} `.includes(` ${first || last} `);
  return (isWhole && name) || [first, name, last].filter(hasText).join(" ");
}

/** In lower case. Other scripts need their marks. */
function withoutAccents(text: string): string {
  return text
    .toLowerCase()
    .normalize("NFKD")
    .replace(/(?<=[a-z])\p{M}+/gu, "")
    .normalize("NFC");
}

function usernameFrom(text: string): string {
  const words = withoutAccents(text)
    .replace(/['’]/g, "")
    .match(/[\p{L}\p{M}\p{N}_-]+/gu);
  return words?.join(".") ?? "";
}
