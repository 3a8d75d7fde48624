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
}

type Page = Pick<RequestOf<"search">, keyof SearchFields>;

/** A node ends a page after scanning a fixed amount, so pages can be empty. */
const EMPTY_PAGES_MAX = 100;

/** Skips empty pages, up to a limit. */
export async function searchOn(
  ask: (fields: Page) => Promise<CallResult<"search">>,
  { query, pageSize = 0, pageToken = "" }: SearchFields,
): Promise<CallResult<"search">> {
  let page = await ask({ query, pageSize, pageToken });
  for (let pages = 1; pages < EMPTY_PAGES_MAX; pages += 1) {
    if (page.hits.length > 0 || page.nextPageToken === "") break;
    page = await ask({ query, pageSize, pageToken: page.nextPageToken });
  }
  return page;
}
