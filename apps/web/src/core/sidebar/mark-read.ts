// Marks rooms as read, and offers to undo that for as long as its toast shows.
import { type Room, unreadOf } from "@parley/client/browser";
import type { Chat } from "../../chat/chat.ts";
import { heldMarksOf, KEEP_UNREAD_MARK } from "../../chat/held-marks.ts";
import { heldNoticesOf } from "../../chat/held-notices.ts";
import { listedOf } from "../../chat/seen.ts";
import { isDirect, roomName } from "../../ui/format.ts";
import { toast, toastProblem } from "../../ui/toast.tsx";
import { backlogOf } from "../messages/backlog.ts";
import { readableTo } from "../messages/unseen.ts";
import { itemsNeedingMarks } from "./inbox-marks.ts";
import { t } from "./texts.ts";

const LEAVING = ["pagehide", "visibilitychange"];

export function markAsRead(chat: Chat, room: Room): void {
  withUndo(chat, [room], t("sidebar.markedRead", { room: roomName(room, chat.accountId) }));
}

/** Escape marks a room as read, up to the first message in the inbox. Threads stay unread. */
export function skipUnread(chat: Chat, room: Room): void {
  const view = chat.timeline(room.id).getSnapshot();
  const backlog = backlogOf(chat, { room, threadRootSeq: 0, view });
  if (backlog === undefined) return;
  const { to, nextSeq } = readableTo(backlog, room.lastSeq);
  const isWhole = nextSeq > room.lastSeq;
  // If only a part is marked, its count is an estimate until the servers answer.
  const partCount = Math.max(1, room.unreadCount - (room.lastSeq - to));
  const counts = isWhole ? room : { unreadCount: partCount, mentionCount: 0 };
  const unreadCount = room.unreadCount > 0 && to > backlog.readTo ? counts.unreadCount : 0;
  // A conversation marked as unread is in the inbox, so it stays marked.
  const markedSeq = isDirect(room) ? KEEP_UNREAD_MARK : room.markedSeq;
  if (unreadCount === 0 && markedSeq <= 0) return;
  // `HeldMarks` marks all that a room has, so it gets one that is cut down to this part.
  const part = { ...room, ...counts, unreadCount, markedSeq, lastSeq: to, threads: [] };
  const name = roomName(room, chat.accountId);
  withUndo(chat, [part], t(isWhole ? "sidebar.markedRead" : "sidebar.markedPart", { room: name }));
}

export function markAllAsRead(chat: Chat, rooms: readonly Room[]): void {
  const { inbox } = listedOf(chat);
  const listed = inbox?.getSnapshot().unread ?? [];
  const items = itemsNeedingMarks(listed);
  const notices = listed.filter(({ noticeId }) => noticeId > 0);
  const noticeIds = notices.map(({ noticeId }) => noticeId);
  const heldNotices = heldNoticesOf(chat);
  heldNotices.hold(noticeIds);
  // Unlike a read position, these marks can be taken back, so they are sent at once.
  Promise.all(items.map((item) => inbox?.markRead(item))).catch(toastProblem);
  const onEnd = () => void heldNotices.send(noticeIds).catch(toastProblem);
  const onUndo = () => {
    heldNotices.release(noticeIds);
    Promise.all(items.map((item) => inbox?.markUnread(item))).catch(toastProblem);
  };
  const unread = rooms.filter((room) => unreadOf(room).unread > 0 || room.markedSeq > 0);
  const itemRoomIds = [...items, ...notices].map(({ roomId }) => roomId);
  const count = new Set([...unread.map(({ id }) => id), ...itemRoomIds]).size;
  if (count === 0) toast({ text: t("sidebar.allRead") });
  else withUndo(chat, unread, t("sidebar.markedAllRead", { count }), { onUndo, onEnd });
}

/** Returns how to undo it while the toast shows. */
export function withUndo(
  chat: Chat,
  rooms: readonly Room[],
  text: string,
  { onUndo, onEnd }: { readonly onUndo?: () => void; readonly onEnd?: () => void } = {},
): () => void {
  const held = heldMarksOf(chat).hold(rooms);
  const undo = () => {
    held.undo();
    onUndo?.();
  };
  const onGone = () => {
    for (const kind of LEAVING) removeEventListener(kind, dismiss);
    held.send();
    onEnd?.();
  };
  const dismiss = toast({ text, action: { label: t("app.undo"), run: undo }, onGone });
  // A hidden page may never run again.
  for (const kind of LEAVING) addEventListener(kind, dismiss);
  return () => {
    undo();
    dismiss();
  };
}
