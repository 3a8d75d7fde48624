import type { Event } from "@parley/protocol";
import type { ParleyClient } from "../client.ts";
import type { EventFeed } from "./event-feed.ts";
import { type Observable, View } from "./observable.ts";

export type Listed = { ids: readonly number[]; revision: number; stale: boolean };

/** A list that an account keeps for all its devices. It costs one read, then follows events. */
export abstract class IdSet extends View implements Observable<ReadonlySet<number>> {
  #ids: ReadonlySet<number> = new Set();
  #revision = 0;
  #hasAsked = false;

  constructor(client: ParleyClient, sync: EventFeed) {
    super();
    this.onClose.push(
      sync.onEvents((events) => {
        for (const event of events) this.#set(this.idsIn(event), event.revision);
      }),
      sync.onReset(() => void this.#load(client, sync)),
      // Tries again after a failure or a stale answer.
      client.onState(() => this.#hasAsked || void this.#load(client, sync)),
    );
    void this.#load(client, sync);
  }

  readonly getSnapshot = (): ReadonlySet<number> => this.#ids;

  /** Undefined while the cluster has no such list. */
  protected abstract list(client: ParleyClient): Promise<Listed> | undefined;
  /** The whole list, if the event is one that carries it. */
  protected abstract idsIn(event: Event): readonly number[] | undefined;

  async #load(client: ParleyClient, sync: EventFeed): Promise<void> {
    const listing = sync.isReloading ? undefined : this.list(client);
    if (listing === undefined) return;
    this.#hasAsked = true;
    const listed = await listing.catch(() => undefined);
    if (listed === undefined || listed.stale) this.#hasAsked = false;
    if (listed !== undefined) this.#set(listed.ids, listed.revision);
  }

  #set(ids: readonly number[] | undefined, revision: number): void {
    if (ids === undefined || revision < this.#revision) return;
    this.#revision = revision;
    // Every visible message subscribes, so skip updates that change nothing.
    if (ids.join() === [...this.#ids].join()) return;
    this.#ids = new Set(ids);
    this.changed();
  }
}
