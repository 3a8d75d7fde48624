// Reads the first pages of the inbox.
import {
  type ActivityItem,
  ActivityKind,
  InboxFilter,
  type InboxSummary,
  LIMITS,
} from "@parley/protocol";
import type { ParleyClient } from "../../client.ts";
import { activityKey } from "./activity.ts";

const FILTERS = {
  all: InboxFilter.INBOX_FILTER_UNSPECIFIED,
  mentions: InboxFilter.INBOX_FILTER_MENTIONS,
  threads: InboxFilter.INBOX_FILTER_THREADS,
} as const;
export type InboxFilterName = keyof typeof FILTERS;

export interface InboxQuestion {
  readonly client: ParleyClient;
  readonly accountId: number;
  /** Undefined = only the summary. */
  readonly filter: InboxFilterName | undefined;
  readonly pages: number;
  readonly signal: AbortSignal;
}

export interface InboxPages extends Readonly<InboxSummary> {
  readonly items: readonly ActivityItem[];
  readonly hasMore: boolean;
  /** Of the first page. */
  readonly revision: number;
  readonly isStale: boolean;
}

export const NO_PAGES: InboxPages = {
  items: [],
  unread: [],
  keywords: [],
  incomplete: false,
  hasMore: false,
  revision: 0,
  isStale: false,
};

interface Page {
  readonly items: readonly ActivityItem[];
  readonly summary?: InboxSummary | undefined;
  readonly nextPageToken: string;
  readonly revision: number;
  readonly stale: boolean;
}

/** Whether an item of the inbox is one message: a mention, a quoting reply or a keyword. */
export function isSingleMessage({ kind, noticeId }: ActivityItem): boolean {
  const { ACTIVITY_KIND_DIRECT: direct, ACTIVITY_KIND_THREAD: thread } = ActivityKind;
  return noticeId === 0 && kind !== direct && kind !== thread;
}

export function inboxKey(item: ActivityItem): string {
  return isSingleMessage(item) ? `message:${item.messages[0]?.id}` : activityKey(item);
}

export function readInbox({ client, filter, pages, signal }: InboxQuestion): Promise<InboxPages> {
  const wanted = filter === undefined ? { summaryOnly: true } : { filter: FILTERS[filter] };
  return readPages(pages, (page) => client.call("listInbox", { ...wanted, ...page }, { signal }));
}

export async function readPages(
  count: number,
  read: (page: { pageSize: number; pageToken: string }) => Promise<Page>,
): Promise<InboxPages> {
  const pages: Page[] = [];
  let pageToken = "";
  do {
    const page = await read({ pageSize: LIMITS.activityPageMax, pageToken });
    pages.push(page);
    pageToken = page.nextPageToken;
  } while (pageToken !== "" && pages.length < count);
  // An item that changes between two pages may be in both.
  const byKey = new Map(pages.flatMap(({ items }) => items).map((one) => [inboxKey(one), one]));
  return {
    ...NO_PAGES,
    ...pages[0]?.summary,
    items: [...byKey.values()],
    hasMore: pageToken !== "",
    revision: pages[0]?.revision ?? 0,
    isStale: pages.some(({ stale }) => stale),
  };
}
