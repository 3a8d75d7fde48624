// Who is in the room that is open, and who has changed since. Messages carry usernames alone, as they were: what their authors are called by now,
// what they call themselves, and whom `@` offers, comes from here.
import type { Account, Message, ParleyClient } from "@parley/client/browser";
import { Store } from "./store.ts";

/** Of more members the others are shown by their usernames, and not offered. */
const MEMBERS_MAX = 200;
/** Of more that have changed, the first are shown again as their messages have them. */
const TOLD_MAX = 1_000;
const NOBODY: readonly Account[] = [];

/** For React: `useSyncExternalStore(people.subscribe, () => people.of(roomId))`, or with one of its names. */
export class People extends Store {
  readonly #client: Pick<ParleyClient, "call">;
  #roomId = 0;
  #members = NOBODY;
  #byId: ReadonlyMap<number, Account> = new Map();
  /** As events have told of them: nothing that was read is newer. */
  readonly #told = new Map<number, Account>();

  constructor(client: Pick<ParleyClient, "call">) {
    super();
    this.#client = client;
  }

  /** The room is looked at, or somebody has come or gone. Without an answer it stays as it was. */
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

  /** Somebody has another name, or none any more. */
  changed(account: Account): void {
    this.#told.set(account.id, account);
    const [oldest = 0] = this.#told.keys();
    if (this.#told.size > TOLD_MAX) this.#told.delete(oldest);
    this.#show(this.#members);
  }

  /** Everything was loaded anew elsewhere: nobody has told who has changed. */
  reset(): void {
    this.#told.clear();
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

  /** The username of who has written it; empty without a message. */
  authorOf(message: Message | undefined): string {
    return this.#told.get(message?.authorId ?? 0)?.username ?? message?.author ?? "";
  }

  /** What an account calls itself; empty = nothing, or not known. */
  nameOf(accountId: number): string {
    return this.#byId.get(accountId)?.displayName ?? "";
  }

  /** Empty = not known. */
  usernameOf(accountId: number): string {
    return this.#byId.get(accountId)?.username ?? "";
  }
}
