// The accounts that this user has blocked, kept current by events.
import type { ChatSync, ParleyClient } from "@parley/client/browser";
import { Store } from "./store.ts";

export class Blocked extends Store {
  #ids: ReadonlySet<number> = new Set();
  #revision = 0;

  /** Follows `client` and `sync` until they close. */
  constructor(client: ParleyClient, sync: Pick<ChatSync, "onEvents" | "onReset">) {
    super();
    let hasFailed = false;
    const load = async () => {
      hasFailed = false;
      const list = await client.call("listBlocked").catch(() => undefined);
      const ids = list?.accounts.map(({ id }) => id) ?? [];
      if (list) this.#set(ids, list.revision);
      else hasFailed = true;
    };
    sync.onEvents((events) => {
      for (const { event, revision } of events) {
        if (event?.$case === "blocked") this.#set(event.value.accountIds, revision);
      }
    });
    sync.onReset(() => void load());
    client.onState(({ hasQuorum }) => hasFailed && hasQuorum && void load());
    void load();
  }

  readonly getSnapshot = (): ReadonlySet<number> => this.#ids;

  #set(ids: readonly number[], revision: number): void {
    if (revision < this.#revision) return;
    this.#revision = revision;
    // Every visible message subscribes, so skip updates that change nothing.
    if (ids.length === this.#ids.size && ids.every((id) => this.#ids.has(id))) return;
    this.#ids = new Set(ids);
    this.notify();
  }
}
