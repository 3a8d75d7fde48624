// A contiguous range of a room's messages that grows at both ends.
import { type Event, type HistoryResult, type Message, Quotes } from "@parley/client/browser";
import { merged, PAGE, PagedMessages, type TimelineView } from "./paged-messages.ts";

export interface TimelineSource {
  /** Up to `limit` messages below `beforeSeq` (0 = the newest). */
  older(roomId: number, beforeSeq: number, limit: number): Promise<HistoryResult>;
  /** The first messages above `afterSeq`. */
  newer(roomId: number, afterSeq: number, limit: number): Promise<readonly Message[]>;
}

/** People skim old history. Even a hundred of the longest messages fit in one frame. */
const OLDER_PAGE = 100;
/** Paging drops the far end beyond this, so a page costs the same however far back it is. */
export const KEPT_MAX = 3_000;

export class Timeline extends PagedMessages {
  readonly roomId: number;
  /** Shared with the room's threads. */
  readonly quotes: Quotes;
  readonly #source: TimelineSource;
  /** Without a gap. */
  #stretch: readonly Message[] = [];
  /** Messages that arrive during a full load, whose result may be older. */
  #meanwhile: Message[] | undefined;
  /** Own committed messages whose predecessors have not arrived. */
  #ahead: readonly Message[] = [];
  /** Counts room changes, which can reveal history while a request is in flight. */
  #changes = 0;

  constructor(roomId: number, source: TimelineSource) {
    super();
    this.roomId = roomId;
    this.#source = source;
    this.quotes = new Quotes(async (...page) => (await source.older(roomId, ...page)).messages);
  }

  /** Loads the messages around `seq`, or the newest for 0, unless they are loaded. */
  async show(seq: number): Promise<void> {
    const isShown =
      seq === 0
        ? this.view.loaded && this.view.atEnd
        : this.#stretch.some((message) => message.seq === seq);
    if (!isShown) await this.load(seq);
  }

  override reset(): void {
    this.quotes.reset();
    super.reset();
  }

  override retry(): void {
    void this.quotes.load();
    super.retry();
  }

  async loadOlder(): Promise<void> {
    const [first] = this.#stretch;
    if (first === undefined || !this.view.hasOlder || this.view.loading) return;
    await this.page(async () => {
      const changes = this.#changes;
      const { messages } = await this.#source.older(this.roomId, first.seq, OLDER_PAGE);
      const isMore = messages.length > 0 || changes !== this.#changes;
      const hasOlder = isMore && messages[0]?.seq !== 1;
      return () => this.#join(messages, { ...this.#dropNewest(), hasOlder });
    });
  }

  async loadNewer(): Promise<void> {
    const last = this.#stretch.at(-1);
    if (last === undefined || this.view.atEnd || this.view.loading) return;
    await this.page(async () => {
      const messages = await this.#source.newer(this.roomId, last.seq, PAGE);
      return () => this.#join(messages, { ...this.#dropOldest(), atEnd: messages.length < PAGE });
    });
  }

  apply(event: Event): void {
    this.quotes.apply(event);
    const change = event.event;
    if (change?.$case === "message") this.add(change.value);
    else if (change?.$case === "messageChanged") {
      this.#meanwhile?.push(change.value);
      this.#join([change.value], {});
    } else if (change?.$case === "roomReset") this.reset();
    // Earlier history may have become visible.
    else if (change?.$case === "roomChanged") {
      this.#changes += 1;
      const [first] = this.#stretch;
      if (first !== undefined) this.#show({ hasOlder: first.seq > 1 });
      else if (this.view.loaded) this.reset();
    }
  }

  /** Takes a message from an event or from the response to a send. */
  add(message: Message): void {
    this.#meanwhile?.push(message);
    if (!this.view.loaded || !this.view.atEnd) return;
    if (message.seq > (this.#stretch.at(-1)?.seq ?? 0) + 1) {
      this.#ahead = merged(this.#ahead, [message]);
      this.#show({});
    } else this.#join([message], {});
  }

  protected async load(seq = 0): Promise<void> {
    this.generation += 1;
    const meanwhile: Message[] = [];
    this.#meanwhile = meanwhile;
    await this.page(async () => {
      let before = seq === 0 ? 0 : seq + PAGE / 2;
      let { messages } = await this.#source.older(this.roomId, before, PAGE);
      if (messages.length === 0 && before > 0) {
        // That part of the history is hidden from this user.
        before = 0;
        ({ messages } = await this.#source.older(this.roomId, 0, PAGE));
      }
      // The cache may return a short page that misses the target.
      for (let first = messages[0]?.seq ?? 0; before > 0 && first > seq; ) {
        const page = await this.#source.older(this.roomId, first, PAGE);
        messages = [...page.messages, ...messages];
        first = page.messages[0]?.seq ?? 0;
      }
      return () => {
        this.#stretch = [];
        const atEnd = before === 0 || (messages.at(-1)?.seq ?? 0) < before - 1;
        const hasOlder = messages.length > 0 && messages[0]?.seq !== 1;
        this.#join(messages, { loaded: true, atEnd, hasOlder });
        this.#meanwhile = undefined;
        for (const message of meanwhile) {
          if (message.seq > (this.#stretch.at(-1)?.seq ?? 0)) this.add(message);
          else this.#join([message], {});
        }
      };
    });
  }

  /** Thread replies don't count, because they fill no rows. */
  #rowSeq(at: number): number | undefined {
    return this.#stretch.filter((one) => !one.threadRootSeq).at(at)?.seq;
  }

  #dropNewest(): Partial<TimelineView> {
    const from = this.#rowSeq(KEPT_MAX);
    if (from === undefined) return {};
    this.#stretch = this.#stretch.filter(({ seq }) => seq < from);
    this.#ahead = [];
    return { atEnd: false };
  }

  #dropOldest(): Partial<TimelineView> {
    const to = this.#rowSeq(-KEPT_MAX - 1);
    if (to === undefined) return {};
    this.#stretch = this.#stretch.filter(({ seq }) => seq > to);
    return { hasOlder: true };
  }

  /** Ignores a page that would leave a gap. */
  #join(page: readonly Message[], change: Partial<TimelineView>): void {
    const [from, to] = [page[0]?.seq ?? 0, page.at(-1)?.seq ?? 0];
    const [first, last] = [this.#stretch[0]?.seq, this.#stretch.at(-1)?.seq];
    const touches =
      first === undefined || last === undefined || (from <= last + 1 && to >= first - 1);
    if (touches) this.#stretch = merged(this.#stretch, page);
    for (const message of this.#ahead) {
      if (message.seq > (this.#stretch.at(-1)?.seq ?? 0) + 1) break;
      this.#stretch = merged(this.#stretch, [message]);
      this.#ahead = this.#ahead.slice(1);
    }
    this.#show(change);
  }

  #show(change: Partial<TimelineView>): void {
    const messages = this.#ahead.length === 0 ? this.#stretch : [...this.#stretch, ...this.#ahead];
    this.update({ ...change, messages });
  }
}
