import type { Room } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { isDirect } from "../common/format.ts";
import { Button } from "../common/parts.tsx";
import { RoomMark } from "./room-mark.tsx";

export function EmptyRoom({
  room,
  onInvite,
}: {
  readonly room: Room;
  readonly onInvite: () => void;
}) {
  const { accountId } = useChat();
  return (
    <div className="empty-room">
      <RoomMark room={room} />
      <p>{t(room.peer?.id === accountId ? "list.emptyNotes" : "list.empty")}</p>
      {!isDirect(room) && <Button label={t("list.invite")} onClick={onInvite} />}
    </div>
  );
}
