// Messages that are pinned to a room, for all of its members.

import type { Message } from "@parley/client/browser";
import type { Feature } from "../../../core/feature.ts";
import { MessageMark } from "../../../core/messages/message-mark.tsx";
import { IconButton } from "../../../ui/icon.tsx";
import { lazyPart } from "../../../ui/lazy.tsx";
import { showPanel } from "../../../ui/open-panel.ts";
import { PIN } from "./icon.ts";
import { t } from "./texts.ts";

const Pins = lazyPart(async () => (await import("./pins-panel.tsx")).PinsPanel);

export const pins: Feature = {
  roomButtons: [{ rank: 20, View: PinsButton, isForVisitors: true }],
  messageMarks: [{ rank: 10, View: PinnedMark }],
  deferred: () => import("./deferred.tsx"),
};

function PinsButton() {
  return (
    <IconButton
      icon={PIN}
      label={t("room.pins")}
      className="for-keyboards"
      onClick={() => showPanel(Pins)}
    />
  );
}

function PinnedMark({ message }: { readonly message: Message }) {
  return (
    message.pinned && <MessageMark icon={PIN} label={t("message.pinned")} className="pinned" />
  );
}
