// Messages that a person keeps for later. Only they see the list, on all of their devices.

import type { Message } from "@parley/client/browser";
import type { Feature } from "../../core/feature.ts";
import { MessageMark } from "../../core/messages/message-mark.tsx";
import { useIsUpgraded } from "../../releases/0.1.0.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { SidebarEntry } from "../../ui/sidebar-entry.tsx";
import { BOOKMARK } from "./icon.ts";
import { savedOf, useIsSaved } from "./state.ts";
import { t } from "./texts.ts";
import "./saved.css";

const Saved = lazyPart(async () => (await import("./saved-dialog.tsx")).SavedDialog);

export const saved: Feature = {
  onChat: savedOf,
  sidebarEntries: [{ rank: 40, View: SavedEntry }],
  messageMarks: [{ rank: 20, View: SavedMark }],
  later: () => import("./later.tsx"),
};

function SavedEntry() {
  return useIsUpgraded() && <SidebarEntry icon={BOOKMARK} label={t("saved.mark")} dialog={Saved} />;
}

function SavedMark({ message }: { readonly message: Message }) {
  return (
    useIsSaved(message) && <MessageMark icon={BOOKMARK} label={t("saved.mark")} className="saved" />
  );
}
