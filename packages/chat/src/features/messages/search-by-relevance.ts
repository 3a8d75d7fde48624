// Ranking all matches would take as long as the chat is large. So the newest ones are ranked as
// one batch, and when its pages are used up, the next older batch follows.
import { LIMITS } from "@parley/protocol";
import type { IdRange } from "../shared/import-store.ts";

const RADIX = 36;
/** Relevance is rounded to so many steps, so that a token can hold it. */
const STEPS = 100;

/** Relevance, date and id. The greatest comes first. */
type Rank = readonly number[];

interface Scored {
  readonly row: { readonly id: number; readonly sentAtMs: number };
  /** Its relevance. */
  readonly result: number;
}

function compareRanks(one: Rank, other: Rank): number {
  const by = (at: number): number => (other[at] ?? 0) - (one[at] ?? 0);
  return by(0) || by(1) || by(2);
}

function rankOf({ row, result }: Scored): Rank {
  return [Math.round(STEPS * result), row.sentAtMs, row.id];
}

/**
 * `position` and `next` hold the batch's ids and the last hit's rank, so new and deleted messages
 * move no other hit. Empty = at the start, or nowhere. `isPartial`: an older batch may follow.
 */
export function rankedPage<Match extends Scored>(
  endId: number,
  position: string,
  size: number,
  find: (range: IdRange, size: number) => { matches: Match[]; nextBeforeId: number },
): { matches: Match[]; next: string; isPartial: boolean } {
  const numbers = position === "" ? [] : position.split(",");
  const [beforeId = endId, fromId = 0, ...last] = numbers.map(
    (one) => Number.parseInt(one, RADIX) || 0,
  );
  const batch = find([fromId, beforeId], LIMITS.searchRankedMax);
  const olderId = batch.nextBeforeId || fromId;
  const ranked = batch.matches
    .map((match) => ({ match, rank: rankOf(match) }))
    .filter(({ rank }) => last.length === 0 || compareRanks(last, rank) < 0)
    .sort((x, y) => compareRanks(x.rank, y.rank));
  const older = olderId > 0 ? [olderId] : [];
  const next =
    ranked.length > size ? [beforeId, olderId, ...(ranked[size - 1]?.rank ?? [])] : older;
  return {
    matches: ranked.slice(0, size).map(({ match }) => match),
    next: next.map((one) => one.toString(RADIX)).join(),
    isPartial: olderId > 0,
  };
}
