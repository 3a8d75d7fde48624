import type { Event, Room } from "@parley/client/browser";
import { useEffect, useEffectEvent, useRef, useState } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { personName, roomName } from "../../ui/format.ts";
import { goTo } from "../../ui/route.ts";
import { t } from "./texts.ts";

/** Indexed by the removal's reason: the plain notice, and the one that names who did it. */
const NOTICES = [
  ["welcome.gone"],
  ["welcome.left"],
  ["welcome.removed", "welcome.removedBy"],
  ["welcome.banned", "welcome.bannedBy"],
  ["welcome.deleted", "welcome.deletedBy"],
] as const;

/** Leaves the open room when the user loses it. Returns the notice that says why. */
export function useRoomRemoved(openId: number, room: Room | undefined, onGone: () => void): string {
  const chat = useChat();
  const [notice, setNotice] = useState("");
  // By the time the event arrives, the room is gone from the list.
  const lastRoom = useRef(room);
  if (room !== undefined) lastRoom.current = room;
  const onEvent = useEffectEvent(async ({ event }: Event) => {
    if (event?.$case !== "roomRemoved" || event.value.roomId !== openId) return;
    const { reason, byAccountId: accountId } = event.value;
    const [plain, named] = NOTICES[Number(reason)] ?? NOTICES[0];
    const gone = lastRoom.current;
    setNotice(t(plain));
    onGone();
    goTo(0);
    if (named === undefined || gone?.id !== openId || accountId === chat.accountId) return;
    const found = await chat.client.call("getAccount", { accountId }).catch(() => undefined);
    if (found?.account === undefined) return;
    const values = { who: personName(found.account), room: roomName(gone, chat.accountId) };
    setNotice((now) => (now === t(plain) ? t(named, values) : now));
  });
  useEffect(() => chat.sync.onEvents((events) => events.forEach(onEvent)), [chat]);
  return openId === 0 ? notice : "";
}
