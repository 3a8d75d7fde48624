// The inbox as an application shows it (P17): its rows, its badge, and whether all is read. All
// three come from one answer of the servers, less what this device has read since.
import {
  type ActivityItem,
  ActivityKind,
  type Event,
  hasKeyword,
  LIMITS,
  type Message,
  type ParleyError,
  SINCE_0_5_0,
} from "@parley/protocol";
import { platformClock } from "../../platform.ts";
import { type Support, supportFor } from "../../state-version.ts";
import { type CopyAnswer, EVENTS_KEPT_MAX } from "../../views/live-copy.ts";
import { Alarm } from "../../waiting.ts";
import type { LaterList } from "../messages/scheduled.ts";
import type { ActivityOptions } from "./activity.ts";
import { afterMarker, mayRemove, outdatesInbox, reloadDelayMs } from "./inbox-events.ts";
import { markOlderInbox, readOlderInbox } from "./inbox-fallback.ts";
import { type InboxFilterName, type InboxPages, NO_PAGES, readInbox } from "./inbox-pages.ts";
import {
  arrangeRows,
  hasAllUnread,
  type InboxRow,
  isUnread,
  toRow,
  withoutRead,
} from "./inbox-rows.ts";
import { LivePages, PAGES_MAX, RETRY_MS } from "./live-pages.ts";

export interface InboxOptions
  extends Pick<ActivityOptions, "client" | "sync" | "accountId" | "clock"> {
  /** The reminders, for an application that shows the due ones above the rows of "all". */
  readonly later?: LaterList;
  /** How far this device has read, before the servers know. Call `refresh` when that changes. */
  readonly readTo?: (roomId: number, threadRootSeq: number) => number;
  /** The same for a reaction or an addition to a room. */
  readonly isNoticeRead?: (noticeId: number) => boolean;
}

/** Only "unread" and "caught-up" say that the rows are complete. */
export type InboxStatus =
  | "loading"
  /** Reading the inbox or the reminders failed. The earlier rows stay, and a retry follows. */
  | "failed"
  /** No node with a quorum is in reach. */
  | "offline"
  /** Servers before 0.5.0 list only some mentions. */
  | "older-servers"
  /** Keywords may be missing, as while a server rebuilds its index. The inbox asks again. */
  | "incomplete"
  | "unread"
  | "caught-up";

export interface InboxState {
  /** Undefined = no list is shown, so there are no rows. */
  readonly filter: InboxFilterName | undefined;
  readonly status: InboxStatus;
  readonly problem: ParleyError | undefined;
  readonly rows: readonly InboxRow[];
  readonly more: "none" | "available" | "beyond-limit";
  /** The first unread items of "all", perhaps without their messages. */
  readonly unread: readonly ActivityItem[];
  /** The unread rows of "all", without reactions, plus due reminders. Exact up to 100. */
  readonly badge: number;
  readonly hasReactions: boolean;
}

type Place = Pick<ActivityItem, "roomId" | "threadRootSeq">;

/** Messages that this device has marked as read. Kept until the list has the mark's revision. */
interface OwnMark {
  readonly roomId: number;
  readonly seqs: readonly number[];
  /** Infinite while the request is under way. 0 after a failure, which drops the mark. */
  revision: number;
}

/** An incomplete answer is costly for the server, and every open tab has a badge. */
const INCOMPLETE_RETRY_MS = { list: 15_000, badge: 300_000 };

const NOT_LOADED: InboxState = {
  filter: undefined,
  status: "loading",
  problem: undefined,
  rows: [],
  more: "none",
  unread: [],
  badge: 0,
  hasReactions: false,
};

/** The account's inbox, kept current until `close`. It has only its badge until `show`. */
export class Inbox extends LivePages<InboxState, InboxPages> {
  readonly #options: InboxOptions;
  /** Schedules a reload while keywords or reminders are missing. Other reads don't wait for it. */
  readonly #retry: Alarm;
  #filter: InboxFilterName | undefined;
  #pages = NO_PAGES;
  /** Undefined until the servers have answered. */
  #keywords: readonly string[] | undefined;
  #rows: readonly InboxRow[] = [];
  /** Whether the servers' version supported the inbox (0.5.0 or later) at the last read. */
  #support: Support = "unknown";
  /** Read positions that are newer than the pages. */
  #markers: Event[] = [];
  /** The last event that may have removed a row. Older rows stay only if listed again. */
  #removalRevision = 0;
  #ownMarks: OwnMark[] = [];
  #marking: Promise<unknown> = Promise.resolve();

  constructor(options: InboxOptions) {
    const { client, sync, later, clock = platformClock } = options;
    super(NOT_LOADED, { client, feed: sync, clock });
    this.#options = options;
    this.#retry = new Alarm(clock);
    this.onClose.push(
      () => this.#retry.cancel(),
      sync.onReset(() => {
        this.#removalRevision = client.state.revision;
        this.refresh();
      }),
    );
    if (later) this.onClose.push(later.subscribe(() => this.afterRead()));
  }

  /** Shows a list afresh, or none. While it is shown, rows that get read keep their place. */
  show(filter: InboxFilterName | undefined): void {
    this.#filter = filter;
    this.pageCount = 1;
    this.#pages = { ...this.#pages, items: [], hasMore: false };
    this.#rows = [];
    if (filter === undefined) this.refresh();
    else this.reload();
  }

  override reload(): void {
    super.reload();
    this.refresh();
  }

  /** The account's keywords. Empty until the servers have answered. */
  get keywords(): readonly string[] {
    return this.#keywords ?? [];
  }

  /** Whether the message has one of the account's keywords, or those are not known yet. */
  mayHaveKeyword(message: Message): boolean {
    return this.#keywords === undefined || hasKeyword(message, this.#keywords);
  }

  /** A read row stays among the new ones at the top. This forgets its place, so it moves down. */
  release(key: string): void {
    this.#rows = this.#rows.filter((row) => row.key !== key);
    this.refresh();
  }

  /** Marks the item's unread messages as read, and none between them. The rows change at once. */
  async markRead(item: Place & Pick<ActivityItem, "unreadSeqs">): Promise<void> {
    const mark = { roomId: item.roomId, seqs: item.unreadSeqs, revision: Infinity };
    this.#ownMarks.push(mark);
    this.refresh();
    let revision = 0;
    try {
      revision = await this.#mark(item, item.unreadSeqs, "read");
    } finally {
      mark.revision = revision;
      this.outdate(revision);
      this.refresh();
    }
  }

  /** Undoes `markRead` of the same item, or makes a read mention unread again. */
  async markUnread(item: ActivityItem): Promise<void> {
    const seqs = isUnread(item) ? item.unreadSeqs : item.messages.map(({ seq }) => seq);
    await this.#mark(item, seqs, "unread");
    this.reload();
  }

  /** Works the state out again, without asking the servers. */
  refresh(): void {
    const pages = this.#pages;
    this.#ownMarks = this.#ownMarks.filter(({ revision }) => revision > pages.revision);
    // Whether a row that is no longer listed has only moved beyond the loaded pages. Unread rows
    // come first, so if the pages have all of those, a missing one has been read since.
    const isOnLaterPage = ({ item, revision }: InboxRow) =>
      pages.hasMore &&
      revision >= this.#removalRevision &&
      (!isUnread(item) || hasAllUnread(pages));
    const listed = pages.items.map((item) => toRow(this.#asReadHere(item), pages.revision));
    this.#rows = arrangeRows(listed, this.#rows, isOnLaterPage);
    const unread = pages.unread.map((item) => this.#asReadHere(item)).filter(isUnread);
    const counted = unread.filter(({ kind }) => kind !== ActivityKind.ACTIVITY_KIND_REACTION);
    const more = this.pageCount < PAGES_MAX ? "available" : "beyond-limit";
    this.set({
      filter: this.#filter,
      status: this.#status(this.#filter ? listed.map(({ item }) => item) : unread),
      problem: this.#shownProblem(),
      rows: this.#rows,
      more: pages.hasMore ? more : "none",
      unread,
      badge: counted.length + (this.#dueCount() ?? 0),
      hasReactions: counted.length < unread.length,
    });
  }

  protected get hasMore(): boolean {
    return this.#pages.hasMore;
  }

  /** The kind of read depends on the servers' version. */
  protected override mayRead(): boolean {
    return super.mayRead() && supportFor(this.client, SINCE_0_5_0) !== "unknown";
  }

  protected async read(signal: AbortSignal): Promise<CopyAnswer<InboxPages>> {
    const { client, accountId, later } = this.#options;
    const filter = this.#filter;
    later?.retry();
    this.#support = supportFor(client, SINCE_0_5_0);
    const read = this.#support === "supported" ? readInbox : readOlderInbox;
    const pages = await read({ client, accountId, filter, pagesMax: this.pageCount, signal });
    const isShown = filter !== undefined && filter === this.#filter;
    const data = isShown ? pages : { ...pages, items: [], hasMore: false };
    return { data, revision: pages.revision, stale: pages.stale };
  }

  protected follow(events: readonly Event[]): void {
    const { accountId, sync } = this.#options;
    const removal = events.findLast((one) => this.#rows.some(({ item }) => mayRemove(one, item)));
    this.#removalRevision = Math.max(this.#removalRevision, removal?.revision ?? 0);
    const loaded = { accountId, rooms: sync.rooms.getSnapshot().rooms, pages: this.#pages };
    const news = events.filter((one) => one.revision > this.revision && outdatesInbox(one, loaded));
    const markers = news.filter(({ event }) => event?.$case.endsWith("Marker"));
    this.#markers = [...this.#markers, ...markers].slice(-EVENTS_KEPT_MAX);
    for (const event of news) this.outdate(event.revision, reloadDelayMs(event, loaded));
    if (news.length > 0 || removal !== undefined) this.refresh();
  }

  protected override take(pages: InboxPages): void {
    this.#pages = pages;
    this.#keywords = pages.keywords;
    this.#markers = [];
  }

  protected override afterRead(): void {
    if (this.#options.later?.problem) this.#retry.set(RETRY_MS, () => this.reload());
    else if (this.#pages.incomplete)
      this.#retry.set(INCOMPLETE_RETRY_MS[this.#filter ? "list" : "badge"], () => this.reload());
    else this.#retry.cancel();
    this.refresh();
  }

  protected override afterClientChange(wasOnline: boolean): void {
    const isUpgraded =
      this.#support === "unsupported" && supportFor(this.client, SINCE_0_5_0) === "supported";
    const isBack = this.isOnline && !wasOnline;
    // A badge can wait for the missed events. A shown list reloads, or might claim "caught up".
    if (isUpgraded || (isBack && this.#filter !== undefined)) this.reload();
    else if (this.isOnline !== wasOnline) this.refresh();
  }

  #status(items: readonly ActivityItem[]): InboxStatus {
    if (this.#shownProblem() !== undefined) return "failed";
    if (this.#support === "unknown") return "loading";
    if (!this.isOnline || this.#pages.stale) return "offline";
    if (this.#support === "unsupported") return "older-servers";
    if (this.#pages.incomplete && this.#filter !== "threads") return "incomplete";
    const dueCount = this.#showsDue() ? this.#dueCount() : 0;
    if (this.isLoading || this.#ownMarks.length > 0 || dueCount === undefined) return "loading";
    const hasAll = this.#filter
      ? hasAllUnread(this.#pages)
      : this.#pages.unread.length < LIMITS.inboxSummaryMax;
    return dueCount > 0 || items.some(isUnread) || !hasAll ? "unread" : "caught-up";
  }

  #shownProblem(): ParleyError | undefined {
    return this.failure ?? (this.#showsDue() ? this.#options.later?.problem : undefined);
  }

  #showsDue(): boolean {
    return (this.#filter ?? "all") === "all";
  }

  #dueCount(): number | undefined {
    const { later } = this.#options;
    return later ? later.getSnapshot()?.filter(({ dueRevision }) => dueRevision > 0).length : 0;
  }

  #asReadHere(item: ActivityItem): ActivityItem {
    if (!isUnread(item)) return item;
    const { roomId, threadRootSeq, needsMark, noticeId } = item;
    if (this.#options.isNoticeRead?.(noticeId)) return { ...item, unreadCount: 0, unreadSeqs: [] };
    // An item that `needsMark` stays unread until it is marked, however far its room is read.
    const readTo = needsMark ? 0 : (this.#options.readTo?.(roomId, threadRootSeq) ?? 0);
    const marked = this.#ownMarks.flatMap((mark) => (mark.roomId === roomId ? mark.seqs : []));
    const isRead = (seq: number) => seq <= readTo || marked.includes(seq);
    return withoutRead(this.#markers.reduce(afterMarker, item), isRead);
  }

  /** Marks are sent one at a time, so an undo can't overtake one. Resolves with the revision. */
  async #mark(item: Place, seqs: number[], as: "read" | "unread"): Promise<number> {
    const unread = as === "unread";
    const { client } = this.#options;
    const marking = this.#marking.then(() =>
      this.#support === "unsupported"
        ? markOlderInbox(client, item, seqs, unread)
        : client.call("markInbox", { roomId: item.roomId, seqs, unread }),
    );
    this.#marking = marking.catch(() => {});
    return (await marking).revision;
  }
}
