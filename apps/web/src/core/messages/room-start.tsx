import type { Room } from "@parley/client/browser";
import { useChat } from "../../ui/chat-context.ts";
import { isDirect, roomName, shortMoment } from "../../ui/format.ts";
import { RoomMark } from "../rooms/room-mark.tsx";
import { t } from "./texts.ts";

/** Above a room's first message. */
export function RoomStart({ room }: { readonly room: Room }) {
  const { accountId } = useChat();
  const name = roomName(room, accountId);
  const talk = room.peer?.id === accountId ? t("list.startNotes") : t("list.startTalk", { name });
  return (
    <div className="room-start">
      <RoomMark room={room} />
      <p>
        <strong>{isDirect(room) ? talk : t("list.start", { name })}</strong>
        {!isDirect(room) && (
          <small>{t("list.created", { when: shortMoment(room.createdAtMs) })}</small>
        )}
      </p>
    </div>
  );
}
