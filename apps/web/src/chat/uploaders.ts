// Which tabs still upload files for messages in the outbox. Each holds a Web Lock in its own name,
// which the browser frees when the tab ends. Without locks, all other tabs count as ended.
import { newSecret, type OutboxItem } from "@parley/client/browser";
import { Store } from "./store.ts";

export class Uploaders extends Store {
  readonly #locks: LockManager | undefined = globalThis.navigator?.locks;
  readonly #closing = new AbortController();
  readonly #isAlive = new Map<string, boolean>();
  /** A secret may begin with a hyphen, and a lock's name may not. */
  readonly ownId = `parley:tab:${newSecret()}`;

  constructor() {
    super();
    const { signal } = this.#closing;
    const closed = new Promise((resolve) => signal.addEventListener("abort", resolve));
    this.#isAlive.set(this.ownId, true);
    this.#locks?.request(this.ownId, { signal }, () => closed).catch(() => {});
    this.onClose.push(() => this.#closing.abort());
  }

  /** The outbox stores a message that waits for files as failed. It isn't while its tab lives. */
  asShown(item: OutboxItem): OutboxItem {
    return item.upload && this.#lives(item.upload.uploader)
      ? { ...item, failure: undefined }
      : item;
  }

  #lives(id: string): boolean {
    if (!this.#isAlive.has(id) && this.#locks) {
      this.#isAlive.set(id, true);
      const end = () => {
        this.#isAlive.set(id, false);
        this.notify();
      };
      this.#locks.request(id, { signal: this.#closing.signal }, () => {}).then(end, end);
    }
    return this.#isAlive.get(id) === true;
  }
}
