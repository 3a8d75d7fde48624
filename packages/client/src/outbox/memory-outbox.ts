import { renewed } from "@parley/protocol";
import type { OutboxItem, OutboxStore } from "../ports.ts";

/** Keeps items for the life of the process, even across `close` and `open`. */
export class MemoryOutbox implements OutboxStore {
  #items = new Map<string, OutboxItem>();
  #puts = 0;

  async open(): Promise<readonly OutboxItem[]> {
    return [...this.#items.values()];
  }

  put(item: OutboxItem): undefined {
    this.#items = renewed(this.#items, ++this.#puts).set(item.clientMessageId, item);
  }

  remove(clientMessageId: string): void {
    this.#items.delete(clientMessageId);
  }

  async close(): Promise<void> {}
}
