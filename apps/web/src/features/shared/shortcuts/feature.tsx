// The list of keyboard shortcuts.

import type { Feature } from "../../../core/feature.ts";
import { IconButton } from "../../../ui/icon.tsx";
import { lazyPart } from "../../../ui/lazy.tsx";
import { useOpenDialog } from "../../../ui/open-dialog.ts";
import { t } from "./texts.ts";
import "./shortcuts.css";

const List = lazyPart(async () => (await import("./shortcuts-dialog.tsx")).ShortcutsDialog);

export const shortcuts: Feature = {
  roomButtons: [{ rank: 30, View: HelpButton, isForVisitors: true }],
  shortcuts: [
    {
      rank: 30,
      keys: "Ctrl /",
      about: () => t("keys.list"),
      run: (open) => open(List),
    },
  ],
};

function HelpButton() {
  const open = useOpenDialog();
  return (
    <IconButton
      icon="help"
      label={t("room.shortcuts")}
      className="for-keyboards"
      onClick={() => open(List)}
    />
  );
}
