import { ExcerptButton } from "../../core/messages/excerpt.tsx";
import { useChat } from "../../ui/chat-context.ts";
import { roomName } from "../../ui/format.ts";
import { useLoaded } from "../../ui/hooks.ts";
import { Modal, type RoomDialogProps } from "../../ui/modal.tsx";
import type { DialogProps } from "../../ui/open-dialog.ts";
import { Alert } from "../../ui/parts.tsx";
import { t } from "./later-texts.ts";

export function PinsDialog({ room, onClose }: DialogProps) {
  return room && <Pins room={room} onClose={onClose} />;
}

function Pins({ room, onClose }: RoomDialogProps) {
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
