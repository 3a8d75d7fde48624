// Creating a room, and changing its settings.
import { LIMITS, type Room, RoomHistory, RoomVisibility } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { Checkbox, Field, Form, type Submit } from "../common/form.tsx";
import { isRoomOwner } from "../common/format.ts";
import { useAction } from "../common/hooks.ts";
import { type Closable, Modal } from "../common/modal.tsx";
import { Alert, Button, PrimaryButton } from "../common/parts.tsx";
import { enterRoom } from "../common/route.ts";
import type { RoomPartProps } from "./members-dialog.tsx";

const { ROOM_HISTORY_FROM_JOINING, ROOM_HISTORY_OPEN, ROOM_HISTORY_UNSPECIFIED } = RoomHistory;
const { ROOM_VISIBILITY_PRIVATE: PRIVATE, ROOM_VISIBILITY_PUBLIC: PUBLIC } = RoomVisibility;

export function NewRoom({ onClose }: Closable) {
  const { client } = useChat();
  const { run, isBusy, problem } = useAction();
  const submit: Submit = (value) =>
    run(() => enterRoom(client.call("createRoom", fieldsOf(value)), onClose));
  return (
    <Modal title={t("newRoom.title")} onClose={onClose}>
      <Form onSubmit={submit}>
        <RoomFields />
        <Alert text={problem} />
        <PrimaryButton type="submit" label={t("newRoom.create")} disabled={isBusy} />
      </Form>
    </Modal>
  );
}

/** For admins. Only owners can change visibility and history. An empty name keeps the old one. */
export function RoomSettings({ room, run }: RoomPartProps) {
  const { client } = useChat();
  const mayOpen = isRoomOwner(room) && room.visibility === PRIVATE;
  const submit: Submit = (value) => {
    const fields = fieldsOf(value);
    const visibility = isRoomOwner(room) ? fields.visibility : room.visibility;
    const isTurnedPublic = visibility === PUBLIC && room.visibility === PRIVATE;
    if (isTurnedPublic && !confirm(t("members.confirmPublic", { room: room.name }))) return;
    const historyOpen = value("history") !== "";
    const wanted = historyOpen ? ROOM_HISTORY_OPEN : ROOM_HISTORY_FROM_JOINING;
    const isChanged = mayOpen && !isTurnedPublic && historyOpen !== room.historyOpen;
    const history = isChanged ? wanted : ROOM_HISTORY_UNSPECIFIED;
    const clearTopic = fields.topic === "" && room.topic !== "";
    const request = { ...fields, roomId: room.id, visibility, history, clearTopic };
    void run(() => client.call("updateRoom", request), t("members.changed"));
  };
  return (
    <details>
      <summary>{t("members.change")}</summary>
      <Form onSubmit={submit}>
        <RoomFields room={room} />
        {mayOpen && (
          <Checkbox
            key={String(room.historyOpen)}
            label={t("members.historyOpen")}
            name="history"
            defaultChecked={room.historyOpen}
          />
        )}
        <Button type="submit" label={t("members.save")} />
      </Form>
    </details>
  );
}

function RoomFields({ room }: { readonly room?: Room }) {
  return (
    <>
      <Field
        label={t("newRoom.name")}
        name="name"
        defaultValue={room?.name}
        required={room === undefined}
        maxLength={LIMITS.roomNameBytesMax}
        data-first-focus
      />
      <Field
        label={t("newRoom.topic")}
        name="topic"
        defaultValue={room?.topic}
        maxLength={LIMITS.topicBytesMax}
      />
      {(room === undefined || isRoomOwner(room)) && (
        <Checkbox
          key={room?.visibility}
          label={t("newRoom.private")}
          name="private"
          defaultChecked={room?.visibility === PRIVATE}
        />
      )}
    </>
  );
}

function fieldsOf(value: (name: string) => string) {
  const visibility = value("private") === "" ? PUBLIC : PRIVATE;
  return { name: value("name").trim(), topic: value("topic").trim(), visibility };
}
