// The messages that were written here and are not committed, in their order.
import type { OutboxItem, ParleyClient } from "@parley/client/browser";
import { Store } from "./store.ts";

export class OutboxView extends Store {
  readonly close: () => void;
  #items: readonly OutboxItem[];
  #withdrawn: ReadonlyMap<string, OutboxItem>;

  constructor(client: ParleyClient) {
    super();
    this.#items = client.outbox();
    this.#withdrawn = withdrawn(this.#items);
    this.close = client.onOutbox(() => {
      this.#items = client.outbox();
      this.#withdrawn = withdrawn(this.#items);
      this.notify();
    });
  }

  readonly getSnapshot = (): readonly OutboxItem[] => this.#items;

  /** The outbox item of a cancelled message that is not deleted yet. */
  withdrawnAs(clientMessageId: string): OutboxItem | undefined {
    return this.#withdrawn.get(clientMessageId);
  }
}

function withdrawn(items: readonly OutboxItem[]): ReadonlyMap<string, OutboxItem> {
  return new Map(
    items
      .filter(({ withdrawal }) => withdrawal !== undefined)
      .map((item) => [item.clientMessageId, item]),
  );
}
