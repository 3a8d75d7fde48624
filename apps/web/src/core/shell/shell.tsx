// The signed-in page: sidebar, room and dialogs.
import type { ParleyError } from "@parley/client/browser";
import { useEffect } from "react";
import { useAttention } from "../../features/notifications/attention.ts";
import { useNotifications } from "../../features/notifications/use-notifications.ts";
import { t } from "../../text/t.ts";
import { Boundary, WentWrong } from "../../ui/boundary.tsx";
import { useRooms } from "../../ui/chat-context.ts";
import { Confirmations } from "../../ui/confirm.tsx";
import { fetchParts, lazyPart } from "../../ui/lazy.tsx";
import { DialogContext } from "../../ui/open-dialog.ts";
import { QuietButton } from "../../ui/parts.tsx";
import { goTo, useRoute } from "../../ui/route.ts";
import { RoomPage } from "../room-page/room-page.tsx";
import { Sidebar } from "../sidebar/sidebar.tsx";
import { useDialogs } from "./dialogs.tsx";
import { useGlobalKeys } from "./global-keys.ts";
import { KeepingBanner } from "./keeping-notice.tsx";
import { useRoomRemoved } from "./room-removed.ts";

const Leftovers = lazyPart(
  async () => (await import("../../features/leftovers/leftovers.tsx")).Leftovers,
);
const NotifyPrompt = lazyPart(
  async () => (await import("../../features/notifications/notify-prompt.tsx")).NotifyPrompt,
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
