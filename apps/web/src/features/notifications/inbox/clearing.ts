// Which of an item's messages are unread, and how they are marked as read, with an undo.
import {
  type ActivityItem,
  ActivityKind,
  followedThread,
  LIMITS,
  type Room,
  type SeenMessages,
} from "@parley/client/browser";
import type { Chat } from "../../../chat/chat.ts";
import { seenOf } from "../../../chat/seen.ts";
import { withUndo } from "../../../core/sidebar/mark-read.ts";
import { toast, toastProblem } from "../../../ui/toast.tsx";
import { t } from "./texts.ts";

const WHOLE_PLACES: readonly ActivityKind[] = [
  ActivityKind.ACTIVITY_KIND_DIRECT,
  ActivityKind.ACTIVITY_KIND_THREAD,
];
const MENTIONS: readonly ActivityKind[] = [
  ActivityKind.ACTIVITY_KIND_MENTION,
  ActivityKind.ACTIVITY_KIND_ROOM_MENTION,
];

/** Of the clearings whose toasts still show, the latest last. */
const undos = new Set<() => void>();

export function undoClearing(): void {
  [...undos].at(-1)?.();
}

/** The servers' count, without what the page has marked since. `room` is from `useRooms`. */
export function unreadIn(item: ActivityItem, room: Room, seen: SeenMessages): number {
  const { threadRootSeq, unreadSeqs, unreadCount } = item;
  if (unreadCount === 0 && isMarked(item, room)) return 1;
  if (!isWholePlace(item))
    return unreadCount - unreadSeqs.filter((seq) => seen.has(room.id, seq)).length;
  const place = threadRootSeq > 0 ? followedThread(room, threadRootSeq) : room;
  return Math.min(unreadCount, place?.unreadCount ?? 0);
}

/** The user has marked its room as unread from one of its messages. */
function isMarked({ threadRootSeq, noticeId, messages }: ActivityItem, room: Room): boolean {
  return threadRootSeq + noticeId === 0 && messages.some(({ seq }) => seq === room.markedSeq);
}

/** It stands for all of its conversation, or for more mentions than the servers name. */
function isWholePlace({ kind, unreadCount }: ActivityItem): boolean {
  const isFlood = MENTIONS.includes(kind) && unreadCount === LIMITS.activityUnreadMax;
  return isFlood || WHOLE_PLACES.includes(kind);
}

/** Marks a room without its threads, or one thread. */
export function clearPlace(chat: Chat, room: Room, threadRootSeq: number): void {
  const threads = room.threads.filter((one) => one.threadRootSeq === threadRootSeq);
  const itself = threadRootSeq > 0 && { unreadCount: 0, markedSeq: -1 };
  const undo = withUndo(chat, [{ ...room, ...itself, threads }], t("inbox.cleared"), () =>
    undos.delete(undo),
  );
  undos.add(undo);
}

/** Marks the item's own messages, and none of those between them. */
export function clearItem(chat: Chat, item: ActivityItem, room: Room): void {
  const { kind, roomId, threadRootSeq, unreadSeqs, messages } = item;
  const seen = seenOf(chat);
  if (isWholePlace(item)) clearPlace(chat, room, threadRootSeq);
  else if (unreadSeqs.length === 0 && isMarked(item, room)) chat.unmark(room);
  // Servers of 0.3.0 have only the read position.
  else if (!seen.isSupported) chat.reads.passed(roomId, messages.at(-1)?.seq ?? 0, threadRootSeq);
  else {
    const mention = MENTIONS.includes(kind);
    const marks = unreadSeqs.map((seq) => ({ roomId, threadRootSeq, seq, mention }));
    const marking = seen.mark(marks).catch(toastProblem);
    const run = () => void marking.then(() => seen.mark(marks, false)).catch(toastProblem);
    const undo = () => {
      run();
      dismiss();
    };
    const action = { label: t("app.undo"), run };
    const dismiss = toast({ text: t("inbox.cleared"), action, onGone: () => undos.delete(undo) });
    undos.add(undo);
  }
}

/** Takes back what opening has read. Behind its read position, a room can only be marked. */
export async function restoreItem(chat: Chat, item: ActivityItem): Promise<void> {
  const { kind, roomId, threadRootSeq, messages } = item;
  const seen = seenOf(chat);
  const mention = MENTIONS.includes(kind);
  const marked = messages.filter(({ seq }) => seen.has(roomId, seq));
  const seq = messages.findLast(({ authorId }) => authorId !== chat.accountId)?.seq ?? 0;
  if (marked.length > 0) {
    await seen.mark(
      marked.map(({ seq }) => ({ roomId, threadRootSeq, seq, mention })),
      false,
    );
  } else if (threadRootSeq > 0) {
    await chat.reads.settle(roomId, threadRootSeq);
    await chat.client.call("markThreadUnread", { roomId, seq });
  } else await chat.client.call("setRoomPreference", { roomId, markedSeq: seq });
}
