// How well a text answers a query. Only the text itself counts: how common a word is in the whole
// chat would tell of rooms that the searcher can't read (P12).
import { LIMITS } from "@parley/protocol";
import { Closeness, occurrencesIn, type Phrase } from "./phrases.ts";
import { wordsOf } from "./words.ts";

/** BM25's usual parameters, and the words of an ordinary message. */
const K1 = 1.2;
const B = 0.75;
const USUAL_WORDS = 15;

function countOf(part: string, text: string, max: number): number {
  let count = 0;
  for (let at = text.indexOf(part); at !== -1 && count < max; at = text.indexOf(part, at + 1))
    count += 1;
  return count;
}

/**
 * Each phrase counts by its closest match, and each two that stand together as typed count one
 * more. Less than one is added for many matches in few words, as in BM25. Undefined if the text
 * lacks a phrase.
 */
export function relevanceOf(text: string, phrases: readonly Phrase[]): number | undefined {
  const words = wordsOf(text);
  const found = occurrencesIn(text, words, phrases);
  if (found === undefined) return undefined;
  const line = ` ${words.replaceAll("'", " ")} `;
  const has = (sought: string): boolean => line.includes(` ${sought.replaceAll("'", " ")} `);
  let matches = 0;
  let relevance = 0;
  for (const [at, phrase] of phrases.entries()) {
    const forms = found.forms[at] ?? [];
    const asTyped = found.readings.map((one) =>
      countOf(one.sought[at] as string, one.line, LIMITS.searchRangesMax),
    );
    matches += Math.max(forms.length, ...asTyped);
    relevance += has(phrase.words)
      ? Closeness.same
      : Math.max(Closeness.part, ...forms.map(({ closeness }) => closeness));
    if (at > 0 && has(`${phrases[at - 1]?.words} ${phrase.words}`)) relevance += 1;
  }
  const length = (countOf(" ", words, words.length) + 1) / USUAL_WORDS;
  return relevance + matches / (matches + K1 * (1 - B + B * length));
}
