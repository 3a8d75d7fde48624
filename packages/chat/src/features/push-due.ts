// Finds the pushes that are due. It reads stored messages, so a send does no work for it.

import { isNotable, type Message } from "@parley/protocol";
import type { Feature } from "../feature.ts";
import { internalRead } from "../operation.ts";
import { blockedIds, isDirect, isGroup } from "../state/access.ts";
import type { ReadContext } from "../state/context.ts";
import { messagesWhere } from "../state/joins.ts";
import { MEMBERS } from "../state/tables.ts";
import {
  isSignedIn,
  PUSH_KEY,
  PUSH_SUBSCRIPTIONS,
  type PushRow,
  UNREAD_PUSHES_MAX,
} from "./push.ts";
import { activeFollow } from "./threads.ts";

export interface DuePush {
  readonly to: PushRow;
  /** For the notice of a sign-out, the revision that was read. */
  readonly messageId: number;
  /** Set if it tells why pushes stop, instead of a message. */
  readonly notice?: keyof typeof NOTICES;
  /** While the device is offline, a push replaces the earlier one with this topic. */
  readonly topic: string;
  /** JSON for the web app's service worker. */
  readonly payload: string;
}

/** Asks for one page of the pushes that are due for the messages in a range of revisions. */
export interface PushRange {
  readonly afterRevision: number;
  readonly upToRevision: number;
  /** Messages from before this date are skipped. */
  readonly sinceMs: number;
  /** 0 = for all sign-ins. For one that has ended, the answer is its last push. */
  readonly sessionId: number;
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

/** A page ends with the message that reaches one of these limits. */
const PAGE_REVISIONS = 5_000;
const PAGE_PUSHES = 500;
/** Messages times their rooms' subscribers, of whom none may want a push. */
const PAGE_CHECKS = 1_000_000;
/** Keeps a push under 2.5 KB, which every service accepts. */
const TEXT_LENGTH_MAX = 300;

const NOTICES = {
  "only-personal": [
    "Many unread messages in Parley",
    "Until you read one, you'll only be notified of mentions and direct messages.",
  ],
  paused: ["Many unread messages in Parley", "Notifications are paused until you read one."],
  "signed-out": ["You were signed out of Parley", "Sign in again to get notifications."],
} as const;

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

export const duePushes = internalRead("duePushes", findDue);

function findDue(context: ReadContext, query: PushRange): DuePushes {
  const { db, revision } = context;
  const { afterRevision, sinceMs, sessionId } = query;
  const upToRevision = Math.min(query.upToRevision, afterRevision + PAGE_REVISIONS, revision);
  const keys = db.get(PUSH_KEY.byKey, 1) ?? PUSH_KEY.blank;
  const byRoom = new Map<number, Subscriber[]>();
  const pushes: DuePush[] = [];
  if (upToRevision === 0) return { keys, pushes, upToRevision, services: commonServices(context) };
  const asked = db.get(PUSH_SUBSCRIPTIONS.byKey, sessionId);
  if (asked !== undefined && !isSignedIn(context, asked)) {
    return { keys, pushes: [noticeOf(context, asked, "signed-out", revision)], upToRevision };
  }
  let checks = 0;
  for (const { row, message } of db.iterate(SENT, afterRevision, upToRevision, sinceMs)) {
    const subscribers = byRoom.get(row.roomId) ?? subscribersOf(context, row.roomId, sessionId);
    byRoom.set(row.roomId, subscribers);
    for (const one of subscribers) {
      if (row.id <= one.afterRevision || !wants(context, one, message)) continue;
      const push = pushOf(context, one, message);
      if (push !== undefined) pushes.push(push);
    }
    checks += subscribers.length;
    if (pushes.length >= PAGE_PUSHES || checks >= PAGE_CHECKS)
      return { keys, pushes, upToRevision: row.id };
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

/** A message that was read on any device needs no push. */
function wants(context: ReadContext, subscriber: Subscriber, message: Message): boolean {
  const { to, member, room, blocked } = subscriber;
  const { authorId, seq, threadRootSeq } = message;
  if (blocked.includes(authorId)) return false;
  if (message.sentAtMs < to.quietUntilMs) return false;
  // Unmuting a room moves both revisions. Starring it moves only one.
  const wasMuted = message.id < Math.min(member.preferenceRevision, to.unmutedRevision);
  const follow = () => activeFollow(context, member, threadRootSeq);
  const recipient = {
    accountId: to.accountId,
    wantsAll: to.allMessages,
    isDirect: isDirect(room),
    isMuted: member.muted || wasMuted,
    followsThread: () => follow() !== undefined,
  };
  if (!isNotable(message, recipient)) return false;
  return seq > (threadRootSeq === 0 ? member.readSeq : (follow()?.readSeq ?? 0));
}

/** The first message beyond a bound is replaced by a notice, and the others by nothing. */
function pushOf(context: ReadContext, one: Subscriber, message: Message): DuePush | undefined {
  const { to, room } = one;
  const isPersonal =
    isDirect(room) || message.mentionsRoom || message.mentions.includes(to.accountId);
  if (to.unreadPushes < (isPersonal ? UNREAD_PUSHES_MAX.personal : UNREAD_PUSHES_MAX.others)) {
    // Later talk in the room must not replace a mention.
    const topic = `${room.id} ${isPersonal ? "personal" : "others"}`;
    return { to, messageId: message.id, topic, payload: payloadOf(context, one, message) };
  }
  const isPaused = to.unreadPushes >= UNREAD_PUSHES_MAX.personal;
  const bound = isPaused ? UNREAD_PUSHES_MAX.personal : UNREAD_PUSHES_MAX.others;
  if (to.noticeAfterPushes >= bound) return undefined;
  return noticeOf(context, to, isPaused ? "paused" : "only-personal", message.id);
}

/** It has the form of a direct message in room 0, which older service workers can show too. */
function noticeOf(
  { time }: ReadContext,
  to: PushRow,
  notice: keyof typeof NOTICES,
  messageId: number,
): DuePush {
  const [author, text] = NOTICES[notice];
  // Workers show a repeat silently, and know it by this number.
  const seq = notice === "signed-out" ? to.sessionId : messageId;
  const shown = { roomId: 0, seq, threadRootSeq: 0, author, room: "", isGroup: false, text };
  const payload = JSON.stringify({ ...shown, isQuiet: time.dateMs < to.quietUntilMs });
  return { to, messageId, notice, topic: "notice", payload };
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

export const PUSH_DUE_FEATURE: Feature = {
  operations: [duePushes],
};
