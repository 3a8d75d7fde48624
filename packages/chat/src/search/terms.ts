// Cuts a typed line into words, phrases and filters. `query.ts` gives them their meaning.

export interface Filter {
  readonly kind: "filter";
  /** In lower case. */
  readonly name: string;
  readonly value: string;
  /** A value without quotes may be the first word of a name. */
  readonly isQuoted: boolean;
}

export interface Words {
  readonly kind: "words";
  readonly text: string;
  readonly isQuoted: boolean;
  readonly isPrefix: boolean;
}

export type Term = Filter | Words;

/** Released programs may search for these as text, so nothing that follows them is refused. */
export const NEWER_FILTERS = ["on", "is"];

/** What phones and word processors make of `"`. Which of them opens depends on the language. */
const MARKS = '"“”„«»';
/** Straight marks come first, so that they may enclose the others. */
const QUOTED = `"[^"]*"|[${MARKS}][^${MARKS}]*[${MARKS}]`;
/** A filter with its value, a phrase, or a word. */
const TERM = new RegExp(
  String.raw`(from|in|before|after|has|on|is):(?:(${QUOTED})|(\S*))|(${QUOTED})(\*?)|(\S+)`,
  "gi",
);

export function termsIn(line: string): Term[] {
  return [...line.matchAll(TERM)].map(([, name, quotedValue, bareValue, phrase, star, word]) => {
    if (name !== undefined) {
      const value = quotedValue?.slice(1, -1) ?? bareValue ?? "";
      return { kind: "filter", name: name.toLowerCase(), value, isQuoted: !!quotedValue };
    }
    if (phrase !== undefined)
      return { kind: "words", text: phrase.slice(1, -1), isQuoted: true, isPrefix: star === "*" };
    const text = word?.replace(/\*+$/, "") ?? "";
    return { kind: "words", text, isQuoted: false, isPrefix: text !== word };
  });
}

/** Whether a straight quotation mark begins the term, and nothing closes it. */
export function isUnclosed(term: Term): boolean {
  if (term.isQuoted || (term.kind === "filter" && NEWER_FILTERS.includes(term.name))) return false;
  return (term.kind === "words" ? term.text : term.value).startsWith('"');
}
