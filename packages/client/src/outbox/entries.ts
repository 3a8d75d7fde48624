import { renewed } from "@parley/protocol";
import type { Entry } from "./entry.ts";

/**
 * The outbox's entries in the order of writing. A new string as a key makes a send a third dearer,
 * so they are indexed by id only once somebody asks for one.
 */
export class Entries {
  #all = new Set<Entry>();
  #byId: Map<string, Entry> | undefined;
  #additions = 0;

  get size(): number {
    return this.#all.size;
  }

  values(): Iterable<Entry> {
    return this.#all;
  }

  has(entry: Entry): boolean {
    return this.#all.has(entry);
  }

  get(clientMessageId: string): Entry | undefined {
    this.#byId ??= this.toMap();
    return this.#byId.get(clientMessageId);
  }

  toMap(): Map<string, Entry> {
    return new Map([...this.#all].map((entry) => [entry.item.clientMessageId, entry]));
  }

  add(entry: Entry): void {
    this.#all = renewed(this.#all, ++this.#additions).add(entry);
    this.#byId &&= renewed(this.#byId, this.#additions).set(entry.item.clientMessageId, entry);
  }

  delete(entry: Entry): void {
    if (this.#all.delete(entry)) this.#byId?.delete(entry.item.clientMessageId);
  }

  clear(): void {
    this.#all.clear();
    this.#byId?.clear();
  }
}
