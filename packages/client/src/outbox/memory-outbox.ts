import type { OutboxItem, OutboxStore } from "../ports.ts";

/** Keeps items for the life of the process, even across `close` and `open`. */
export class MemoryOutbox implements OutboxStore {
  readonly #items = new Map<string, OutboxItem>();

  async open(): Promise<readonly OutboxItem[]> {
    return [...this.#items.values()];
  }

  put(item: OutboxItem): undefined {
    this.#items.set(item.clientMessageId, item);
  }

  remove(clientMessageId: string): void {
    this.#items.delete(clientMessageId);
  }

  async close(): Promise<void> {}
}
