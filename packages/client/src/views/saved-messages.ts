// Which messages the account has saved, on any of its devices.
import { PEOPLE_SINCE } from "@parley/protocol";
import type { ParleyClient } from "../client.ts";
import type { ChatSync } from "./chat-sync.ts";
import { type Observable, View } from "./observable.ts";

/** A set of `Message.id`. It costs one small read, and then follows the events. */
export class SavedMessages extends View implements Observable<ReadonlySet<number>> {
  readonly #client: ParleyClient;
  #ids: ReadonlySet<number> = new Set();
  #revision = 0;
  #hasAsked = false;

  constructor(client: ParleyClient, sync: Pick<ChatSync, "onEvents" | "onReset">) {
    super();
    this.#client = client;
    this.onClose.push(
      sync.onEvents((events) => {
        for (const { event, revision } of events)
          if (event?.$case === "saved") this.#set(event.value.messageIds, revision);
      }),
      sync.onReset(() => {
        this.#hasAsked = false;
        void this.#load();
      }),
      client.onState(() => void this.#load()),
    );
    void this.#load();
  }

  readonly getSnapshot = (): ReadonlySet<number> => this.#ids;

  /** After a failure or a stale answer, the client's next change of state tries again. */
  async #load(): Promise<void> {
    if (this.#hasAsked || this.#client.stateVersion < PEOPLE_SINCE) return;
    this.#hasAsked = true;
    const list = await this.#client.call("listSaved", { idsOnly: true }).catch(() => undefined);
    if (list === undefined || list.stale) this.#hasAsked = false;
    if (list !== undefined) this.#set(list.messageIds, list.revision);
  }

  #set(ids: readonly number[], revision: number): void {
    if (revision < this.#revision) return;
    this.#revision = revision;
    if (ids.join() === [...this.#ids].join()) return;
    this.#ids = new Set(ids);
    this.changed();
  }
}
