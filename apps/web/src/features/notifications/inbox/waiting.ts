// How much waits for the user. The rooms' own counts have most of it, even without a network.
// The servers add what a room does not count: quotes, keywords, reactions and additions.
import {
  type ActivityItem,
  ActivityKind,
  ActivityList,
  addressedIn,
  type Observable,
  type Room,
  SINCE_0_3_0,
} from "@parley/client/browser";
import { useEffect, useSyncExternalStore } from "react";
import { perChat } from "../../../chat/per-chat.ts";
import { listedOf } from "../../../chat/seen.ts";
import { useChat, useRooms, useSupport } from "../../../ui/chat-context.ts";
import { isDirect } from "../../../ui/format.ts";
import { useRoute } from "../../../ui/route.ts";
import { isDue, useLater } from "../../messages/scheduled/state.ts";
import { notificationsOf } from "../state.ts";

const uncountedOf = perChat((chat) => {
  const { client, sync, accountId } = chat;
  const what = { unreadOnly: true, uncountedOnly: true, settings: notificationsOf(chat) };
  const list = new ActivityList({ client, sync, accountId, ...what });
  list.subscribe(() => listedOf(chat).set(list.getSnapshot().items ?? []));
  return list;
});

const NOT_ASKED: Observable<undefined> = {
  subscribe: () => () => {},
  getSnapshot: () => undefined,
};

function useUncounted(): readonly ActivityItem[] {
  const chat = useChat();
  const { subscribe, getSnapshot } =
    useSupport(SINCE_0_3_0) === "supported" ? uncountedOf(chat) : NOT_ASKED;
  return useSyncExternalStore(subscribe, () => getSnapshot()?.items) ?? [];
}

/** Reminders that are due, and scheduled messages that were not sent. */
export function useDueCount(): number {
  return useLater()?.filter(isDue).length ?? 0;
}

/** Reactions are not counted, since nobody waits for an answer to them. */
export function useWaiting(): { count: number; hasReactions: boolean } {
  const { rooms } = useRooms();
  const items = useUncounted();
  const counted = items.filter(({ kind }) => kind !== ActivityKind.ACTIVITY_KIND_REACTION);
  const countIn = (room: Room) => addressedIn(room) || Number(isDirect(room) && room.markedSeq > 0);
  const inRooms = rooms.reduce((sum, room) => sum + countIn(room), useDueCount());
  const count = counted.reduce((sum, { unreadCount }) => sum + unreadCount, inRooms);
  return { count, hasReactions: counted.length < items.length };
}

/** Whoever opens a room knows that they were added to it. */
export function ReadAddition(): null {
  const { client } = useChat();
  const { roomId } = useRoute();
  const noticeId = useUncounted().find(
    (item) => item.kind === ActivityKind.ACTIVITY_KIND_ADDED && item.roomId === roomId,
  )?.noticeId;
  useEffect(() => {
    if (noticeId) client.call("markActivityRead", { noticeIds: [noticeId] }).catch(() => {});
  }, [client, noticeId]);
  return null;
}
