// Reads a pasted list of people: email addresses as mail programs and spreadsheets copy them, or
// usernames. What can't be understood gets a row too, which the admin corrects or removes.
import { emailKey, lowerAscii } from "@parley/protocol/domains";
import { type Field, HEADINGS, wordOf } from "@parley/protocol/headings";
import { withPlainSigns } from "@parley/protocol/text-files";
import { addressParser } from "postal-mime";

export interface Invitee {
  readonly displayName: string;
  readonly email: string;
  readonly username: string;
  /** Otherwise it follows the address. */
  readonly isUsernameGiven: boolean;
  /** The row's other cells. */
  readonly unused: readonly string[];
}

type Columns = readonly (Field | undefined)[];

export const USERNAME = /^(?=.*[\p{L}\p{N}])[\p{L}\p{M}\p{N}._-]+$/u;
const NOBODY: Invitee = {
  displayName: "",
  email: "",
  username: "",
  isUsernameGiven: false,
  unused: [],
};
const HAS_ADDRESS = /[^\s,;]@/;
/** It may have tabs and line breaks. */
const QUOTED_CELL = /(?<=^|[\t,;])"[^"@]*"(?=[\t,;]|$)/gm;
/** An address in Outlook's quotation marks, or in other brackets than a header's. */
const ENCLOSED = /(?<!\w)(?:['"[(])([^\s@<>"[(,;]{1,99}@[^\s<>'"\])]{1,255})['"\])](?! *<)/g;

/** Each once, and without a username unless the list has one. */
export function inviteesIn(pasted: string): Invitee[] {
  const text = withPlainSigns(pasted)
    .replace(/[\u200b\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]|mailto:/gi, "")
    .replace(/[，；＠＜＞]/g, (sign) => sign.normalize("NFKC"))
    .replace(/[、،]/g, ",")
    .replaceAll("؛", ";")
    .replace(QUOTED_CELL, (cell) => cell.replace(/\s+/g, " "));
  const hasAddresses = HAS_ADDRESS.test(text);
  const found: Invitee[] = [];
  let columns: Columns | undefined;
  for (const line of text.split(/[\r\n]+/).filter((one) => /[\p{L}\p{N}]/u.test(one))) {
    const cells = splitCells(line);
    const headings = cells.map((cell) => HEADINGS.get(wordOf(cell)));
    const isHeading = hasAddresses
      ? !HAS_ADDRESS.test(line) && headings.some((one) => one === "email" || one === "otherEmail")
      : line.includes("\t") && headings.includes("username");
    if (isHeading && columns === undefined) {
      columns = headings;
      continue;
    }
    const some =
      hasAddresses || columns
        ? readLine(line, cells, columns)
        : cells.filter(Boolean).map(readUsername);
    found.push(...some);
  }
  return withoutRepeats(found);
}

/** A repeat that says something else stays, so that the admin chooses. */
function withoutRepeats(invitees: readonly Invitee[]): Invitee[] {
  const seen = new Set<string>();
  return invitees.filter(({ email, username, displayName, unused }) => {
    const key = emailKey(email) + username.toLowerCase();
    const whole = key + displayName + unused.join();
    const isNew = !seen.has(whole);
    seen.add(key).add(whole);
    return isNew;
  });
}

/** At each delimiter that is not within quotation marks. */
function split(line: string, delimiter: string): string[] {
  const piece = new RegExp(`((?:"[^"]*"|[^${delimiter}])*)[${delimiter}]?`, "g");
  return [...line.matchAll(piece)].slice(0, -1).map(([, cell = ""]) => cell);
}

function splitCells(line: string): string[] {
  // The comma is last, since names contain it.
  const delimiter = ["\t", ";", "|"].find((one) => line.includes(one)) ?? ",";
  return split(line, delimiter).map(unquote);
}

function unquote(text: string): string {
  const bare = text.trim().replace(/^(["'])(.*)\1$/, "$2");
  return bare.replaceAll('""', '"').replace(/\s+/g, " ");
}

function readUsername(cell: string): Invitee {
  const username = cell.replace(/^@/, "");
  if (USERNAME.test(username)) return { ...NOBODY, username, isUsernameGiven: true };
  return { ...NOBODY, displayName: cell };
}

function readLine(line: string, cells: string[], columns: Columns | undefined): Invitee[] {
  const addresses = cells.filter((cell) => HAS_ADDRESS.test(cell));
  const hasOthers = cells.filter(Boolean).length > addresses.length;
  const isCsv = addresses.length < 2 && !addresses.some((cell) => /[\s<]/.test(cell));
  if ((columns?.length ?? 0) > 1 || (hasOthers && (line.includes("\t") || isCsv)))
    return readRow(cells, columns ?? guessColumns(cells));
  return readAddresses(line);
}

/** The name is the first text, or the first two words if each has a cell before the address. */
function guessColumns(cells: readonly string[]): Columns {
  const isText = (cell = "") => /\p{L}/u.test(cell) && !/[\d@]/.test(cell);
  const isWord = (cell = "") => isText(cell) && !cell.includes(" ");
  const email = cells.findIndex((cell) => HAS_ADDRESS.test(cell));
  const name = cells.findIndex((cell) => isText(cell));
  const hasLast = name + 1 < email && isWord(cells[name]) && isWord(cells[name + 1]);
  const hasName = !/^[^<]+</.test(cells[email] ?? "");
  return cells.map((_, at) => {
    if (hasName && at === name) return "first";
    return hasName && hasLast && at === name + 1 ? "last" : undefined;
  });
}

function readRow(cells: readonly string[], columns: Columns): Invitee[] {
  const cell = (field: Field) => cells[columns.indexOf(field)] ?? "";
  const address = cell("email") || cell("otherEmail") || cells.find((one) => HAS_ADDRESS.test(one));
  // "Name" is the other half beside a first or a last name, unless it includes that.
  const halves = [cell("first") || cell("name"), cell("last") || cell("name")].filter(Boolean);
  const whole = halves.find((one) => halves.every((half) => ` ${one} `.includes(` ${half} `)));
  const name = cell("wholeName") || whole || halves.join(" ") || cell("otherName");
  const { username, isUsernameGiven } = readUsername(cell("username"));
  const unused = cells.filter((one) => ![address, username, name, ...halves, ""].includes(one));
  const [first = NOBODY, ...others] = readAddresses(address ?? "");
  const displayName = name || first.displayName || (address || username ? "" : unused.join(" "));
  return [{ email: first.email, displayName, username, isUsernameGiven, unused }, ...others];
}

/** People leave out the separators that a header has, so one is put after each address. */
function readAddresses(line: string): Invitee[] {
  const header = line
    .replace(/^\s*(?:[-*•]|\d+[.)]|to:|b?cc:|from:)\s/i, "")
    .replace(/(@[^\s@]+)\.(?=[\s,;>]|$)/g, "$1")
    .replace(ENCLOSED, "<$1>")
    .replace(/"[^"]*"|(@[^\s@,;]*)(?:,|\s(?! *[<(])|(?<=>)\s(?! *\())/g, (all, end) =>
      end ? `${end};` : all,
    );
  return split(header, ";").flatMap((entry) => {
    // A comma that is left stands within a name, as in `Lee, Ann <ann@example.org>`.
    const parts = addressParser(entry.replace(/:\s/, " "), { flatten: true });
    const addresses = parts.flatMap(({ address }) => address || []);
    const names = parts.map(({ name }) => name).filter((name) => name && !name.includes("@"));
    const displayName = unquote(names.join(", "));
    // The parser drops a second address, or takes it for a name.
    const isUnderstood = (entry.match(/[^\s<>"'(),]+/g) ?? []).every(
      (word) => !word.includes("@") || addresses.some((one) => one.endsWith(word)),
    );
    if (!isUnderstood) return [{ ...NOBODY, email: entry.trim() }];
    if (addresses.length === 0) return displayName ? [{ ...NOBODY, displayName }] : [];
    return addresses.map((one) => ({
      ...NOBODY,
      displayName,
      email: lowerAscii(one),
    }));
  });
}
