// Reminders and scheduled messages.
import { type Event, type LaterItem, ParleyError, SINCE_0_3_0 } from "@parley/protocol";
import type { ParleyClient } from "../../client.ts";
import { supportFor } from "../../state-version.ts";
import type { EventFeed } from "../../views/event-feed.ts";
import { type Observable, View } from "../../views/observable.ts";
import { Listeners } from "../../waiting.ts";

/** The account's items, the earliest first. The snapshot is undefined until they are known. */
export class LaterList extends View implements Observable<readonly LaterItem[] | undefined> {
  readonly #client: ParleyClient;
  readonly #feed: EventFeed;
  readonly #dueListeners = new Listeners<LaterItem>();
  #items: readonly LaterItem[] | undefined;
  #problem: ParleyError | undefined;
  #revision = 0;
  #isOutdated = true;
  #isLoading = false;

  constructor(client: ParleyClient, feed: EventFeed) {
    super();
    this.#client = client;
    this.#feed = feed;
    this.onClose.push(
      feed.onEvents((events) => events.some((one) => this.#isAbout(one)) && this.#reload()),
      feed.onReset(() => this.#reload()),
      // Tries again after a failure, a stale answer or an upgrade.
      client.onState(() => this.retry()),
      () => this.#dueListeners.clear(),
    );
    void this.#load();
  }

  readonly getSnapshot = (): readonly LaterItem[] | undefined => this.#items;

  /** Why the last read failed. Subscribers are told when it changes. */
  get problem(): ParleyError | undefined {
    return this.#problem;
  }

  /** Reads again, unless the items are current. */
  retry(): void {
    void this.#load();
  }

  /**
   * Tells once of each reminder that comes due, and of each message that could not be sent. What
   * was due at the first load is only in the list. Returns how to stop.
   */
  onDue(listener: (item: LaterItem) => void): () => void {
    return this.#dueListeners.listen(listener);
  }

  /** A reminder shows its message only as it is now, and while the account may read it. */
  #isAbout({ event }: Event): boolean {
    const isListed = (is: (item: LaterItem) => boolean) => this.#items?.some(is) ?? this.#isLoading;
    switch (event?.$case) {
      case "messageChanged":
        return isListed(({ about }) => about?.id === event.value.id);
      case "roomRemoved":
        return isListed(({ roomId }) => roomId === event.value.roomId);
      default:
        return event?.$case === "later";
    }
  }

  #reload(): void {
    this.#isOutdated = true;
    void this.#load();
  }

  /** One read at a time, however many events there are. */
  async #load(): Promise<void> {
    if (this.#isLoading || !this.#isOutdated || this.#feed.isReloading) return;
    if (supportFor(this.#client, SINCE_0_3_0) !== "supported") return;
    this.#isLoading = true;
    this.#isOutdated = false;
    const answer = await this.#client
      .call("listLater", {})
      .catch((cause: unknown) => ParleyError.from(cause));
    const hasFailed = answer instanceof ParleyError;
    this.#isLoading = false;
    this.#problem = hasFailed ? answer : undefined;
    if (!hasFailed && answer.revision >= this.#revision) this.#take(answer);
    else this.changed();
    if (hasFailed || answer.stale) this.#isOutdated = true;
    else await this.#load();
  }

  #take({ items, revision }: { items: readonly LaterItem[]; revision: number }): void {
    const since = this.#items === undefined ? revision : this.#revision;
    this.#items = items;
    this.#revision = revision;
    this.changed();
    for (const item of items) if (item.dueRevision > since) this.#dueListeners.emit(item);
  }
}
