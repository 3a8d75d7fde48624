// The mirror of the replicated state that the node's main loop keeps in memory: who a token belongs
// to, who is in which room. Fed with the snapshot at the start and with every change after it.
//
// What a mirror may refuse by itself. A node can be behind, and every write can be the retry of one
// that succeeded (P2) and must then get its first result, so `refusal` is for
//  - what is invalid by itself (`checkCommand`), and
//  - whose account or session has ended, or can never have been there: ids are revisions, so an id at or
//    below the mirror's own revision that it does not know never comes to be.
// Everything else is for apply to decide. So it is with rooms that are not there, too: an answer that came sooner for
// them than for private ones would tell which is which.
import { type Command, LIMITS, ParleyError } from "@parley/protocol";
import { checkCommand, needsActor } from "./check-command.ts";
import type { FileUse } from "./file-table.ts";
import { STATE_VERSION_FIRST } from "./state-version.ts";
import { type ChatTime, timeOf } from "./time.ts";
import type { AccessChange, AccessSnapshot, AppliedEntry } from "./types.ts";

type ChangeOf<K extends AccessChange["kind"]> = Extract<AccessChange, { kind: K }>;
export type AdmittedAccount = ChangeOf<"account">;
export type AdmittedRoom = ChangeOf<"room">;
export type AdmittedMember = ChangeOf<"member">;

export class AccessCache {
  readonly #accounts = new Map<number, AdmittedAccount>();
  readonly #accountIdByKey = new Map<string, number>();
  readonly #sessions = new Map<number, ChangeOf<"session">>();
  readonly #sessionIdByToken = new Map<string, number>();
  readonly #sessionsByAccount = new Map<number, Set<number>>();
  readonly #rooms = new Map<number, AdmittedRoom>();
  readonly #members = new Map<number, Map<number, AdmittedMember>>();
  readonly #roomsByAccount = new Map<number, Set<number>>();
  /** By who has blocked them. */
  readonly #blocked = new Map<number, ReadonlySet<number>>();
  #fileUse: FileUse = { bytes: 0, quotaBytes: LIMITS.fileQuotaBytesDefault };
  #ownerId = 0;
  #appliedIndex = 0;
  #stateVersion = STATE_VERSION_FIRST;
  #time = timeOf(0, 0);

  /** Of all files together. */
  get fileUse(): FileUse {
    return this.#fileUse;
  }

  /** Whether the instance has an owner. */
  get hasOwner(): boolean {
    return this.#ownerId !== 0;
  }

  /** The revision that the mirror stands at. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** What commands may be proposed: those that came with this version, and earlier ones. */
  get stateVersion(): number {
    return this.#stateVersion;
  }

  /** Replicated time, as of the last second that the mirror was told of. */
  get time(): ChatTime {
    return this.#time;
  }

  /** Starts from a snapshot; whatever was there is dropped. */
  load(snapshot: AccessSnapshot): void {
    this.#accounts.clear();
    this.#accountIdByKey.clear();
    this.#sessions.clear();
    this.#sessionIdByToken.clear();
    this.#sessionsByAccount.clear();
    this.#rooms.clear();
    this.#members.clear();
    this.#roomsByAccount.clear();
    this.#blocked.clear();
    this.#ownerId = 0;
    this.#stateVersion = STATE_VERSION_FIRST;
    for (const change of snapshot.changes) this.apply(change);
    this.#appliedIndex = snapshot.appliedIndex;
  }

  /** All changes of an entry, and its index. */
  applyEntry(entry: AppliedEntry): void {
    for (const change of entry.changes) this.apply(change);
    this.#appliedIndex = entry.index;
  }

  /** One change. Until `applyEntry` has been called the revision stays behind, which is safe. */
  apply(change: AccessChange): void {
    switch (change.kind) {
      case "account":
        this.#setAccount(change);
        return;
      case "session": {
        this.#endSession(change.sessionId);
        this.#sessions.set(change.sessionId, change);
        this.#sessionIdByToken.set(change.tokenHash, change.sessionId);
        addTo(this.#sessionsByAccount, change.accountId, change.sessionId);
        return;
      }
      case "session-ended":
        this.#endSession(change.sessionId);
        return;
      case "room":
        this.#rooms.set(change.roomId, change);
        return;
      case "member": {
        let members = this.#members.get(change.roomId);
        if (members === undefined) {
          members = new Map();
          this.#members.set(change.roomId, members);
        }
        members.set(change.accountId, change);
        addTo(this.#roomsByAccount, change.accountId, change.roomId);
        return;
      }
      case "member-removed": {
        const members = this.#members.get(change.roomId);
        members?.delete(change.accountId);
        if (members?.size === 0) this.#members.delete(change.roomId);
        removeFrom(this.#roomsByAccount, change.accountId, change.roomId);
        return;
      }
      case "blocked":
        this.#blocked.set(change.accountId, new Set(change.blockedIds));
        return;
      case "files":
        this.#fileUse = change;
        return;
      case "read":
        return;
      case "time":
        this.#time = change.time;
        return;
      case "state-version":
        this.#stateVersion = change.stateVersion;
        return;
    }
  }

  #setAccount(account: AdmittedAccount): void {
    const before = this.#accounts.get(account.accountId);
    if (before !== undefined && this.#accountIdByKey.get(before.usernameKey) === before.accountId) {
      this.#accountIdByKey.delete(before.usernameKey);
    }
    this.#accounts.set(account.accountId, account);
    if (account.owner) this.#ownerId = account.accountId;
    else if (this.#ownerId === account.accountId) this.#ownerId = 0;
    if (!account.deleted) this.#accountIdByKey.set(account.usernameKey, account.accountId);
  }

  #endSession(sessionId: number): void {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return;
    this.#sessions.delete(sessionId);
    this.#sessionIdByToken.delete(session.tokenHash);
    removeFrom(this.#sessionsByAccount, session.accountId, sessionId);
  }

  /** Whose the token is; undefined when no session has it, or that has ended. */
  authenticate(
    tokenHashHex: string,
  ): { readonly accountId: number; readonly sessionId: number } | undefined {
    const sessionId = this.#sessionIdByToken.get(tokenHashHex);
    const session = sessionId === undefined ? undefined : this.#sessions.get(sessionId);
    if (session === undefined || session.expiresAtMs <= this.#time.ageMs) return undefined;
    return { accountId: session.accountId, sessionId: session.sessionId };
  }

  session(sessionId: number): ChangeOf<"session"> | undefined {
    return this.#sessions.get(sessionId);
  }

  /** The live sessions of an account. */
  sessionsOf(accountId: number): Iterable<number> {
    return this.#sessionsByAccount.get(accountId) ?? [];
  }

  account(accountId: number): AdmittedAccount | undefined {
    return this.#accounts.get(accountId);
  }

  /** The account that has the username now; the key is `normaliseUsername`'s. */
  accountByKey(usernameKey: string): AdmittedAccount | undefined {
    const id = this.#accountIdByKey.get(usernameKey);
    return id === undefined ? undefined : this.#accounts.get(id);
  }

  room(roomId: number): AdmittedRoom | undefined {
    return this.#rooms.get(roomId);
  }

  isMember(roomId: number, accountId: number): boolean {
    return this.#members.get(roomId)?.has(accountId) === true;
  }

  membership(roomId: number, accountId: number): AdmittedMember | undefined {
    return this.#members.get(roomId)?.get(accountId);
  }

  memberCount(roomId: number): number {
    return this.#members.get(roomId)?.size ?? 0;
  }

  /** Whether one of the two has blocked the other. */
  areApart(oneId: number, otherId: number): boolean {
    return (
      this.#blocked.get(oneId)?.has(otherId) === true ||
      this.#blocked.get(otherId)?.has(oneId) === true
    );
  }

  /** Ids of the accounts in a room. */
  roomMembers(roomId: number): Iterable<number> {
    return this.#members.get(roomId)?.keys() ?? [];
  }

  /** Ids of the rooms that an account is in. */
  roomsOf(accountId: number): Iterable<number> {
    return this.#roomsByAccount.get(accountId) ?? [];
  }

  /** Why apply would refuse the command wherever and whenever it is applied; see the head of this file. */
  refusal(command: Command): ParleyError | undefined {
    const problem = checkCommand(command);
    const { op, accountId, sessionId } = command;
    if (problem !== undefined || op === undefined || !needsActor(op.$case)) return problem;
    const account = this.#accounts.get(accountId);
    const session = this.#sessions.get(sessionId);
    // One that this node has not reached yet may be there by the time the command is applied.
    const hasAccount = account === undefined ? accountId > this.#appliedIndex : !account.deleted;
    const hasSession =
      session === undefined
        ? sessionId === 0 || sessionId > this.#appliedIndex
        : session.accountId === accountId;
    if (hasAccount && hasSession) return undefined;
    return new ParleyError("UNAUTHENTICATED", "The session has ended; log in again.");
  }
}

function addTo(sets: Map<number, Set<number>>, key: number, value: number): void {
  const set = sets.get(key);
  if (set === undefined) sets.set(key, new Set([value]));
  else set.add(value);
}

function removeFrom(sets: Map<number, Set<number>>, key: number, value: number): void {
  const set = sets.get(key);
  set?.delete(value);
  if (set?.size === 0) sets.delete(key);
}
