// Messages that a person keeps for later. Only they see the list, on all of their devices.

import type { Message } from "@parley/client/browser";
import type { Feature } from "../../../core/feature.ts";
import { MessageMark } from "../../../core/messages/message-mark.tsx";
import { BOOKMARK } from "./icon.ts";
import { savedOf, useIsSaved } from "./state.ts";
import { t } from "./texts.ts";
import "./saved.css";

export const saved: Feature = {
  onChat: savedOf,
  messageMarks: [{ rank: 20, View: SavedMark }],
  deferred: () => import("./deferred.tsx"),
};

function SavedMark({ message }: { readonly message: Message }) {
  return (
    useIsSaved(message) && <MessageMark icon={BOOKMARK} label={t("saved.mark")} className="saved" />
  );
}
