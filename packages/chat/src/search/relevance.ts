// How well a text answers a query. Only the text itself counts: how common a word is in the whole
// chat would tell of rooms that the searcher can't read (P12).
import { Closeness, formsIn, type Phrase } from "./phrases.ts";
import { wordsOf } from "./words.ts";

/** BM25's usual parameters, and the words of an ordinary message. */
const K1 = 1.2;
const B = 0.75;
const USUAL_WORDS = 15;

/**
 * Each phrase counts by its closest match, and each two that stand together as typed count one
 * more. Less than one is added for many `matches` in few words, as in BM25.
 */
export function relevanceOf(text: string, phrases: readonly Phrase[], matches: number): number {
  const words = wordsOf(text);
  const line = ` ${words.replaceAll("'", " ")} `;
  const has = (sought: string): boolean => line.includes(` ${sought.replaceAll("'", " ")} `);
  const findForms = formsIn(text, words);
  let relevance = 0;
  for (const [at, phrase] of phrases.entries()) {
    relevance += has(phrase.words)
      ? Closeness.same
      : Math.max(Closeness.part, ...findForms(phrase).map(({ closeness }) => closeness));
    if (at > 0 && has(`${phrases[at - 1]?.words} ${phrase.words}`)) relevance += 1;
  }
  const length = words.split(" ").length / USUAL_WORDS;
  return relevance + matches / (matches + K1 * (1 - B + B * length));
}
