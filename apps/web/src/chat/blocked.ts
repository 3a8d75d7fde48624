// The accounts that this user has blocked, kept current by events.
import type { ChatSync, ParleyClient } from "@parley/client/browser";
import { Store } from "./store.ts";

const NOBODY: ReadonlySet<number> = new Set();

export class Blocked extends Store {
  readonly #client: ParleyClient;
  readonly #stops: (() => void)[];
  #ids = NOBODY;
  #revision = 0;

  constructor(client: ParleyClient, sync: Pick<ChatSync, "onEvents" | "onReset">) {
    super();
    this.#client = client;
    this.#stops = [
      sync.onEvents((events) => {
        for (const { event, revision } of events) {
          if (event?.$case === "blocked") this.#set(event.value.accountIds, revision);
        }
      }),
      sync.onReset(() => this.#load()),
    ];
    this.#load();
  }

  readonly getSnapshot = (): ReadonlySet<number> => this.#ids;

  close(): void {
    for (const stop of this.#stops) stop();
  }

  #load(): void {
    this.#client.call("listBlocked").then(
      ({ accounts, revision }) =>
        this.#set(
          accounts.map(({ id }) => id),
          revision,
        ),
      () => {},
    );
  }

  #set(ids: readonly number[], revision: number): void {
    if (revision < this.#revision) return;
    this.#revision = revision;
    // Every visible message subscribes, so skip updates that change nothing.
    if (ids.length === this.#ids.size && ids.every((id) => this.#ids.has(id))) return;
    this.#ids = new Set(ids);
    this.notify();
  }
}
