// Lists that an account keeps for all its devices. Each costs one small read, then follows events.
import { type Event, PEOPLE_SINCE } from "@parley/protocol";
import type { ParleyClient } from "../client.ts";
import type { ChatSync } from "./chat-sync.ts";
import { type Observable, View } from "./observable.ts";

type Listed = { ids: readonly number[]; revision: number; stale: boolean };

abstract class IdSet extends View implements Observable<ReadonlySet<number>> {
  #ids: ReadonlySet<number> = new Set();
  #revision = 0;
  #hasAsked = false;

  constructor(client: ParleyClient, sync: Pick<ChatSync, "onEvents" | "onReset">) {
    super();
    this.onClose.push(
      sync.onEvents((events) => {
        for (const event of events) this.#set(this.idsIn(event), event.revision);
      }),
      sync.onReset(() => void this.#load(client)),
      // Tries again after a failure or a stale answer.
      client.onState(() => this.#hasAsked || void this.#load(client)),
    );
    void this.#load(client);
  }

  readonly getSnapshot = (): ReadonlySet<number> => this.#ids;

  /** Undefined while the cluster has no such list. */
  protected abstract list(client: ParleyClient): Promise<Listed> | undefined;
  protected abstract idsIn(event: Event): readonly number[] | undefined;

  async #load(client: ParleyClient): Promise<void> {
    const listing = this.list(client);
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

/** A set of `Message.id`. */
export class SavedMessages extends IdSet {
  protected list(client: ParleyClient): Promise<Listed> | undefined {
    if (client.stateVersion < PEOPLE_SINCE) return undefined;
    return client
      .call("listSaved", { idsOnly: true })
      .then((it) => ({ ...it, ids: it.messageIds }));
  }

  protected idsIn({ event }: Event): readonly number[] | undefined {
    return event?.$case === "saved" ? event.value.messageIds : undefined;
  }
}

/** A set of `Account.id`. */
export class BlockedAccounts extends IdSet {
  protected async list(client: ParleyClient): Promise<Listed> {
    const listed = await client.call("listBlocked");
    return { ...listed, ids: listed.accounts.map(({ id }) => id) };
  }

  protected idsIn({ event }: Event): readonly number[] | undefined {
    return event?.$case === "blocked" ? event.value.accountIds : undefined;
  }
}
