import { othersIn, type Room } from "@parley/client/browser";
import { serverNowMs, useChat, useMayNotWrite } from "../../ui/chat-context.ts";
import { mutedText, roomName } from "../../ui/format.ts";
import { t } from "./texts.ts";

/** Why the servers would refuse a message here, as a sentence. Empty if they would take it. */
export function useWhyNot(room: Room): string {
  const chat = useChat();
  if (useMayNotWrite(room)) return mutedText(room, serverNowMs(chat));
  const others = othersIn(room);
  if (others.some(({ deleted, deactivated }) => !deleted && !deactivated)) return "";
  if (!others.some(({ deactivated }) => deactivated)) {
    return room.peer?.deleted && !room.group ? t("composer.peerDeleted") : "";
  }
  const name = roomName(room, chat.accountId);
  return room.group ? t("composer.allGone") : t("composer.deactivated", { name });
}
