// What a room's timeline and a thread share. Events, history and send responses arrive in any
// order. Each message keeps its highest revision (P5).
import type { Event, Message } from "@parley/client/browser";
import { sayProblem } from "../text/problem-text.ts";
import { Store } from "./store.ts";

export interface TimelineView {
  /** Ascending. Own messages may be ahead of the events. */
  readonly messages: readonly Message[];
  readonly loaded: boolean;
  readonly hasOlder: boolean;
  /** Whether the newest message is loaded. */
  readonly atEnd: boolean;
  readonly loading: boolean;
  readonly problem: string;
}

export const PAGE = 50;
const EMPTY: TimelineView = {
  messages: [],
  loaded: false,
  hasOlder: true,
  atEnd: true,
  loading: false,
  problem: "",
};

export abstract class PagedMessages extends Store {
  protected view = EMPTY;
  /** Counts full loads, to discard responses from before one. */
  protected generation = 0;
  /** Repeats the last request, which may have been for a particular message. */
  #again = () => {};

  readonly getSnapshot = (): TimelineView => this.view;

  /** Loads until `seq` is among the messages. 0 stands for the newest. */
  abstract show(seq: number): Promise<void>;
  abstract loadOlder(): Promise<void>;
  abstract loadNewer(): Promise<void>;
  abstract apply(event: Event): void;

  /** Starts over with the newest messages. */
  protected abstract load(): Promise<void>;

  /** Loads the newest messages unless there are some. */
  async open(): Promise<void> {
    if (!this.view.loaded && !this.view.loading) await this.load();
  }

  /** Call after a full resync. */
  reset(): void {
    if (this.view.loaded || this.view.loading) void this.load();
  }

  retry(): void {
    if (this.view.problem !== "") this.#again();
  }

  /** `fetch` resolves with how to take in its page. */
  protected async page(fetch: () => Promise<() => void>): Promise<void> {
    const { generation } = this;
    const finish = (problem: string) =>
      generation === this.generation && this.update({ loading: false, problem });
    this.#again = () => void this.page(fetch);
    this.update({ loading: true, problem: "" });
    try {
      const use = await fetch();
      if (generation === this.generation) use();
      finish("");
    } catch (cause) {
      sayProblem(cause, finish);
    }
  }

  /** `messages` keeps its identity while its items do. */
  protected update({ messages = this.view.messages, ...change }: Partial<TimelineView>): void {
    const old = this.view.messages;
    const isSame = messages.length === old.length && messages.every((one, at) => one === old[at]);
    this.view = { ...this.view, ...change, messages: isSame ? old : messages };
    this.notify();
  }
}

/** Merges by sequence number. The higher revision wins. */
export function merged(left: readonly Message[], right: readonly Message[]): readonly Message[] {
  // The common case: new messages at the end.
  if ((right[0]?.seq ?? 0) > (left.at(-1)?.seq ?? 0)) return [...left, ...right];
  const bySeq = new Map(left.map((message) => [message.seq, message]));
  for (const message of right) {
    const known = bySeq.get(message.seq);
    if (known === undefined || known.revision < message.revision) bySeq.set(message.seq, message);
  }
  return [...bySeq.values()].sort((one, other) => one.seq - other.seq);
}
