// Full-text search in the browser. What somebody looks for is sent nowhere.
import MiniSearch from "minisearch";
import type { Section } from "../sections.ts";

export interface Hit extends Section {
  /** The words of the section that have matched, in lower case and without a plural's s. */
  readonly terms: readonly string[];
}

export type Search = (query: string) => readonly Hit[];

const HITS_MAX = 20;
/** Most readers chat. The generated reference repeats every word, and would bury the guides. */
const WEIGHTS: readonly (readonly [prefix: string, weight: number])[] = [
  ["/help/using/", 2],
  ["/help/administering/", 1.4],
  ["/help/reference/", 0.4],
  ["/help/changelog", 0.3],
];

const FILLERS = new Set("a an can do does how i is my the to what".split(" "));

/** Makes "Backups" and "backup" one term. */
function stemOf(word: string): string | undefined {
  const lower = word.toLowerCase();
  return FILLERS.has(lower) ? undefined : lower.replace(/(?<=.{2}[^s])s$/, "");
}

export async function searchIn(sections: readonly Section[]): Promise<Search> {
  const index = new MiniSearch({
    idField: "url",
    fields: ["page", "heading", "text"],
    // The text under a page's title has that title as its heading, and so comes before the rest.
    extractField: (section: Section, field) => section[field as keyof Section] || section.page,
    // An underscore joins: `DISK_FULL` and `db_path` are words.
    tokenize: (text) => text.split(/[^\p{L}\p{N}_]+/u),
    processTerm: stemOf,
  });
  await index.addAllAsync(sections, { chunkSize: 100 });
  const byUrl = new Map(sections.map((section) => [section.url, section]));
  const options = {
    prefix: true,
    fuzzy: (term: string) => term.length > 4 && 0.2,
    boost: { page: 2, heading: 3 },
    boostDocument: (url: string) => WEIGHTS.find(([prefix]) => url.startsWith(prefix))?.[1] ?? 1,
  };
  return (query) => {
    const withAllWords = index.search(query, { ...options, combineWith: "AND" });
    const found = withAllWords.length > 0 ? withAllWords : index.search(query, options);
    return found.slice(0, HITS_MAX).flatMap(({ id, terms }) => {
      const section = byUrl.get(id);
      return section ? { ...section, terms } : [];
    });
  };
}
