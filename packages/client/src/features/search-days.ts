// Servers read `before:` and `after:` as UTC days. To give readers their own days, this widens
// each filter by a day where needed and drops the extra hits.
import { midnightMs, utcDay } from "../platform.ts";
import type { CallResult } from "../requests/calls.ts";

const DAY_MS = 86_400_000;
/** Phrases are matched too, so that a filter inside quotes is left alone. */
const PHRASE_OR_DATE = /"[^"]*"|(?<!\S)(before|after):("?)(\d{4}-\d\d-\d\d)\2(?!\S)/gi;
/** After this many pages without a hit, the reader has to ask for more. */
const PAGES_MAX = 20;

function widen(typed: string) {
  let [sinceMs, beforeMs] = [0, Number.POSITIVE_INFINITY];
  const query = typed.replace(PHRASE_OR_DATE, (match, filter: string, _, day: string) => {
    const utcMs = midnightMs(day, "utc");
    // The server explains what is wrong with an invalid date.
    if (!(utcMs > 0) || utcDay(utcMs) !== day || day === "9999-12-31") return match;
    const isBefore = filter.toLowerCase() === "before";
    const edgeMs = midnightMs(utcDay(isBefore ? utcMs : utcMs + DAY_MS), "local");
    if (isBefore) beforeMs = Math.min(beforeMs, edgeMs);
    else sinceMs = Math.max(sinceMs, edgeMs);
    return `${filter}:${utcDay(isBefore ? edgeMs + DAY_MS - 1 : edgeMs - DAY_MS)}`;
  });
  return { query, sinceMs, beforeMs };
}

type Results = Pick<CallResult<"search">, "hits" | "nextPageToken">;
type Search<R> = (request: { query: string; pageToken: string }) => Promise<R>;

export async function searchLocalDays<R extends Results>(
  search: Search<R>,
  typed: string,
  pageToken = "",
) {
  const { query, sinceMs, beforeMs } = widen(typed);
  for (let pages = 1; ; pages += 1) {
    const page = await search({ query, pageToken });
    const hits = page.hits.filter(
      ({ message }) => message && message.sentAtMs >= sinceMs && message.sentAtMs < beforeMs,
    );
    pageToken = page.nextPageToken;
    const isSkipped = hits.length === 0 && page.hits.length > 0 && pageToken !== "";
    if (!isSkipped || pages === PAGES_MAX) return { ...page, query: typed, hits, pageToken };
  }
}
