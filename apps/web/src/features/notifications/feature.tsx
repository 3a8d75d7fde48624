// Tells of new messages: by toasts and notifications, and by push if the page is closed.

import type { Room } from "@parley/client/browser";
import type { Feature } from "../../core/feature.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { Menu } from "../../ui/menu.tsx";
import { t } from "./texts.ts";
import "./notifications.css";

const RoomLevels = lazyPart(async () => (await import("./room-level.tsx")).RoomLevels);
const SignedOut = lazyPart(async () => (await import("./signed-out.ts")).SignedOut);

export const notifications: Feature = {
  signedOut: [{ rank: 10, View: SignedOut }],
  roomButtons: [{ rank: 5, View: Bell }],
  deferred: () => import("./deferred.ts"),
};

function Bell({ room }: { readonly room: Room }) {
  return (
    <Menu
      icon={room.muted ? "bellOff" : "bell"}
      label={t(room.muted ? "room.notificationsMuted" : "room.notifications")}
      className="for-keyboards"
      items={[<RoomLevels key="levels" room={room} />]}
    />
  );
}
