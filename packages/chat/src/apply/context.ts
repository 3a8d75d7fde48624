// What applying one command works with: the state, the command's place in the log, and what comes out
// of it. A handler first checks everything and only then changes anything, so that a refusal leaves
// no trace.
import { ParleyError, type ParleyErrorDetails, type Reason } from "@parley/protocol";
import type { MessageRow } from "../message-rows.ts";
import type { AccountRow, MemberRow, RoomRow, SessionRow } from "../rows.ts";
import type { ChatState } from "../state.ts";
import type { ChatTime } from "../time.ts";
import type { AccessChange, Delivery } from "../types.ts";

/** The encoded response, or why the command is refused. */
export type Result = Uint8Array | ParleyError;

export class ApplyContext implements ChatTime {
  readonly state: ChatState;
  /** The entry's log index. */
  readonly revision: number;
  readonly changes: AccessChange[] = [];
  readonly deliveries: Delivery[] = [];

  constructor(state: ChatState, revision: number) {
    this.state = state;
    this.revision = revision;
  }

  /** What people see. */
  get dateMs(): number {
    return this.state.time.dateMs;
  }

  /** What things end by. */
  get ageMs(): number {
    return this.state.time.ageMs;
  }

  toRoom(roomId: number, event: Uint8Array, exceptAccountId = 0): void {
    const audience = { kind: "room", roomId, exceptAccountId, ofSeq: 0 } as const;
    this.deliveries.push({ audience, event });
  }

  /** To those in the message's room who see it. */
  toReaders({ roomId, seq: ofSeq }: MessageRow, event: Uint8Array): void {
    const audience = { kind: "room", roomId, exceptAccountId: 0, ofSeq } as const;
    this.deliveries.push({ audience, event });
  }

  toAccount(accountId: number, event: Uint8Array): void {
    this.deliveries.push({ audience: { kind: "account", accountId, roomId: 0 }, event });
  }

  /** To one of those in a room, of what the room is to them. */
  toMember({ accountId, roomId }: MemberRow, event: Uint8Array): void {
    this.deliveries.push({ audience: { kind: "account", accountId, roomId }, event });
  }

  toEveryone(event: Uint8Array): void {
    this.deliveries.push({ audience: { kind: "everyone" }, event });
  }

  /** Something happened in the room that its members see. */
  roomActivity(room: RoomRow): void {
    room.activityRevision = this.revision;
    this.state.changedRoom(room);
  }
}

export function refuse(reason: Reason, message: string, details?: ParleyErrorDetails): ParleyError {
  return new ParleyError(reason, message, details);
}

export function accountChange(account: AccountRow): AccessChange {
  return {
    kind: "account",
    accountId: account.id,
    username: account.username,
    usernameKey: account.usernameKey ?? "",
    displayName: account.displayName,
    owner: account.owner,
    deleted: account.deleted,
    lastSeenMs: account.lastSeenMs,
    credentialsRevision: account.credentialsRevision,
    readsHidden: account.readsHidden,
  };
}

export function blockedChange(accountId: number, blocked: ReadonlySet<number>): AccessChange {
  return { kind: "blocked", accountId, blockedIds: [...blocked] };
}

export function sessionChange(session: SessionRow): AccessChange {
  return {
    kind: "session",
    sessionId: session.id,
    accountId: session.accountId,
    tokenHash: session.tokenHash,
    expiresAtMs: session.expiresAtMs,
  };
}

export function roomChange(room: RoomRow): AccessChange {
  return {
    kind: "room",
    roomId: room.id,
    visibility: room.visibility as 1 | 2 | 3,
    deleted: room.deleted,
    historyOpenedRevision: room.historyOpenedRevision,
  };
}

/** For a current member. */
export function memberChange(member: MemberRow): AccessChange {
  return {
    kind: "member",
    roomId: member.roomId,
    accountId: member.accountId,
    role: member.role as 1 | 2 | 3,
    joinedRevision: member.joinedRevision,
    hiddenUpToSeq: member.hiddenUpToSeq,
    writeForbiddenUntilMs: member.writeForbiddenUntilMs,
  };
}
