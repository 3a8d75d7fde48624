// Current names of the open room's members. Messages carry only the username at the time.
import type { Account, Message, ParleyClient } from "@parley/client/browser";
import { Store } from "./store.ts";

/** Further members are shown by username and are not suggested. */
const MEMBERS_MAX = 200;
/** Beyond this, the oldest changes are forgotten. */
const TOLD_MAX = 1_000;
const LOOKUP = { deadlineMs: 3_000 };
const NOBODY: readonly Account[] = [];

export class People extends Store {
  readonly #client: Pick<ParleyClient, "call">;
  #roomId = 0;
  #members = NOBODY;
  #byId: ReadonlyMap<number, Account> = new Map();
  /** From events, so at least as new as anything loaded. */
  readonly #told = new Map<number, Account>();
  /** People outside the open room. */
  readonly #others = new Map<number, Account>();
  readonly #lookups = new Map<number, Promise<void>>();

  constructor(client: Pick<ParleyClient, "call">) {
    super();
    this.#client = client;
  }

  /** Keeps the old list if the request fails. */
  load(roomId = this.#roomId): void {
    if (roomId !== this.#roomId) this.#members = NOBODY;
    this.#roomId = roomId;
    if (roomId === 0) return;
    this.#client.call("listMembers", { roomId, pageSize: MEMBERS_MAX }).then(
      ({ members }) => {
        if (roomId !== this.#roomId) return;
        this.#show(members.flatMap(({ account }) => account ?? []));
      },
      () => {},
    );
  }

  update(account: Account): void {
    const [oldest = 0] = this.#told.set(account.id, account).keys();
    if (this.#told.size > TOLD_MAX) this.#told.delete(oldest);
    this.#show(this.#members);
  }

  /** A full resync does not report which accounts changed. */
  reset(): void {
    this.#told.clear();
    this.#others.clear();
    this.notify();
    this.load();
  }

  #show(members: readonly Account[]): void {
    this.#members = members.map((account) => this.#told.get(account.id) ?? account);
    this.#byId = new Map(this.#members.map((account) => [account.id, account]));
    this.notify();
  }

  /** Empty until it is known. */
  of(roomId: number): readonly Account[] {
    return roomId === this.#roomId ? this.#members : NOBODY;
  }

  authorOf(message: Message | undefined): string {
    return this.#told.get(message?.authorId ?? 0)?.username ?? message?.author ?? "";
  }

  /** The newest that is known. `loaded` is the caller's own copy. */
  accountOf(id: number, loaded?: Account): Account | undefined {
    return this.#told.get(id) ?? loaded ?? this.#byId.get(id) ?? this.#others.get(id);
  }

  /** The display name, or empty if unset or unknown. */
  nameOf(accountId: number): string {
    return this.accountOf(accountId)?.displayName ?? "";
  }

  /** Like `nameOf`, but asks a server if needed. Never rejects. */
  async lookUp(accountId: number): Promise<string> {
    if (!this.#lookups.has(accountId) && this.accountOf(accountId) === undefined) {
      this.#lookups.set(accountId, this.#fetch(accountId));
    }
    await this.#lookups.get(accountId);
    return this.nameOf(accountId);
  }

  async #fetch(accountId: number): Promise<void> {
    const found = await this.#client.call("getAccount", { accountId }, LOOKUP).catch(() => {});
    this.#lookups.delete(accountId);
    if (found?.account === undefined) return;
    const [oldest = 0] = this.#others.set(accountId, found.account).keys();
    if (this.#others.size > TOLD_MAX) this.#others.delete(oldest);
    this.notify();
  }

  /** Empty if unknown. */
  usernameOf(accountId: number): string {
    return this.accountOf(accountId)?.username ?? "";
  }
}
