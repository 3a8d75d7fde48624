// Ranking all matches would take as long as the chat is large. So the newest ones are ranked as
// one batch, and when its pages are used up, the next older batch follows.
import { LIMITS, type SearchHit } from "@parley/protocol";
import type { Phrase } from "../../search/phrases.ts";
import { relevanceOf } from "../../search/relevance.ts";
import type { IdRange } from "../shared/import-store.ts";
import type { Found } from "./search-by-date.ts";

const RADIX = 36;
/** Relevance is rounded to so many steps, so that a token can hold it. */
const STEPS = 100;

/** Relevance, date and id. The greatest comes first. */
type Rank = readonly number[];

function compareRanks(one: Rank, other: Rank): number {
  return one.map((value, at) => (other[at] ?? 0) - value).find(Boolean) ?? 0;
}

function rankOf(hit: SearchHit, phrases: readonly Phrase[]): Rank {
  const { id = 0, sentAtMs = 0, body = "", attachments = [] } = hit.message ?? {};
  const names = hit.inFiles ? attachments.map(({ name }) => name) : [];
  const text = [hit.inPlainText?.text ?? body, ...names].join("\n");
  const matches = [hit.inPlainText ?? hit, ...(hit.inFiles?.files ?? [])].flatMap(
    ({ ranges }) => ranges,
  );
  return [Math.round(STEPS * relevanceOf(text, phrases, matches.length)), sentAtMs, id];
}

/**
 * `position` and `next` hold the batch's ids and the last hit's rank, so new and deleted messages
 * move no other hit. Empty = at the start, or nowhere. `isPartial`: an older batch may follow.
 */
export function rankedPage(
  search: { readonly phrases: readonly Phrase[]; readonly beforeId: number },
  position: string,
  size: number,
  find: (range: IdRange, size: number) => Found,
): { hits: SearchHit[]; next: string; isPartial: boolean } {
  const numbers = position === "" ? [] : position.split(",");
  const [beforeId = search.beforeId, fromId = 0, ...last] = numbers.map(
    (one) => Number.parseInt(one, RADIX) || 0,
  );
  const batch = find([fromId, beforeId], LIMITS.searchRankedMax);
  const olderId = batch.nextBeforeId || fromId;
  const ranked = batch.hits
    .map((hit) => ({ hit, rank: rankOf(hit, search.phrases) }))
    .filter(({ rank }) => last.length === 0 || compareRanks(last, rank) < 0)
    .sort((x, y) => compareRanks(x.rank, y.rank));
  const older = olderId > 0 ? [olderId] : [];
  const next =
    ranked.length > size ? [beforeId, olderId, ...(ranked[size - 1]?.rank ?? [])] : older;
  return {
    hits: ranked.slice(0, size).map(({ hit }) => hit),
    next: next.map((one) => one.toString(RADIX)).join(),
    isPartial: olderId > 0,
  };
}
