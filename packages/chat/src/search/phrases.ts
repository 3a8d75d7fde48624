// Phrases of a search: as lookups in the index, and matched against a text.
import { LIMITS, type TextRange } from "@parley/protocol";
import { type Lookup, lookupOf } from "./postings.ts";
import { isJoined, placesOf, termsOf, wordsOf } from "./words.ts";

/** Words that stand side by side; often it is one. */
export interface Phrase {
  /** As wordsOf gives them. */
  readonly words: string;
  /** The last one may go on. */
  readonly isBegun: boolean;
}

/** A text with the phrase has all of these. A joined term ends with a word that may go on. */
export function lookupsOf({ words, isBegun }: Phrase): Lookup[] {
  return termsOf(words).map((term, at, all) =>
    lookupOf(term, isJoined(term) || (isBegun && at === all.length - 1)),
  );
}

/** Where the phrases stand in a text; undefined unless all of them do. */
export function findPhrases(text: string, phrases: readonly Phrase[]): TextRange[] | undefined {
  const words = ` ${wordsOf(text)} `;
  const sought = phrases.map((phrase) => ` ${phrase.words}${phrase.isBegun ? "" : " "}`);
  if (!sought.every((phrase) => words.includes(phrase))) return undefined;
  const places = phrases.length === 0 ? [] : placesOf(text);
  return merged(sought.flatMap((phrase) => rangesOf(phrase, words, places)));
}

/** `places`: of the words that `words` has, between spaces. */
function rangesOf(phrase: string, words: string, places: readonly TextRange[]): TextRange[] {
  const ranges: TextRange[] = [];
  const length = phrase.trim().split(" ").length;
  let first = 0;
  let passed = 0;
  for (let at = words.indexOf(phrase); at !== -1; at = words.indexOf(phrase, at + 1)) {
    for (; passed < at; passed = words.indexOf(" ", passed + 1)) first += 1;
    const [start, end] = [places[first]?.start, places[first + length - 1]?.end];
    if (start !== undefined && end !== undefined) ranges.push({ start, end });
  }
  return ranges;
}

/** In ascending order, those that touch as one, and no more than a hit has. */
function merged(ranges: readonly TextRange[]): TextRange[] {
  const apart: TextRange[] = [];
  for (const range of ranges.toSorted((a, b) => a.start - b.start)) {
    const last = apart.at(-1);
    if (last !== undefined && range.start <= last.end) last.end = Math.max(last.end, range.end);
    else if (apart.push({ ...range }) > LIMITS.searchRangesMax) return apart.slice(0, -1);
  }
  return apart;
}
