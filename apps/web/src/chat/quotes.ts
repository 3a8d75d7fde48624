// Fetches quoted messages that are outside the loaded timeline.
import type { Event, Message } from "@parley/client/browser";
import { Store } from "./store.ts";

/** Up to `limit` consecutive visible messages before `beforeSeq`. */
export type QuoteSource = (beforeSeq: number, limit: number) => Promise<readonly Message[]>;

/** Quotes this close together share one request. */
const SPAN_MAX = 50;
/** Beyond this the cache is cleared, and visible quotes are fetched again. */
const KEPT_MAX = 500;

export class Quotes extends Store {
  readonly #source: QuoteSource;
  readonly #known = new Map<number, Message | null>();
  /** `reset` replaces the set, which invalidates requests in flight. */
  #missing = new Set<number>();
  #isLoading = false;

  constructor(source: QuoteSource) {
    super();
    this.#source = source;
  }

  /** Null if it is hidden from the user. If undefined, call `want`. */
  of(seq: number): Message | null | undefined {
    return this.#known.get(seq);
  }

  want(seq: number): void {
    this.#missing.add(seq);
    void this.#load();
  }

  /** Call after reconnecting. */
  retry(): void {
    void this.#load();
  }

  /** Call after a full resync, or when the visible history may have changed. */
  reset(): void {
    this.#missing = new Set(this.#missing);
    this.#known.clear();
    this.notify();
  }

  apply({ event }: Event): void {
    if (event?.$case === "roomChanged") this.reset();
    if (event?.$case !== "messageChanged") return;
    const { seq } = event.value;
    if (!this.#known.has(seq) && !this.#missing.has(seq)) return;
    this.#keep(seq, event.value);
    this.notify();
  }

  /** Loads page by page, newest first. A failure waits for `retry`. */
  async #load(): Promise<void> {
    if (this.#isLoading) return;
    this.#isLoading = true;
    try {
      // Batch the quotes of one render.
      await Promise.resolve();
      while (this.#missing.size > 0) {
        const missing = this.#missing;
        const last = Math.max(...missing);
        const first = Math.min(...[...missing].filter((seq) => seq > last - SPAN_MAX));
        const page = await this.#source(last + 1, last - first + 1);
        if (missing !== this.#missing) continue;
        if (this.#known.size > KEPT_MAX) this.#known.clear();
        // A short page leaves the rest for the next request.
        const from = Math.min(page[0]?.seq ?? first, last);
        for (const seq of missing) {
          if (seq < from || seq > last) continue;
          missing.delete(seq);
          this.#keep(seq, page.find((message) => message.seq === seq) ?? null);
        }
        this.notify();
      }
    } catch {
      // Replies fall back to showing the message's number.
    } finally {
      this.#isLoading = false;
    }
  }

  /** The higher revision wins. */
  #keep(seq: number, message: Message | null): void {
    const known = this.#known.get(seq)?.revision ?? -1;
    if (known < (message?.revision ?? 0)) this.#known.set(seq, message);
  }
}
