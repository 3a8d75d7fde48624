// A thread's root and its newest replies. Replies share the room's sequence numbers, so gaps are
// normal. Each message keeps its highest revision (P5).
import type { CallResult, Event, Message } from "@parley/client/browser";
import { sayProblem } from "../text/problem-text.ts";
import { Store } from "./store.ts";
import { EMPTY, PAGE, sameItems, type TimelineView } from "./timeline.ts";

/** The root, and the newest replies before `beforeSeq` (0 for the very newest). */
export type ThreadSource = (
  beforeSeq: number,
  limit: number,
) => Promise<Pick<CallResult<"thread">, "root" | "messages">>;

/** Bounds the search for one reply. */
const PAGES_TO_SHOW_MAX = 40;

export class Thread extends Store {
  readonly roomId: number;
  readonly rootSeq: number;
  readonly #source: ThreadSource;
  #messages = new Map<number, Message>();
  /** The first reply of the pages so far; 0 = none is loaded. */
  #oldestSeq = 0;
  #view = EMPTY;
  /** Counts full loads, to discard responses from before one. */
  #generation = 0;

  /** `known` comes from the room's timeline and is shown until the first page loads. */
  constructor(roomId: number, rootSeq: number, known: readonly Message[], source: ThreadSource) {
    super();
    this.roomId = roomId;
    this.rootSeq = rootSeq;
    this.#source = source;
    for (const message of known) this.#put(message);
    this.#show({});
  }

  readonly getSnapshot = (): TimelineView => this.#view;

  get root(): Message | undefined {
    return this.#messages.get(this.rootSeq);
  }

  /** Loads the newest replies, then older ones until `seq` is among them. */
  async show(seq: number): Promise<void> {
    if (!this.#view.loaded && !this.#view.loading) await this.#load();
    for (let page = 0; page < PAGES_TO_SHOW_MAX; page += 1) {
      const isNeeded = seq > this.rootSeq && seq < this.#oldestSeq && this.#view.hasOlder;
      if (!isNeeded || this.#view.problem !== "") return;
      await this.loadOlder();
    }
  }

  /** Call after a full resync. */
  reset(): void {
    if (this.#view.loaded || this.#view.loading) void this.#load();
  }

  retry(): void {
    if (this.#view.problem === "") return;
    if (this.#view.loaded) this.#show({ problem: "" });
    else void this.#load();
  }

  async loadOlder(): Promise<void> {
    if (!this.#view.loaded || !this.#view.hasOlder || this.#view.loading) return;
    await this.#page(this.#oldestSeq);
  }

  /** Newer replies arrive as events. */
  async loadNewer(): Promise<void> {}

  apply(event: Event): void {
    const change = event.event;
    if (change?.$case === "message") this.add(change.value);
    else if (change?.$case === "messageChanged" && this.#messages.has(change.value.seq)) {
      this.#put(change.value);
      this.#show({});
    } else if (change?.$case === "roomReset") this.#restart();
    // Earlier history may have become visible.
    else if (change?.$case === "roomChanged" && this.root === undefined && this.#view.loaded) {
      this.reset();
    }
  }

  /** Takes a message from an event or from the response to a send. */
  add(message: Message): void {
    if (message.threadRootSeq !== this.rootSeq) return;
    this.#put(message);
    this.#show({});
  }

  /** After rejoining the room, some loaded messages may be hidden. */
  #restart(): void {
    this.#messages.clear();
    this.#oldestSeq = 0;
    this.#show({});
    this.reset();
  }

  async #load(): Promise<void> {
    this.#generation += 1;
    await this.#page(0);
  }

  async #page(beforeSeq: number): Promise<void> {
    const generation = this.#generation;
    this.#show({ loading: true, problem: "" });
    try {
      const { root, messages } = await this.#source(beforeSeq, PAGE);
      if (generation !== this.#generation) return;
      const hasOlder = messages.length === PAGE;
      this.#oldestSeq = messages[0]?.seq ?? this.#oldestSeq;
      // There may be a gap between this page and older known replies.
      if (beforeSeq === 0 && hasOlder) this.#forgetOlder();
      if (root === undefined) this.#messages.delete(this.rootSeq);
      for (const message of root === undefined ? messages : [root, ...messages]) this.#put(message);
      this.#show({ loaded: true, loading: false, hasOlder });
    } catch (cause) {
      sayProblem(cause, (problem) => {
        if (generation === this.#generation) this.#show({ loading: false, problem });
      });
    }
  }

  #forgetOlder(): void {
    for (const seq of this.#messages.keys()) {
      if (seq > this.rootSeq && seq < this.#oldestSeq) this.#messages.delete(seq);
    }
  }

  #put(message: Message): void {
    const known = this.#messages.get(message.seq);
    if (known === undefined || known.revision < message.revision) {
      this.#messages.set(message.seq, message);
    }
  }

  #show(change: Partial<TimelineView>): void {
    const messages = [...this.#messages.values()].sort((one, other) => one.seq - other.seq);
    const before = this.#view.messages;
    const isSame = sameItems(messages, before);
    this.#view = { ...this.#view, ...change, messages: isSame ? before : messages };
    this.notify();
  }
}
