// Accounts and rooms as clients see them. Events and answers are made of the same views, so that
// what a subscriber sees equals what a read shows (P5).
import {
  Account,
  EventFields,
  envelope,
  type FollowedThread,
  MembershipChanged,
  messageOf,
  ReadMarker,
  Room,
  RoomPreference,
  RoomRemoved,
  RoomReset,
  RoomWriting,
  ThreadMarker,
} from "@parley/protocol";
import { historyFloor, type Others, UNTIL_LIFTED } from "./access.ts";
import { formerNamesFor } from "./former-names.ts";
import type { AccountRow, FollowRow, MemberRow, RoomRow } from "./tables.ts";

export interface Counts {
  readonly unreadCount: number;
  readonly mentionCount: number;
}

export const NOTHING_UNREAD: Counts = { unreadCount: 0, mentionCount: 0 };

/** Both names of an account that is gone. */
export const DELETED_ACCOUNT_NAME = "deleted account";

/** `online` is never known here: the node fills it in from gossip. */
export function accountView(row: AccountRow): Account {
  return {
    id: row.id,
    username: row.deleted ? DELETED_ACCOUNT_NAME : row.username,
    displayName: row.deleted ? DELETED_ACCOUNT_NAME : row.displayName,
    online: false,
    lastSeenMs: row.lastSeenMs,
    owner: row.owner,
    deleted: row.deleted,
    readsHidden: row.readsHidden,
    deactivated: row.deactivated || undefined,
    ...profileView(row),
  };
}

export function profileView(row: AccountRow): Pick<Account, "avatarVersion" | "status"> {
  const { statusEmoji: emoji, statusText: text, statusUntilMs: untilMs } = row;
  return {
    avatarVersion: row.avatarVersion || undefined,
    status: untilMs === 0 ? undefined : { emoji, text, untilMs },
  };
}

/** Older clients name a direct room after its peer, so a group gets a stand-in. */
function othersView(rows: Others): Pick<Room, "peer" | "group"> {
  if (!Array.isArray(rows)) return { peer: rows && accountView(rows) };
  const username = rows.map(authorName).join();
  return { peer: messageOf(Account, { username }), group: { others: rows.map(accountView) } };
}

/** Without a member, it shows no mute. */
export function writingView(
  member: MemberRow | undefined,
): Pick<Room, "writeForbidden" | "writeForbiddenUntilMs"> {
  const untilMs = member?.writeForbiddenUntilMs ?? 0;
  return {
    writeForbidden: untilMs > 0,
    writeForbiddenUntilMs: untilMs === UNTIL_LIFTED ? 0 : untilMs,
  };
}

/** Without a viewer, the personal fields are empty. */
export function roomView(
  row: RoomRow,
  viewer: MemberRow | undefined,
  others: Others,
  counts: Counts = NOTHING_UNREAD,
  threads: FollowedThread[] = [],
): Room {
  const isMember = viewer !== undefined && viewer.role !== 0;
  return {
    id: row.id,
    name: row.name,
    visibility: row.visibility as Room["visibility"],
    lastSeq: row.lastSeq,
    memberCount: row.memberCount,
    topic: row.topic,
    role: (isMember ? viewer.role : 0) as Room["role"],
    readSeq: isMember ? viewer.readSeq : 0,
    starred: isMember && viewer.starred,
    muted: isMember && viewer.muted,
    markedSeq: isMember ? viewer.markedSeq : 0,
    ...writingView(isMember ? viewer : undefined),
    hiddenUpToSeq: isMember ? historyFloor(row, viewer) : 0,
    historyOpen: row.historyOpen,
    historyOpenedRevision: row.historyOpenedRevision,
    ...othersView(others),
    former: formerNamesFor(row, isMember ? viewer : undefined),
    createdAtMs: row.createdAtMs,
    deleted: row.deleted,
    ...counts,
    threads,
  };
}

export function followedThread(
  { threadRootSeq, readSeq }: FollowRow,
  counts: Counts,
): FollowedThread {
  return { threadRootSeq, readSeq, ...counts };
}

export function authorName(account: AccountRow | undefined): string {
  return account === undefined || account.deleted ? DELETED_ACCOUNT_NAME : account.username;
}

// ---- Events. The numbers are the fields of parley.v1.Event.

/** Shared by many members. Of the personal fields it has only the former names. */
export function roomChangedEvent(revision: number, room: RoomRow, viewer?: MemberRow): Uint8Array {
  const view = { ...roomView(room, undefined, undefined), former: formerNamesFor(room, viewer) };
  return envelope(revision, EventFields.roomChanged, Room.encode(view).finish());
}

export function roomResetEvent(
  revision: number,
  room: RoomRow,
  viewer: MemberRow,
  others: Others,
  counts?: Counts,
): Uint8Array {
  const view = roomView(room, viewer, others, counts);
  return envelope(revision, EventFields.roomReset, RoomReset.encode({ room: view }).finish());
}

export function roomRemovedEvent(
  revision: number,
  roomId: number,
  reason: number,
  byAccountId: number,
): Uint8Array {
  const removed = { roomId, reason: reason as RoomRemoved["reason"], byAccountId };
  return envelope(revision, EventFields.roomRemoved, RoomRemoved.encode(removed).finish());
}

/** `role` 0 = no longer a member. */
export function membershipChangedEvent(
  revision: number,
  room: RoomRow,
  account: AccountRow,
  role: number,
): Uint8Array {
  const changed: MembershipChanged = {
    roomId: room.id,
    account: accountView(account),
    role: role as MembershipChanged["role"],
    memberCount: room.memberCount,
  };
  return envelope(
    revision,
    EventFields.membershipChanged,
    MembershipChanged.encode(changed).finish(),
  );
}

/** `counts`: what is unread of the room itself after `seq`, as of the revision. */
export function readMarkerEvent(
  revision: number,
  roomId: number,
  seq: number,
  counts: Counts,
): Uint8Array {
  return envelope(
    revision,
    EventFields.readMarker,
    ReadMarker.encode({ roomId, seq, ...counts }).finish(),
  );
}

/** `counts`: what is unread of the thread, as of the revision. */
export function threadMarkerEvent(revision: number, row: FollowRow, counts: Counts): Uint8Array {
  const { roomId, following } = row;
  const thread = followedThread(row, following ? counts : NOTHING_UNREAD);
  return envelope(
    revision,
    EventFields.threadMarker,
    ThreadMarker.encode({ roomId, following, thread }).finish(),
  );
}

export function accountChangedEvent(revision: number, account: AccountRow): Uint8Array {
  return envelope(
    revision,
    EventFields.accountChanged,
    Account.encode(accountView(account)).finish(),
  );
}

export function roomPreferenceEvent(
  revision: number,
  roomId: number,
  { starred, muted, markedSeq }: Pick<MemberRow, "starred" | "muted" | "markedSeq">,
): Uint8Array {
  return envelope(
    revision,
    EventFields.roomPreference,
    RoomPreference.encode({ roomId, starred, muted, markedSeq }).finish(),
  );
}

export function roomWritingEvent(revision: number, row: MemberRow): Uint8Array {
  const { writeForbidden: forbidden, writeForbiddenUntilMs: untilMs } = writingView(row);
  return envelope(
    revision,
    EventFields.roomWriting,
    RoomWriting.encode({ roomId: row.roomId, forbidden, untilMs }).finish(),
  );
}
