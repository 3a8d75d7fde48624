// The person on one row. A username depends on its row alone, so that importing a sorted or
// extended file again finds the same accounts.
import { validateDisplayName, validateUsername } from "@parley/chat";
import { UsageError } from "@parley/platform/usage-error";
import { type Field, withoutAccents } from "@parley/protocol/headings";
import type { Columns } from "./layout.ts";
import { CELL_LENGTH_MAX, hasText, hasValue, MAILBOX, type Row } from "./spreadsheet.ts";

export interface Person {
  readonly line: number;
  readonly username: string;
  readonly name: string;
  readonly email: string;
}

/** Microsoft signs a guest ann@example.org in as ann_example.org#EXT#@the.host. */
const GUEST_SIGN_IN = /^(.+)_([^_]+)#EXT#@.*/i;

/** The first cell with a value in the columns of these fields. */
function cellOf({ cells }: Row, columns: Columns, ...fields: Field[]): string {
  const isWanted = (cell: string, at: number) =>
    fields.some((field) => field === columns[at]) && hasValue(cell);
  const cell = cells.find(isWanted) ?? "";
  if (cell.length > CELL_LENGTH_MAX) throw new UsageError("A cell is too long. Shorten it.");
  return cell;
}

/** Throws an error that says what to correct. */
export function personOf(row: Row, columns: Columns): Person {
  const read = (...fields: Field[]) => cellOf(row, columns, ...fields);
  const withoutEmail = (cell: string) => (MAILBOX.test(cell) ? "" : cell);
  const named = read("wholeName", "name");
  const otherEmail = read("otherEmail").replace(GUEST_SIGN_IN, "$1@$2");
  const addresses = [read("email"), read("username"), named, otherEmail];
  const mailbox = addresses.find((one) => MAILBOX.test(one));
  const [, label = "", email = ""] = MAILBOX.exec(mailbox ?? "") ?? [];
  if (email === "" && read("email") !== "") {
    throw new UsageError(`"${read("email")}" is not an email address. Correct or remove it.`);
  }
  const [first, last] = [read("first"), read("last")];
  const part = withoutEmail(named || (first ? "" : read("otherName")));
  const isWhole = part !== "" && part === read("wholeName");
  const name = (isWhole ? part : fullName(first, part, last)) || label.replaceAll('"', "").trim();
  const given = withoutEmail(read("username")).replace(/^@/, "");
  const wanted = given || usernameFrom(email.split("@")[0] || name);
  if (wanted === "") throw new UsageError("This row has no username, name or email. Add one.");
  const username = validateUsername(wanted);
  return { line: row.line, username, name: validateDisplayName(name, username), email };
}

/** Next to only a first or only a last name, "name" may be the other half. */
function fullName(first: string, name: string, last: string): string {
  const isWhole = (first !== "" && last !== "") || ` ${name} `.includes(` ${first || last} `);
  return (isWhole && name) || [first, name, last].filter(hasText).join(" ");
}

export function usernameFrom(text: string): string {
  const words = withoutAccents(text)
    .replace(/['’]/g, "")
    .match(/[\p{L}\p{M}\p{N}_-]+/gu);
  return words?.join(".") ?? "";
}
