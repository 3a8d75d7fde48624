// The inbox (P17). It is the activity list with an item for each mention. The items of
// conversations and threads leave those messages out, so that nothing is counted twice.
import {
  ActivityItem,
  en,
  InboxFilter,
  type InboxSummary,
  LIMITS,
  messageOf,
} from "@parley/protocol";
import type { Feature } from "../../framework/feature.ts";
import { read } from "../../framework/operation.ts";
import { ensure } from "../../validation/checks.ts";
import {
  addressed,
  bestOf,
  type Candidate,
  type Found,
  followed,
  noticeCandidates,
  pageOf,
  UNREAD_MESSAGE,
  UNREAD_NOTICE,
} from "./activity.ts";
import { messagesWithKeywords } from "./activity-keywords.ts";
import {
  ALL_THREADS,
  type Asker,
  askerOf,
  type Place,
  WITHOUT_MENTIONS,
} from "./activity-sources.ts";
import { mentionCandidates } from "./inbox-mentions.ts";
import { notificationSettingsOf } from "./notifications.ts";

const { INBOX_FILTER_MENTIONS: MENTIONS, INBOX_FILTER_THREADS: THREADS } = InboxFilter;

const listInbox = read("listInbox", {
  answer(context, account, request) {
    const { filter, pageToken, summaryOnly } = request;
    ensure(filter >= 0 && filter <= THREADS, en`A kind of activity is unknown.`);
    const asker = askerOf(context, account);
    const threads = context.db.all(ALL_THREADS.places, account.id);
    const { messages: withKeywords, isIncomplete } = messagesWithKeywords(context, asker);
    const mentions = mentionCandidates(context, asker, threads, withKeywords);
    const omitted = Map.groupBy(withKeywords, ({ roomId }) => roomId);
    const all = [
      ...mentions,
      ...conversations({ ...asker, omitted }, threads),
      ...noticeCandidates(asker),
    ];
    const summary = pageToken === "" ? summaryOf(asker, all, isIncomplete) : undefined;
    // They are a private setting, and no part of any room.
    if (summary && context.assistant) summary.keywords = [];
    if (summaryOnly) return { summary };
    let listed = all;
    if (filter === MENTIONS) listed = mentions;
    if (filter === THREADS) listed = threads.map((place) => followed(asker, place));
    return { ...pageOf(["inbox", account.id, filter], request, listed), summary };
  },
});

/** Direct conversations, and those of the followed `threads` whose room is not muted. */
function conversations(asker: Asker, threads: readonly Place[]): Candidate[] {
  const direct = asker.rows.db.all(WITHOUT_MENTIONS.direct.places, asker.accountId);
  const heard = threads.filter(({ muted }) => !muted);
  return [
    ...direct.map((place) => directConversation(asker, place)),
    ...heard.map((place) => addressed(asker, WITHOUT_MENTIONS.threads, place)),
  ];
}

function directConversation(asker: Asker, place: Place): Candidate {
  const candidate = addressed(asker, WITHOUT_MENTIONS.direct, place);
  if (place.markedSeq === 0) return candidate;
  const find = (before: number) => [...candidate.find(before)].map(asMarkedUnread);
  return { rankMax: UNREAD_MESSAGE + place.newestId, find };
}

function asMarkedUnread(found: Found): Found {
  if (found.rank > UNREAD_MESSAGE) return found;
  const item = (isBrief?: boolean) => ({ ...found.item(isBrief), unreadCount: 1 });
  return { rank: UNREAD_MESSAGE + found.rank, item };
}

function summaryOf(
  { rows, accountId }: Asker,
  candidates: Candidate[],
  incomplete: boolean,
): InboxSummary {
  const unread = bestOf(candidates, LIMITS.inboxSummaryMax, UNREAD_NOTICE).map((found) =>
    messageOf(ActivityItem, { ...found.item(true), messages: [], root: undefined }),
  );
  const { keywords } = notificationSettingsOf(rows, accountId).settings;
  return { unread, keywords, incomplete };
}

export const INBOX_FEATURE: Feature = { operations: [listInbox] };
