// Finds the pushes that are due. It reads stored messages, so a send does no work for it.

import type { Message } from "@parley/protocol";
import { blockedIds, isDirect, isGroup } from "../state/access.ts";
import type { ReadContext } from "../state/context.ts";
import { messagesWhere } from "../state/queries.ts";
import { MEMBERS } from "../state/tables.ts";
import type { QueryOf } from "../types.ts";
import { isSignedIn, PUSH_KEY, PUSH_SUBSCRIPTIONS, type PushRow } from "./push.ts";
import { activeFollow } from "./threads.ts";

export interface DuePush {
  readonly to: PushRow;
  readonly messageId: number;
  /** JSON for the web app's service worker. */
  readonly payload: string;
}

export interface DuePushes {
  readonly keys: typeof PUSH_KEY.blank;
  /** Oldest first, and complete up to `upToRevision`. */
  readonly pushes: readonly DuePush[];
  readonly upToRevision: number;
  /** The origins of the most used push services. Only a query up to revision 0 gets them. */
  readonly services?: readonly string[];
}

type Subscriber = ReturnType<typeof subscribersOf>[number];

/** A page ends with the message that reaches either limit. */
const PAGE_REVISIONS = 5_000;
const PAGE_PUSHES = 500;
/** Keeps a push under 2.5 KB, which every service accepts. */
const TEXT_LENGTH_MAX = 300;

const SENT = messagesWhere(
  "m.id > ? AND m.id <= ? AND m.sent_at_ms >= ? AND m.deleted = 0 ORDER BY m.id",
);
const IN_ROOM = "ON p.account_id = m.account_id WHERE m.room_id = ? AND m.role <> 0";
const ALL_IN_ROOM = MEMBERS.join(PUSH_SUBSCRIPTIONS, IN_ROOM);
const ONE_IN_ROOM = MEMBERS.join(PUSH_SUBSCRIPTIONS, `${IN_ROOM} AND p.session_id = ?`);
const NEWEST = PUSH_SUBSCRIPTIONS.where("session_id > 0 ORDER BY session_id DESC LIMIT 1000");

/** The origins of the four push services that the most people use. */
function commonServices({ db }: ReadContext): string[] {
  const byOrigin = Map.groupBy(db.all(NEWEST), ({ endpoint }) => endpoint.split("/", 3).join("/"));
  return [...byOrigin]
    .map(([origin, rows]) => ({ origin, people: new Set(rows.map((row) => row.accountId)).size }))
    .sort((x, y) => y.people - x.people)
    .slice(0, 4)
    .map(({ origin }) => origin);
}

export function duePushes(context: ReadContext, query: QueryOf<"push">): DuePushes {
  const { db, revision } = context;
  const { afterRevision, sinceMs, sessionId } = query;
  const upToRevision = Math.min(query.upToRevision, afterRevision + PAGE_REVISIONS, revision);
  const keys = db.get(PUSH_KEY.byKey, 1) ?? PUSH_KEY.blank;
  const byRoom = new Map<number, Subscriber[]>();
  const pushes: DuePush[] = [];
  if (upToRevision === 0) return { keys, pushes, upToRevision, services: commonServices(context) };
  for (const { row, message } of db.iterate(SENT, afterRevision, upToRevision, sinceMs)) {
    const subscribers = byRoom.get(row.roomId) ?? subscribersOf(context, row.roomId, sessionId);
    byRoom.set(row.roomId, subscribers);
    for (const one of subscribers) {
      if (row.id <= one.afterRevision || !wants(context, one, message)) continue;
      pushes.push({ to: one.to, messageId: row.id, payload: payloadOf(context, one, message) });
    }
    if (pushes.length >= PAGE_PUSHES) return { keys, pushes, upToRevision: row.id };
  }
  return { keys, pushes, upToRevision };
}

function subscribersOf(context: ReadContext, roomId: number, sessionId: number) {
  const { db } = context;
  const room = context.room(roomId);
  if (room === undefined || room.deleted) return [];
  const rows = sessionId ? db.all(ONE_IN_ROOM, roomId, sessionId) : db.all(ALL_IN_ROOM, roomId);
  return rows.flatMap(([member, to]) => {
    const account = context.account(to.accountId);
    if (account === undefined || !isSignedIn(context, to)) return [];
    // Earlier messages are done, or were sent under other settings.
    const afterRevision = Math.max(to.doneRevision, member.joinedRevision, account.blockedRevision);
    return { to, member, room, blocked: blockedIds(account), afterRevision };
  });
}

/** The rules of the SDK's `isToldOf`. A message that was read on any device needs no push. */
function wants(context: ReadContext, subscriber: Subscriber, message: Message): boolean {
  const { to, member, room, blocked } = subscriber;
  const { authorId, seq, threadRootSeq } = message;
  if (authorId === to.accountId || blocked.includes(authorId)) return false;
  if (message.sentAtMs < to.quietUntilMs) return false;
  const isNamed = message.mentions.includes(to.accountId);
  // Unmuting a room moves both revisions. Starring it moves only one.
  const wasMuted = message.id < Math.min(member.preferenceRevision, to.unmutedRevision);
  const wantsAll = !member.muted && !wasMuted && (to.allMessages || isDirect(room));
  if (!wantsAll && !isNamed && !message.mentionsRoom) return false;
  if (threadRootSeq === 0) return seq > member.readSeq;
  const follow = activeFollow(context, member, threadRootSeq);
  return follow === undefined ? isNamed : seq > follow.readSeq;
}

function payloadOf(context: ReadContext, { to, room }: Subscriber, message: Message): string {
  const { roomId, seq, threadRootSeq, body, attachments } = message;
  const text = to.hideText ? "" : body || attachments.map(({ name }) => name).join(", ");
  const start = text.slice(0, TEXT_LENGTH_MAX).replace(/\p{Surrogate}$/u, "");
  return JSON.stringify({
    roomId,
    seq,
    threadRootSeq,
    author: context.account(message.authorId)?.displayName || message.author,
    room: isDirect(room) ? "" : room.name,
    isGroup: isGroup(room),
    text: start === text ? text : `${start}…`,
  });
}
