// Everyone's display names, kept current by events. Messages carry only a username.
import { othersIn, type ParleyClient } from "@parley/client";
import type { Account, Event, Message } from "@parley/protocol";
import { listAccounts } from "../connect/lookups.ts";
import { truncate } from "../text/width.ts";

/** On larger instances, the rest are learned from the rooms that the user opens. */
const LOADED_MAX = 1_000;
const KEPT_MAX = 10_000;
const NAME_COLUMNS_MAX = 24;

export class People {
  readonly #accounts = new Map<number, Account>();

  get active(): readonly Account[] {
    return [...this.#accounts.values()].filter((one) => !one.deleted && !one.deactivated);
  }

  /** Never rejects: without display names, usernames are shown. */
  async load(client: ParleyClient): Promise<void> {
    this.#accounts.clear();
    const listed = await listAccounts(client, "", LOADED_MAX).catch(() => undefined);
    for (const account of listed?.accounts ?? []) this.add(account);
  }

  /** Keeps a known account, since an event may be newer than a list. */
  add(account: Account | undefined): void {
    if (account === undefined || this.#accounts.size >= KEPT_MAX) return;
    if (!this.#accounts.has(account.id)) this.#accounts.set(account.id, account);
  }

  apply({ event }: Event): void {
    if (event?.$case === "accountChanged") {
      this.#accounts.delete(event.value.id);
      this.add(event.value);
    } else if (event?.$case === "membershipChanged") this.add(event.value.account);
    else if (event?.$case === "roomReset" && event.value.room !== undefined) {
      for (const account of othersIn(event.value.room)) this.add(account);
    }
  }

  /** "Ann Lee @ann". The username stays, because display names are not unique. */
  authorOf({ authorId, author }: Message): string {
    const { displayName = author, deactivated } = this.#accounts.get(authorId) ?? {};
    const isSame = displayName.toLowerCase() === author.toLowerCase();
    const name = isSame ? displayName : `${truncate(displayName, NAME_COLUMNS_MAX)} @${author}`;
    return deactivated ? `${name} (deactivated)` : name;
  }
}
