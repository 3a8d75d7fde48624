// People's present names. A message carries only the username that its author had at the time.
import type { Account, Event, Message } from "@parley/protocol";
import type { ParleyClient } from "../client.ts";
import { setNewest } from "../set-newest.ts";
import { View } from "../views/observable.ts";

/** Further members of a room are not loaded with it. */
const MEMBERS_MAX = 200;
/** Beyond these, the oldest are forgotten. */
const TOLD_MAX = 1_000;
const KNOWN_MAX = 10_000;
const LOOKUP = { deadlineMs: 3_000 };
const NOBODY: readonly Account[] = [];

/**
 * The accounts that an application has come across, and the members of its open room. Hand it every
 * event, and call `reset` after a resync. What an event said outranks whatever was loaded.
 */
export class People extends View {
  readonly #client: Pick<ParleyClient, "call">;
  #roomId = 0;
  #hasFailed = false;
  #members = NOBODY;
  #membersById: ReadonlyMap<number, Account> = new Map();
  /** From events, so at least as new as anything loaded. */
  readonly #told = new Map<number, Account>();
  readonly #known = new Map<number, Account>();
  readonly #lookups = new Map<number, Promise<void>>();

  constructor(client: Pick<ParleyClient, "call">) {
    super();
    this.#client = client;
  }

  /** Everyone who was added, looked up or named by an event. */
  get known(): Iterable<Account> {
    return this.#known.values();
  }

  /** Makes this the open room, and loads its members. Keeps the old list if the request fails. */
  load(roomId = this.#roomId): void {
    if (roomId !== this.#roomId) this.#members = NOBODY;
    this.#roomId = roomId;
    this.#hasFailed = false;
    if (roomId === 0) return;
    this.#client.call("listMembers", { roomId, pageSize: MEMBERS_MAX }).then(
      ({ members }) => {
        if (roomId !== this.#roomId) return;
        this.#show(members.flatMap(({ account }) => account ?? []));
      },
      () => {
        this.#hasFailed ||= roomId === this.#roomId;
      },
    );
  }

  /** Loads the open room's members if that has failed. Call it after reconnecting. */
  retry(): void {
    if (this.#hasFailed) this.load();
  }

  /** Takes an account from some reply. A known one stays, since an event may be newer. */
  add(account: Account | undefined): void {
    if (account === undefined || this.#known.has(account.id)) return;
    setNewest(this.#known, account.id, account, KNOWN_MAX);
    this.changed();
  }

  apply({ event }: Event): void {
    if (event?.$case !== "accountChanged") return;
    setNewest(this.#told, event.value.id, event.value, TOLD_MAX);
    setNewest(this.#known, event.value.id, event.value, KNOWN_MAX);
    this.#show(this.#members);
  }

  /** A resync does not report which accounts have changed, so all are forgotten. */
  reset(): void {
    this.#told.clear();
    this.#known.clear();
    this.changed();
    this.load();
  }

  /** The room's members, if it is the open one. Empty until they are known. */
  of(roomId: number): readonly Account[] {
    return roomId === this.#roomId ? this.#members : NOBODY;
  }

  /** The newest that is known. `loaded` is the caller's own copy. */
  accountOf(id: number, loaded?: Account): Account | undefined {
    return this.#told.get(id) ?? loaded ?? this.#membersById.get(id) ?? this.#known.get(id);
  }

  /** The username to show beside the message. */
  authorOf(message: Message | undefined): string {
    return this.#told.get(message?.authorId ?? 0)?.username ?? message?.author ?? "";
  }

  /** Empty if unknown. */
  usernameOf(accountId: number): string {
    return this.accountOf(accountId)?.username ?? "";
  }

  /** The display name, or empty if unset or unknown. */
  nameOf(accountId: number): string {
    return this.accountOf(accountId)?.displayName ?? "";
  }

  /** Like `nameOf`, but asks a node if needed. Never rejects. */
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
    this.add(found?.account);
  }

  #show(members: readonly Account[]): void {
    this.#members = members.map((account) => this.#told.get(account.id) ?? account);
    this.#membersById = new Map(this.#members.map((account) => [account.id, account]));
    this.changed();
  }
}
