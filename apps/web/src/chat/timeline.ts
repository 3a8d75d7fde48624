// A contiguous range of a room's messages that grows at both ends. Events, history and send
// responses arrive in any order. Each message keeps its highest revision (P5).
import type { Event, HistoryResult, Message } from "@parley/client/browser";
import { sayProblem } from "../text/problem-text.ts";
import { Quotes } from "./quotes.ts";
import { Store } from "./store.ts";

export interface TimelineView {
  /** Ascending and contiguous, except that own messages may be ahead of the events. */
  readonly messages: readonly Message[];
  readonly loaded: boolean;
  readonly hasOlder: boolean;
  /** Whether the newest message is loaded. */
  readonly atEnd: boolean;
  readonly loading: boolean;
  readonly problem: string;
}

export interface TimelineSource {
  /** Up to `limit` messages below `beforeSeq` (0 = the newest). */
  older(roomId: number, beforeSeq: number, limit: number): Promise<HistoryResult>;
  /** The first messages above `afterSeq`. */
  newer(roomId: number, afterSeq: number, limit: number): Promise<readonly Message[]>;
}

export const PAGE = 50;
/** People skim old history. Even a hundred of the longest messages fit in one frame. */
const OLDER_PAGE = 100;
/** Paging drops the far end beyond this, so a page costs the same however far back it is. */
export const KEPT_MAX = 3_000;
export const EMPTY: TimelineView = {
  messages: [],
  loaded: false,
  hasOlder: true,
  atEnd: true,
  loading: false,
  problem: "",
};

export class Timeline extends Store {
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
  #view: TimelineView = EMPTY;
  /** Counts full loads, to discard responses from before one. */
  #generation = 0;
  /** Counts room changes, which can reveal history while a request is in flight. */
  #changes = 0;

  constructor(roomId: number, source: TimelineSource) {
    super();
    this.roomId = roomId;
    this.#source = source;
    this.quotes = new Quotes(async (beforeSeq, limit) => {
      const { messages } = await source.older(roomId, beforeSeq, limit);
      return messages;
    });
  }

  readonly getSnapshot = (): TimelineView => this.#view;

  /** Loads the newest messages unless there are some. */
  open(): void {
    if (!this.#view.loaded && !this.#view.loading) void this.#load(0);
  }

  /** Loads the messages around `seq`, or the newest for 0, unless they are loaded. */
  async show(seq: number): Promise<void> {
    const isShown =
      seq === 0
        ? this.#view.loaded && this.#view.atEnd
        : this.#stretch.some((message) => message.seq === seq);
    if (!isShown) await this.#load(seq);
  }

  /** Call after a full resync. */
  reset(): void {
    this.quotes.reset();
    if (this.#view.loaded || this.#view.loading) void this.#load(0);
  }

  retry(): void {
    this.quotes.retry();
    if (this.#view.problem === "") return;
    if (this.#view.loaded) this.#show({ problem: "" });
    else void this.#load(0);
  }

  async loadOlder(): Promise<void> {
    const [first] = this.#stretch;
    if (first === undefined || !this.#view.hasOlder || this.#view.loading) return;
    await this.#page(async () => {
      const changes = this.#changes;
      const { messages } = await this.#source.older(this.roomId, first.seq, OLDER_PAGE);
      const isMore = messages.length > 0 || changes !== this.#changes;
      const hasOlder = isMore && messages[0]?.seq !== 1;
      return () => this.#join(messages, { ...this.#dropNewest(), hasOlder });
    });
  }

  async loadNewer(): Promise<void> {
    const last = this.#stretch.at(-1);
    if (last === undefined || this.#view.atEnd || this.#view.loading) return;
    await this.#page(async () => {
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
      else if (this.#view.loaded) this.reset();
    }
  }

  /** Takes a message from an event or from the response to a send. */
  add(message: Message): void {
    this.#meanwhile?.push(message);
    if (!this.#view.loaded || !this.#view.atEnd) return;
    if (message.seq > (this.#stretch.at(-1)?.seq ?? 0) + 1) {
      this.#ahead = merged(this.#ahead, [message]);
      this.#show({});
    } else this.#join([message], {});
  }

  async #load(seq: number): Promise<void> {
    this.#generation += 1;
    const meanwhile: Message[] = [];
    this.#meanwhile = meanwhile;
    await this.#page(async () => {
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

  async #page(load: () => Promise<() => void>): Promise<void> {
    const generation = this.#generation;
    this.#show({ loading: true, problem: "" });
    try {
      const use = await load();
      if (generation !== this.#generation) return;
      use();
      this.#show({ loading: false });
    } catch (cause) {
      sayProblem(cause, (problem) => {
        if (generation === this.#generation) this.#show({ loading: false, problem });
      });
    }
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
    while (
      this.#ahead[0] !== undefined &&
      this.#ahead[0].seq <= (this.#stretch.at(-1)?.seq ?? 0) + 1
    ) {
      this.#stretch = merged(this.#stretch, [this.#ahead[0]]);
      this.#ahead = this.#ahead.slice(1);
    }
    this.#show(change);
  }

  #show(change: Partial<TimelineView>): void {
    const messages = this.#ahead.length === 0 ? this.#stretch : [...this.#stretch, ...this.#ahead];
    const kept = sameItems(messages, this.#view.messages) ? this.#view.messages : messages;
    this.#view = { ...this.#view, ...change, messages: kept };
    this.notify();
  }
}

export function sameItems<T>(left: readonly T[], right: readonly T[]): boolean {
  return left.length === right.length && left.every((one, at) => one === right[at]);
}

/** Merges by sequence number. The higher revision wins. */
function merged(left: readonly Message[], right: readonly Message[]): readonly Message[] {
  // The common case: new messages at the end.
  if ((right[0]?.seq ?? 0) > (left.at(-1)?.seq ?? 0)) return [...left, ...right];
  const bySeq = new Map(left.map((message) => [message.seq, message]));
  for (const message of right) {
    const known = bySeq.get(message.seq);
    if (known === undefined || known.revision < message.revision) bySeq.set(message.seq, message);
  }
  return [...bySeq.values()].sort((one, other) => one.seq - other.seq);
}
