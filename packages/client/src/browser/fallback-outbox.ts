// Full, forbidden or stalled storage must not stop anyone from writing. Messages are then kept in
// memory and still sent. They are saved as soon as the storage accepts them.
import type { ParleyError } from "@parley/protocol";
import type { OutboxItem, OutboxStore } from "../ports.ts";
import { storageError } from "./storage-error.ts";

/** Called with the reason when messages stop being durable, and without one when they are again. */
export type DurabilityListener = (problem: ParleyError | undefined) => void;

/** A page that the browser has frozen can hold up all others' writes. */
const STALL_MS = 5_000;

/** Wraps another store, and never rejects. */
export class FallbackOutbox implements OutboxStore {
  readonly #durable: OutboxStore;
  readonly #onDurability: DurabilityListener;
  /** Not known to be durable, in the order of the first put. */
  readonly #unsaved = new Map<string, OutboxItem>();
  #saving: Promise<void> | undefined;
  #problem: ParleyError | undefined;
  /** The store's contents are unknown. To keep the order, use only memory until it opens. */
  #unopened = false;
  #isStalled = false;

  constructor(durable: OutboxStore, onDurability: DurabilityListener) {
    this.#durable = durable;
    this.#onDurability = onDurability;
  }

  /** Why messages would be lost with the page. Undefined if they are durable. */
  get problem(): ParleyError | undefined {
    return this.#problem;
  }

  async open(): Promise<readonly OutboxItem[]> {
    let items: readonly OutboxItem[] = [];
    try {
      items = await this.#durable.open();
      this.#unopened = false;
      this.#report(undefined);
    } catch (cause) {
      this.#unopened = true;
      this.#report(storageError(cause));
    }
    const merged = new Map(items.map((item) => [item.clientMessageId, item]));
    for (const item of this.#unsaved.values()) merged.set(item.clientMessageId, item);
    return [...merged.values()];
  }

  put(item: OutboxItem): Promise<void> | undefined {
    this.#unsaved.set(item.clientMessageId, item);
    if (this.#unopened) return undefined;
    const saved = this.#save();
    if (this.#isStalled) return undefined;
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#isStalled = true;
        this.#report(storageError("it doesn't answer"));
        resolve();
      }, STALL_MS);
      void saved.then(resolve).then(() => clearTimeout(timer));
    });
  }

  lasts(clientMessageId: string): boolean {
    return !this.#unsaved.has(clientMessageId);
  }

  remove(clientMessageId: string): void {
    this.#unsaved.delete(clientMessageId);
    if (this.#unopened) return;
    this.#durable.remove(clientMessageId);
    // There may be room again.
    if (this.#unsaved.size > 0) void this.#save();
  }

  async close(): Promise<void> {
    const closed = Promise.resolve(this.#saving).then(() => this.#durable.close());
    if (!this.#isStalled) await closed;
  }

  /** Resolves when an attempt that began after this call is over. */
  #save(): Promise<void> {
    const attempt = (this.#saving ?? Promise.resolve()).then(() => this.#attempt());
    this.#saving = attempt;
    return attempt;
  }

  /** Saves all at once and in order, so that no message is durable before an older one. */
  async #attempt(): Promise<void> {
    const batch = [...this.#unsaved.values()];
    if (batch.length === 0) return;
    try {
      await Promise.all(batch.map((item) => this.#durable.put(item)));
    } catch (cause) {
      this.#report(storageError(cause));
      return;
    } finally {
      this.#isStalled = false;
    }
    for (const item of batch) {
      // An item that was replaced meanwhile is left for the next attempt.
      if (this.#unsaved.get(item.clientMessageId) === item) {
        this.#unsaved.delete(item.clientMessageId);
      }
    }
    this.#report(undefined);
  }

  #report(problem: ParleyError | undefined): void {
    if (problem?.reason === this.#problem?.reason) return;
    this.#problem = problem;
    this.#onDurability(problem);
  }
}
