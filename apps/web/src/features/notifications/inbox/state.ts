// The SDK's `Inbox` decides what the list, the badge and the title say. The page only draws that.
import { ActivityKind, Inbox, type InboxState, isSingleMessage } from "@parley/client/browser";
import { useEffect } from "react";
import { heldMarksOf } from "../../../chat/held-marks.ts";
import { perChat } from "../../../chat/per-chat.ts";
import { listedOf } from "../../../chat/seen.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { useStore } from "../../../ui/hooks.ts";
import { useRoute } from "../../../ui/route.ts";
import { laterOf } from "../../messages/scheduled/state.ts";

const SHOWN_MAX = 99;

export const inboxOf = perChat((chat) => {
  const { client, sync, accountId, reads } = chat;
  const held = heldMarksOf(chat);
  const readTo = (roomId: number, rootSeq: number): number =>
    reads.isWatching(roomId, rootSeq)
      ? Number.POSITIVE_INFINITY
      : Math.max(reads.seenTo(roomId, rootSeq), held.heldTo(roomId, rootSeq));
  const inbox = new Inbox({ client, sync, accountId, later: laterOf(chat), readTo });
  reads.subscribe(() => inbox.refresh());
  held.subscribe(() => inbox.refresh());
  listedOf(chat).inbox = inbox;
  inbox.subscribe(() => {
    const { unread, rows } = inbox.getSnapshot();
    const items = [...unread, ...rows.map(({ item }) => item)];
    listedOf(chat).set(items.filter((item) => isSingleMessage(item) && item.unreadCount > 0));
  });
  return inbox;
});

export const useInbox = (): InboxState => useStore(inboxOf(useChat()));

export function shownCount(count: number): number | string {
  return count > SHOWN_MAX ? `${SHOWN_MAX}+` : count;
}

/** Whoever opens a room knows that they were added to it. */
export function ReadAddition(): null {
  const { client } = useChat();
  const { roomId } = useRoute();
  const noticeId = useInbox().unread.find(
    (item) => item.kind === ActivityKind.ACTIVITY_KIND_ADDED && item.roomId === roomId,
  )?.noticeId;
  useEffect(() => {
    if (noticeId) client.call("markActivityRead", { noticeIds: [noticeId] }).catch(() => {});
  }, [client, noticeId]);
  return null;
}
