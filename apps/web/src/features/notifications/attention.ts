// Shows unread messages in the tab's title and icon.
import { useEffect } from "react";
import { useRooms } from "../../ui/chat-context.ts";
import { waitingIn } from "../../ui/format.ts";
import { t } from "./texts.ts";

const SHOWN_MAX = 999;
const ICON = "/icon.svg";
const ICON_UNREAD = "/icon-unread.svg";

export function Attention() {
  const { rooms } = useRooms();
  // An unread mark counts as one.
  const waiting = rooms.reduce(
    (sum, room) => sum + (waitingIn(room) || (room.markedSeq > 0 ? 1 : 0)),
    0,
  );
  useEffect(() => show(waiting), [waiting]);
  useEffect(() => () => show(0), []);
  return null;
}

function show(waiting: number): void {
  const count = waiting > SHOWN_MAX ? `${SHOWN_MAX}+` : waiting;
  document.title = waiting === 0 ? t("app.name") : t("app.titleWaiting", { count });
  const link = document.querySelector<HTMLLinkElement>('link[rel="icon"]');
  if (link !== null) link.href = waiting === 0 ? ICON : ICON_UNREAD;
}
