// A room's repeating reminders, for those who may stop them all.
import type { LaterItem } from "@parley/client/browser";
import { useRef } from "react";
import { useChat } from "../../../../ui/chat-context.ts";
import { useAction, useLoaded } from "../../../../ui/hooks.ts";
import { Modal, type RoomDialogProps } from "../../../../ui/modal.tsx";
import { useOpenDialog } from "../../../../ui/open-dialog.ts";
import { Alert, Button, Status } from "../../../../ui/parts.tsx";
import { repeatName } from "../repeat-name.ts";
import { confirmStop, Scheduled } from "../scheduled-card.tsx";
import { NewReminder } from "./new-reminder.tsx";
import { t } from "./texts.ts";

export function RoomReminders({ room, onClose }: RoomDialogProps) {
  const { client } = useChat();
  const open = useOpenDialog();
  const list = useRef<HTMLUListElement>(null);
  const loaded = useLoaded(() => client.call("listRoomReminders", { roomId: room.id }), room.id);
  const { run, problem } = useAction();
  const reminders = loaded.value?.reminders;
  const stop = async (item: LaterItem) => {
    if (!(await confirmStop(item))) return;
    await run(() => client.call("stopRoomReminder", { id: item.id }));
    await loaded.reload();
    list.current?.closest<HTMLElement>(".modal")?.focus();
  };
  const add = () =>
    open((dialog) => <NewReminder room={room} onClose={dialog.onClose} />, { isOfRoom: true });
  return (
    <Modal title={t("later.repeating")} onClose={onClose}>
      {reminders === undefined && loaded.problem === "" && (
        <Status className="soft" text={t("app.loading")} />
      )}
      {reminders?.length === 0 && <p className="soft">{t("remind.noneInRoom")}</p>}
      <ul ref={list}>
        {reminders?.map(
          ({ item, author }) =>
            item?.repeat && (
              <li key={item.id} className="later-card">
                <div>
                  <small>{repeatName(item.repeat)}</small>
                  <Scheduled item={item} />
                  <small>{t("remind.setBy", { name: author })}</small>
                </div>
                <Button label={t("later.stop")} onClick={() => stop(item)} />
              </li>
            ),
        )}
      </ul>
      <Alert text={problem || loaded.problem} />
      {room.role !== 0 && !room.archived && <Button label={t("later.newReminder")} onClick={add} />}
    </Modal>
  );
}
