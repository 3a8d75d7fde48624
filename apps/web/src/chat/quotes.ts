// What messages of a room answer, where that is not among those that are loaded: it may have been said long before.
import type { Event, Message } from "@parley/client/browser";
import { Store } from "./store.ts";

/** The last messages before `beforeSeq` that the person sees, up to `limit`, without a gap. */
export type QuoteSource = (beforeSeq: number, limit: number) => Promise<readonly Message[]>;

/** How far apart those may be that are asked for together: what is between them comes as well. */
const SPAN_MAX = 50;
/** With more, all are forgotten, and what is shown is asked for again. */
const KEPT_MAX = 500;

export class Quotes extends Store {
  readonly #source: QuoteSource;
  readonly #known = new Map<number, Message | null>();
  /** Another set after `reset`: what was asked before is not used after it. */
  #missing = new Set<number>();
  #isLoading = false;

  constructor(source: QuoteSource) {
    super();
    this.#source = source;
  }

  /** Null = the person does not see it; undefined = not known (any more): `want` it. */
  of(seq: number): Message | null | undefined {
    return this.#known.get(seq);
  }

  want(seq: number): void {
    this.#missing.add(seq);
    void this.#load();
  }

  /** There may be a server again. */
  retry(): void {
    void this.#load();
  }

  /** Everything was loaded anew elsewhere, or the person sees more or less than before. */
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

  /** One page after the other, the newest first. What fails waits for `retry`. */
  async #load(): Promise<void> {
    if (this.#isLoading) return;
    this.#isLoading = true;
    try {
      // Those that are shown together are asked for together.
      await Promise.resolve();
      while (this.#missing.size > 0) {
        const missing = this.#missing;
        const last = Math.max(...missing);
        const first = Math.min(...[...missing].filter((seq) => seq > last - SPAN_MAX));
        const page = await this.#source(last + 1, last - first + 1);
        if (missing !== this.#missing) continue;
        if (this.#known.size > KEPT_MAX) this.#known.clear();
        // The page may be shorter, and the rest of it another one.
        const from = Math.min(page[0]?.seq ?? first, last);
        for (const seq of missing) {
          if (seq < from || seq > last) continue;
          missing.delete(seq);
          this.#keep(seq, page.find((message) => message.seq === seq) ?? null);
        }
        this.notify();
      }
    } catch {
      // The answers say which message they answer.
    } finally {
      this.#isLoading = false;
    }
  }

  /** Of two states the newer. */
  #keep(seq: number, message: Message | null): void {
    const known = this.#known.get(seq)?.revision ?? -1;
    if (known < (message?.revision ?? 0)) this.#known.set(seq, message);
  }
}
