// Finds the columns that are about somebody else than the row's person, such as their manager.
// An address from one would send the person's password link to that other one.
import { type Field, withoutAccents } from "@parley/protocol/headings";
import { hasValue, MAILBOX, type Row } from "./sheet.ts";

type Fields = readonly (Field | undefined)[];

export interface Heading {
  readonly word: string;
  /** What an unknown bracket says. It may name another person, in any words and any language. */
  readonly bracket: string;
}

interface Column extends Heading {
  readonly field: Field | undefined;
  /** One for each row of the sample, in small letters. Empty if the row has no value. */
  readonly values: readonly string[];
}

/** Bounds the work of comparing words. */
const VALUE_LENGTH_MAX = 100;
const ADDRESSES: Fields = ["email", "otherEmail"];
const NAMES: Fields = ["wholeName", "name", "otherName"];
/** Headings of columns that the import doesn't need, and that are not about another person. */
const OWN_DETAILS = new Set(
  `id title jobtitle position role department company office location city country phone
  phonenumber telephonenumber mobile mobilephone status enabled usertype`.split(/\s+/),
);

/** `sample` has some of the rows below the header. */
export function withoutOtherPeople(
  fields: Fields,
  headings: readonly Heading[],
  sample: readonly Row[],
): Fields {
  const columns = headings.map((heading, at): Column => {
    const cells = sample.map(({ cells }) => cells[at] ?? "");
    const values = cells.map((cell) =>
      hasValue(cell) ? withoutAccents(cell.slice(0, VALUE_LENGTH_MAX)) : "",
    );
    return { ...heading, field: fields[at], values };
  });
  const known = columns.filter(({ field }) => field !== undefined);
  const own = ownColumnsOf(known);
  // A bracketed column that fits its rows makes a later plain one a second column too.
  const opening = own.slice(0, 1);
  const fitting = known.filter((one) => own.includes(one) || resembles(one, opening));
  const trusted = own.filter((column) => !isSuspect(column, fitting, columns));
  const accepted = own.filter((one) => trusted.includes(one) || resembles(one, trusted));
  // An unknown bracket never competes with a plain heading, not even to fill its gaps.
  const isGiven = (column: Column): boolean =>
    accepted.some(({ field }) => field === column.field) ||
    findFirstLike(column, accepted) !== undefined;
  const used = known.filter(
    (one) => accepted.includes(one) || (!isGiven(one) && resembles(one, trusted)),
  );
  return withoutRepeats(
    columns.map((column) => (used.includes(column) ? column.field : undefined)),
    headings.map(({ word }) => word),
  );
}

/**
 * The columns whose headings are about the row's person: those without an unknown bracket. If each
 * has one, they must have the same, as Google's "[Required]", or values that resemble each other.
 */
function ownColumnsOf(known: readonly Column[]): readonly Column[] {
  const plain = known.filter(({ bracket }) => bracket === "");
  if (plain.length > 0) return plain;
  const first = known.filter(({ bracket }) => bracket === known[0]?.bracket);
  return known.every((one) => first.includes(one) || resembles(one, first)) ? known : [];
}

/**
 * A second column for an address or a name is suspect if people share its values, or if it follows
 * an unknown column, which may begin the part about somebody else: "UPN,Manager,Email".
 */
function isSuspect(column: Column, own: readonly Column[], all: readonly Column[]): boolean {
  const first = findFirstLike(column, own.slice(0, own.indexOf(column)));
  if (first === undefined) return false;
  const between = all.slice(all.indexOf(first), all.indexOf(column));
  return between.some((one) => !own.includes(one) && !isOwnDetail(one)) || isShared(column, first);
}

function isOwnDetail({ word, bracket }: Heading): boolean {
  return bracket === "" && OWN_DETAILS.has(word);
}

/** The first of `known` that gives the same address or name, under whichever heading. */
function findFirstLike({ field }: Column, known: readonly Column[]): Column | undefined {
  if (ADDRESSES.includes(field))
    return known.find((one) => ADDRESSES.includes(one.field) || one.values.some(isAddress));
  if (!NAMES.includes(field)) return undefined;
  const hasFirstName = known.some((one) => one.field === "first");
  return known.find((one) => NAMES.includes(one.field) || (hasFirstName && one.field === "last"));
}

/** Whether most values are in another person's row too. `first` tells the people apart. */
function isShared({ values }: Column, first: Column): boolean {
  return holdsForMost(values, (value, row) =>
    first.values.some(
      (own, other) => own !== first.values[row] && [own, values[other]].includes(value),
    ),
  );
}

/** Whether most values share a word with their row's name, username or address. */
function resembles({ values }: Column, trusted: readonly Column[]): boolean {
  return holdsForMost(values, (value, row) => {
    const own = trusted.map((column) => column.values[row]).join(" ");
    return hasWordOf(value, own) || hasWordOf(own, value);
  });
}

/** "poz" and "piaoz" have a word of Pia Oz, but "alice" has none of Al Li. Domains don't count. */
function hasWordOf(text: string, other: string): boolean {
  const wordsIn = (one: string): string[] =>
    one.replace(/@\S*/g, "").match(/[\p{L}\p{N}]{2,}/gu) ?? [];
  const words = wordsIn(other);
  const mayPrecede = (start: string): boolean => start.length <= 1 || words.includes(start);
  return wordsIn(text).some((part) =>
    words.some((word) => part.endsWith(word) && mayPrecede(part.slice(0, -word.length))),
  );
}

function holdsForMost(
  values: readonly string[],
  holds: (value: string, row: number) => boolean,
): boolean {
  const count = values.filter((value, row) => value !== "" && holds(value, row)).length;
  return count * 2 > values.filter(Boolean).length;
}

function isAddress(value: string): boolean {
  return MAILBOX.test(value);
}

/** Drops a field's second column if its heading is the same, or an unknown column comes between. */
function withoutRepeats(fields: Fields, words: readonly string[]): Fields {
  const values = fields.map((field) => (field === "wholeName" ? "name" : field));
  return fields.map((field, at) => {
    const first = values.indexOf(values[at]);
    const isRepeat = words.slice(first, at).includes(words[at] ?? "");
    return isRepeat || fields.slice(first, at).includes(undefined) ? undefined : field;
  });
}
