// Tells of new messages: by toasts and notifications, and by push if the page is closed.

import type { Room } from "@parley/client/browser";
import type { Feature } from "../../core/feature.ts";
import { momentName } from "../../ui/format.ts";
import { useStore } from "../../ui/hooks.ts";
import { Icon } from "../../ui/icon.tsx";
import { lazyPart } from "../../ui/lazy.tsx";
import { Menu } from "../../ui/menu.tsx";
import { QuietButton } from "../../ui/parts.tsx";
import { keepQuiet, QUIET_ALWAYS, quietUntil } from "./notify-choice.ts";
import { t } from "./texts.ts";
import "./notifications.css";

const RoomLevels = lazyPart(async () => (await import("./room-level.tsx")).RoomLevels);
const SignedOut = lazyPart(async () => (await import("./signed-out.ts")).SignedOut);

export const notifications: Feature = {
  signedOut: [{ rank: 10, View: SignedOut }],
  roomButtons: [{ rank: 5, View: Bell }],
  sidebarFooter: [{ rank: 10, View: QuietLine }],
  later: () => import("./later.ts"),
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

function QuietLine() {
  const untilMs = useStore(quietUntil);
  if (untilMs === 0) return null;
  return (
    <p className="me do-not-disturb">
      <span>
        <Icon name="bellOff" />{" "}
        {untilMs === QUIET_ALWAYS
          ? t("sidebar.quiet")
          : t("sidebar.quietUntil", { when: momentName(untilMs, Date.now()) })}
      </span>
      <span className="spacer" />
      <QuietButton label={t("sidebar.quietEnd")} onClick={() => keepQuiet(undefined)} />
    </p>
  );
}
