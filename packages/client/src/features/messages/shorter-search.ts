// Search knows the endings of only some languages. When nothing is found, a word without its
// ending may do better.

/** Not a filter, a prefix or part of a phrase. */
const PHRASE_OR_WORD = /["“„«»][^"“”«»]*["“”«»]|(?<!\S)([\p{L}\p{M}]+)(?!\S)/gu;
/** The endings that are tried, in letters, and what they must leave. */
const CUTS = [1, 2, 3, 4];
const STEM_MIN = 3;
/** Only the longest words are tried, since each form takes a request. */
const WORDS_MAX = 3;

/**
 * The query with one word shortened as little as it takes to have hits, such as "export" for
 * "exports". Undefined if there is none. Rejects as `hasHits` does.
 */
export async function shorterSearch(
  query: string,
  hasHits: (query: string) => Promise<boolean>,
): Promise<string | undefined> {
  const words = [...query.matchAll(PHRASE_OR_WORD)]
    .flatMap(({ 1: word, index }) => (word ? { word, index } : []))
    .sort((one, other) => other.word.length - one.word.length)
    .slice(0, WORDS_MAX);
  for (const cut of CUTS) {
    for (const { word, index } of words) {
      const stem = [...word].slice(0, -cut);
      if (stem.length < STEM_MIN) continue;
      const shorter = query.slice(0, index) + stem.join("") + query.slice(index + word.length);
      if (await hasHits(shorter)) return shorter;
    }
  }
  return undefined;
}
