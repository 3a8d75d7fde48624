// The lists of what is addressed to an account, and of its threads. The servers make them, so a
// list does not apply events. It loads itself again after one that may concern it.

import {
  type ActivityItem,
  ActivityKind,
  type Event,
  hasKeyword,
  type Message,
  type NotificationSettings,
  ParleyError,
  type Room,
  RoomVisibility,
  SINCE_0_4_0,
} from "@parley/protocol";
import type { ParleyClient } from "../../client.ts";
import { platformClock } from "../../platform.ts";
import type { Clock } from "../../ports.ts";
import { knownSupportFor, supportFor, type VersionSource } from "../../state-version.ts";
import type { EventFeed } from "../../views/event-feed.ts";
import { type Observable, ObservableValue } from "../../views/observable.ts";
import { Alarm } from "../../waiting.ts";
import { followedThread } from "../messages/threads.ts";
import { mentionsAccount } from "../messages/unread.ts";

export interface ActivityOptions {
  readonly client: ParleyClient;
  /** Usually a `ChatSync`. */
  readonly sync: EventFeed & { readonly rooms: Observable<{ readonly rooms: readonly Room[] }> };
  readonly accountId: number;
  /** Lists the followed threads, as ListThreads does. */
  readonly isThreads?: boolean;
  readonly unreadOnly?: boolean;
  /** Only quotes, reactions and additions, which `addressedIn` can't count from a room. */
  readonly uncountedOnly?: boolean;
  /** Only these kinds, besides keywords. */
  readonly kinds?: readonly ActivityKind[];
  /** Also lists the messages with these keywords, once all servers know that kind. */
  readonly settings?: Observable<Pick<NotificationSettings, "keywords">>;
  readonly clock?: Clock;
}

export interface ActivityPages {
  /** Undefined until the first answer. */
  readonly items: readonly ActivityItem[] | undefined;
  readonly hasMore: boolean;
  /** Why the last load failed. The earlier items stay, and the list tries again. */
  readonly problem: ParleyError | undefined;
}

const UNCOUNTED = [
  ActivityKind.ACTIVITY_KIND_REPLY,
  ActivityKind.ACTIVITY_KIND_REACTION,
  ActivityKind.ACTIVITY_KIND_ADDED,
];
const ALL_BUT_KEYWORDS = [
  ...UNCOUNTED,
  ActivityKind.ACTIVITY_KIND_DIRECT,
  ActivityKind.ACTIVITY_KIND_MENTION,
  ActivityKind.ACTIVITY_KIND_ROOM_MENTION,
  ActivityKind.ACTIVITY_KIND_THREAD,
];
const PAGES_MAX = 20;
/** After each page that was loaded, so that a flood of events costs few reads. */
const PAUSE_MS = 400;
const RETRY_MS = 5_000;

/** Names an item for as long as it is about the same conversation, thread or message. */
export function activityKey({
  kind,
  roomId,
  threadRootSeq,
  noticeId,
  messages,
}: ActivityItem): string {
  return `${kind}:${roomId}:${noticeId > 0 ? (messages[0]?.seq ?? 0) : threadRootSeq}`;
}

/**
 * The kinds to ask ListActivity for: these, or else all, and keywords if the servers list them.
 * Await `knownSupportFor` first.
 */
export function kindsWithKeywords(
  client: VersionSource,
  kinds: readonly ActivityKind[] = [],
): ActivityKind[] {
  if (supportFor(client, SINCE_0_4_0) !== "supported") return [...kinds];
  return [...(kinds.length > 0 ? kinds : ALL_BUT_KEYWORDS), ActivityKind.ACTIVITY_KIND_KEYWORD];
}

/** How many unread messages an item leaves out before the one that it shows at this index. */
export function skippedBefore(item: ActivityItem, at: number): number {
  const { messages, unreadSeqs, unreadCount } = item;
  // Servers of 0.3.0 don't say which they are. They show the first one and the last ones.
  if (unreadSeqs.length === 0) return at === 1 ? Math.max(0, unreadCount - messages.length) : 0;
  const [after, before] = [messages[at - 1]?.seq ?? 0, messages[at]?.seq ?? 0];
  return unreadSeqs.filter((seq) => seq > after && seq < before).length;
}

/** The first pages of ListActivity or ListThreads, kept current until `close`. */
export class ActivityList extends ObservableValue<ActivityPages> {
  readonly #options: ActivityOptions;
  readonly #pause: Alarm;
  readonly #closing = new AbortController();
  #pages = 1;
  #isOutdated = false;
  #isLoading = false;

  constructor(options: ActivityOptions) {
    super({ items: undefined, hasMore: false, problem: undefined });
    const { sync, clock = platformClock } = options;
    this.#options = options;
    this.#pause = new Alarm(clock);
    this.onClose.push(
      () => this.#closing.abort(),
      () => this.#pause.cancel(),
      sync.onReset(() => this.#outdate()),
      sync.onEvents((events) => events.some((one) => this.#concerns(one)) && this.#outdate()),
    );
    if (!sync.isReloading) this.#outdate();
  }

  /** Adds a page, up to 20. */
  showMore(): void {
    if (this.getSnapshot().hasMore) this.#pages = Math.min(this.#pages + 1, PAGES_MAX);
    this.reload();
  }

  reload(): void {
    this.#pause.cancel();
    this.#outdate();
  }

  #outdate(): void {
    this.#isOutdated = true;
    if (!this.#isLoading && !this.#pause.isSet) void this.#load();
  }

  async #load(): Promise<void> {
    this.#isOutdated = false;
    this.#isLoading = true;
    let pauseMs = PAUSE_MS * this.#pages;
    try {
      const { items, hasMore, isStale } = await this.#ask();
      this.set({ items, hasMore, problem: undefined });
      if (isStale) [this.#isOutdated, pauseMs] = [true, RETRY_MS];
    } catch (cause) {
      this.set({ ...this.getSnapshot(), problem: ParleyError.from(cause) });
      [this.#isOutdated, pauseMs] = [true, RETRY_MS];
    }
    this.#isLoading = false;
    if (this.#closing.signal.aborted) return;
    this.#pause.set(pauseMs, () => this.#isOutdated && this.#outdate());
  }

  async #ask(): Promise<{ items: ActivityItem[]; hasMore: boolean; isStale: boolean }> {
    const { client, isThreads, unreadOnly = false } = this.#options;
    if (this.#options.settings) await knownSupportFor(client, SINCE_0_4_0, this.#closing.signal);
    const kinds = this.#kinds();
    const options = { signal: this.#closing.signal };
    // An item that changes between two pages may be in both.
    const items = new Map<string, ActivityItem>();
    let [pageToken, isStale, pages] = ["", false, 0];
    do {
      const page = await (isThreads
        ? client.call("listThreads", { unreadOnly, pageToken }, options)
        : client.call("listActivity", { unreadOnly, pageToken, kinds }, options));
      for (const item of page.items) items.set(activityKey(item), item);
      pageToken = page.nextPageToken;
      isStale ||= page.stale;
      pages += 1;
    } while (pageToken !== "" && pages < this.#pages);
    return { items: [...items.values()], hasMore: pageToken !== "" && pages < PAGES_MAX, isStale };
  }

  #kinds(): ActivityKind[] {
    const {
      client,
      uncountedOnly,
      settings,
      kinds = uncountedOnly ? UNCOUNTED : [],
    } = this.#options;
    return settings === undefined ? [...kinds] : kindsWithKeywords(client, kinds);
  }

  #concerns({ event }: Event): boolean {
    const { accountId, isThreads, uncountedOnly } = this.#options;
    const { items } = this.getSnapshot();
    // An answer that is under way may bring the item that the event changes.
    const shows = (is: (item: ActivityItem) => boolean) => this.#isLoading || !!items?.some(is);
    switch (event?.$case) {
      case "message":
        return this.#isAddressed(event.value);
      case "messageChanged": {
        const { id, authorId, deleted } = event.value;
        if (authorId === accountId || (deleted && this.#isAddressed(event.value))) return true;
        return shows(({ root, messages }) => [root, ...messages].some((one) => one?.id === id));
      }
      case "readMarker":
      case "roomRemoved":
      case "roomChanged": {
        const roomId = "roomId" in event.value ? event.value.roomId : event.value.id;
        return shows((item) => item.roomId === roomId);
      }
      case "threadMarker":
        return !uncountedOnly;
      case "quoted":
        return !isThreads;
      case "activityRead":
        return true;
      case "notificationSettings":
        return this.#options.settings !== undefined;
      default:
        return ["roomReset", "roomPreference", "blocked"].includes(event?.$case ?? "");
    }
  }

  /** A quote comes with an event of its own. */
  #isAddressed(message: Message): boolean {
    const { sync, accountId, isThreads, uncountedOnly } = this.#options;
    const { roomId, threadRootSeq, authorId } = message;
    const keywords = this.#options.settings?.getSnapshot().keywords ?? [];
    if (authorId !== accountId && hasKeyword(message, keywords)) return true;
    if (uncountedOnly) return false;
    const room = sync.rooms.getSnapshot().rooms.find(({ id }) => id === roomId);
    if (room === undefined) return false;
    if (threadRootSeq > 0) return followedThread(room, threadRootSeq) !== undefined;
    if (isThreads || authorId === accountId) return false;
    const isDirect = room.visibility === RoomVisibility.ROOM_VISIBILITY_DIRECT;
    return isDirect || mentionsAccount(message, accountId);
  }
}
