import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { roomName } from "../common/format.ts";
import { useLoaded } from "../common/hooks.ts";
import { Modal, type RoomDialogProps } from "../common/modal.tsx";
import { Alert } from "../common/parts.tsx";
import { ExcerptButton } from "./excerpt.tsx";

export function PinsDialog({ room, onClose }: RoomDialogProps) {
  const chat = useChat();
  const { id: roomId } = room;
  const { value, problem } = useLoaded(() => chat.client.call("listPins", { roomId }), roomId);
  const pins = value?.messages;
  return (
    <Modal title={t("pins.title", { room: roomName(room, chat.accountId) })} onClose={onClose}>
      <Alert text={problem} />
      {pins?.length === 0 && <p className="empty">{t("pins.empty")}</p>}
      <ul className="picks">
        {pins?.map((message) => (
          <li key={message.seq}>
            <ExcerptButton message={message} onClose={onClose} />
          </li>
        ))}
      </ul>
    </Modal>
  );
}
