// All direct conversations with their last words. It is a tab of a phone's bar.
import { addressedIn } from "@parley/client/browser";
import { useRooms } from "../../ui/chat-context.ts";
import { isDirect } from "../../ui/format.ts";
import { useAction, useIsPhone } from "../../ui/hooks.ts";
import { IconButton } from "../../ui/icon.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { Alert } from "../../ui/parts.tsx";
import { NewMessage } from "../people/new-message.tsx";
import { t } from "./later-texts.ts";
import { RoomLink } from "./room-link.tsx";

export function DirectView() {
  const open = useOpenDialog();
  const { run, problem, dismiss } = useAction();
  const isPhone = useIsPhone();
  const rooms = useRooms()
    .rooms.filter((room) => isDirect(room) && room.lastSeq > 0)
    .sort((one, other) => addressedIn(other) - addressedIn(one));
  return (
    <section className="view direct">
      <header>
        <h1 className="spacer">{t("sidebar.direct")}</h1>
        <IconButton icon="plus" label={t("sidebar.newMessage")} onClick={() => open(NewMessage)} />
      </header>
      <Alert text={problem} onDismiss={dismiss} />
      {/* biome-ignore lint/a11y/useSemanticElements: its rows are those of the sidebar */}
      <div className="lists" role="list">
        {rooms.map((room) => (
          <RoomLink key={room.id} room={room} isOpen={false} isPhone={isPhone} run={run} />
        ))}
      </div>
    </section>
  );
}
