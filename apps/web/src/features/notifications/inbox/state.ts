// The SDK's `Inbox` decides what the list, the badge and the title say. The page only draws that.
import { ActivityKind, Inbox, type InboxState } from "@parley/client/browser";
import type { RefObject } from "react";
import { heldMarksOf } from "../../../chat/held-marks.ts";
import { heldNoticesOf } from "../../../chat/held-notices.ts";
import { perChat } from "../../../chat/per-chat.ts";
import { listedOf } from "../../../chat/seen.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { useStore } from "../../../ui/hooks.ts";
import { useRoute } from "../../../ui/route.ts";
import { useWhenShown } from "../../../ui/shown.ts";
import { laterOf } from "../../messages/scheduled/state.ts";

export const inboxOf = perChat((chat) => {
  const { client, sync, accountId, reads } = chat;
  const held = heldMarksOf(chat);
  const readTo = (roomId: number, rootSeq: number): number =>
    reads.isWatching(roomId, rootSeq)
      ? Number.POSITIVE_INFINITY
      : Math.max(reads.seenTo(roomId, rootSeq), held.heldTo(roomId, rootSeq));
  const notices = heldNoticesOf(chat);
  const isNoticeRead = (noticeId: number): boolean => notices.getSnapshot().has(noticeId);
  const inbox = new Inbox({ client, sync, accountId, later: laterOf(chat), readTo, isNoticeRead });
  notices.subscribe(() => inbox.refresh());
  reads.subscribe(() => inbox.refresh());
  held.subscribe(() => inbox.refresh());
  listedOf(chat).inbox = inbox;
  return inbox;
});

export const useInbox = (): InboxState => useStore(inboxOf(useChat()));

/** Reads reactions or an addition once the element was shown, or else on the next visit. */
export function useNoticeShown(
  noticeId: number,
  find: () => Element | null | undefined,
  list?: RefObject<Element | null>,
): void {
  const { client } = useChat();
  const read = () =>
    void client.call("markActivityRead", { noticeIds: [noticeId] }).catch(() => {});
  useWhenShown(noticeId, find, read, list);
}

/** Whoever sees a room's heading knows that they were added to it. */
export function ReadAddition(): null {
  const { roomId } = useRoute();
  const addition = useInbox().unread.find(
    (item) => item.kind === ActivityKind.ACTIVITY_KIND_ADDED && item.roomId === roomId,
  );
  useNoticeShown(addition?.noticeId ?? 0, () => document.querySelector(".room-page > header"));
  return null;
}
