// The signed-in page: sidebar, room and dialogs.
import type { ParleyError } from "@parley/client/browser";
import { useEffect } from "react";
import { t } from "../../text/t.ts";
import { Boundary, WentWrong } from "../common/boundary.tsx";
import { useRooms } from "../common/chat-context.ts";
import { Confirmations } from "../common/confirm.tsx";
import { fetchParts, lazyPart } from "../common/lazy.tsx";
import { DialogContext } from "../common/open-dialog.ts";
import { QuietButton } from "../common/parts.tsx";
import { goTo, useRoute } from "../common/route.ts";
import { useAttention } from "../notifications/attention.ts";
import { useNotifications } from "../notifications/use-notifications.ts";
import { RoomPage } from "../rooms/room-page.tsx";
import { Sidebar } from "../sidebar/sidebar.tsx";
import { useDialogs } from "./dialogs.tsx";
import { useGlobalKeys } from "./global-keys.ts";
import { KeepingBanner } from "./keeping-notice.tsx";
import { useRoomRemoved } from "./room-removed.ts";

const Leftovers = lazyPart(async () => (await import("./leftovers.tsx")).Leftovers);
const NotifyPrompt = lazyPart(
  async () => (await import("../notifications/notify-prompt.tsx")).NotifyPrompt,
);
const Welcome = lazyPart(async () => (await import("./welcome.tsx")).Welcome);

interface ShellProps {
  readonly durability: ParleyError | undefined;
  readonly onSignOut: () => void;
}

export function Shell({ durability, onSignOut }: ShellProps) {
  const { roomId, seq, thread } = useRoute();
  const room = useRooms().rooms.find(({ id }) => id === roomId);
  const dialogs = useDialogs(room, onSignOut);
  const notice = useRoomRemoved(roomId, room, dialogs.closeOfRoom);
  useGlobalKeys(dialogs.open);
  useAttention();
  useNotifications();
  useEffect(fetchParts, []);
  const brokenSidebar = (again: () => void) => (
    <div className="sidebar">
      <WentWrong onAgain={again} />
    </div>
  );
  const brokenRoom = (again: () => void) => (
    <>
      <h1 className="sr-only">{t("wrong.title")}</h1>
      <WentWrong onAgain={again}>
        {roomId > 0 && <QuietButton label={t("room.back")} onClick={() => goTo(0)} />}
      </WentWrong>
    </>
  );
  return (
    <DialogContext value={dialogs.open}>
      <div className="shell" data-in-room={room !== undefined}>
        <Boundary instead={brokenSidebar}>
          <Sidebar openRoomId={room?.id ?? 0} />
        </Boundary>
        <main>
          <Boundary>
            <KeepingBanner outbox={durability} />
            <Leftovers />
            <NotifyPrompt />
          </Boundary>
          <Boundary key={roomId} instead={brokenRoom}>
            {room === undefined ? (
              <Welcome isMissing={roomId !== 0} notice={notice} />
            ) : (
              <RoomPage room={room} seq={seq} thread={thread} />
            )}
          </Boundary>
        </main>
        {dialogs.element}
        <Confirmations />
      </div>
    </DialogContext>
  );
}
