// Messages that are pinned to a room, for all of its members.

import type { Message } from "@parley/client/browser";
import type { Feature } from "../../core/feature.ts";
import { MessageMark } from "../../core/messages/message-mark.tsx";
import { IconButton } from "../../ui/icon.tsx";
import { lazyPart } from "../../ui/lazy.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { PIN } from "./icon.ts";
import { t } from "./texts.ts";

const Pins = lazyPart(async () => (await import("./pins-dialog.tsx")).PinsDialog);

export const pins: Feature = {
  roomButtons: [{ rank: 20, View: PinsButton }],
  messageMarks: [{ rank: 10, View: PinnedMark }],
  later: () => import("./later.tsx"),
};

function PinsButton() {
  const open = useOpenDialog();
  return (
    <IconButton
      icon={PIN}
      label={t("room.pins")}
      className="for-keyboards"
      onClick={() => open(Pins, { isOfRoom: true })}
    />
  );
}

function PinnedMark({ message }: { readonly message: Message }) {
  return (
    message.pinned && <MessageMark icon={PIN} label={t("message.pinned")} className="pinned" />
  );
}
