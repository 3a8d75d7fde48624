// A search as the application sees it: a page that has hits, unless there are no more.
import type { RequestOf } from "@parley/protocol";
import type { CallResult } from "./calls.ts";

export interface SearchFields {
  /** Words and filters; see SearchRequest. */
  readonly query: string;
  /** 1–50; 20 by default. */
  readonly pageSize?: number | undefined;
  /** The previous page's `nextPageToken`. */
  readonly pageToken?: string | undefined;
  /** Also searches the public rooms that the account is not in. */
  readonly publicRooms?: boolean | undefined;
  /** Also matches the names of files. */
  readonly fileNames?: boolean | undefined;
  /** Reads `on:`, `is:thread`, `-word` and typographic quotation marks, otherwise plain text. */
  readonly lenient?: boolean | undefined;
  /** With `lenient`, `-word` finds that word. Servers of 0.4.0 ignore this. */
  readonly noExclusions?: boolean | undefined;
  /** Orders imported messages by their original dates. */
  readonly byDate?: boolean | undefined;
  /** Also finds other forms of the words, in these languages, such as `de,en`. Since 0.5.0. */
  readonly wordForms?: string | undefined;
  /** Puts the best matches first. Since 0.5.0. */
  readonly byRelevance?: boolean | undefined;
}

type Page = Pick<RequestOf<"search">, keyof SearchFields>;

/** A node ends a page after scanning a fixed amount, so pages can be empty. */
const EMPTY_PAGES_MAX = 100;

/** Skips empty pages, up to a limit. */
export async function searchOn(
  ask: (fields: Page) => Promise<CallResult<"search">>,
  fields: SearchFields,
): Promise<CallResult<"search">> {
  const { query, pageSize = 0, pageToken = "", noExclusions, wordForms, byRelevance } = fields;
  const { publicRooms = false, fileNames = false, lenient = false, byDate = false } = fields;
  const request = {
    query,
    pageSize,
    publicRooms,
    fileNames,
    lenient,
    byDate,
    noExclusions,
    wordForms,
    byRelevance,
  };
  let page = await ask({ ...request, pageToken });
  for (let pages = 1; pages < EMPTY_PAGES_MAX; pages += 1) {
    if (page.hits.length > 0 || page.nextPageToken === "") break;
    page = await ask({ ...request, pageToken: page.nextPageToken });
  }
  return page;
}
