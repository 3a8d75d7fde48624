// Jumps to a room or a person. It is in the first download, so that no typed key is lost.
import type { Feature } from "../../core/feature.ts";
import { keyNames } from "../../text/keys.ts";
import { Icon } from "../../ui/icon.tsx";
import { hasCtrl } from "../../ui/keyboard.ts";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { QuickSwitcher } from "./quick-switcher.tsx";
import { t } from "./texts.ts";

const KEYS = "Ctrl K";

export const switcher: Feature = {
  sidebarEntries: [{ rank: 10, barRank: 20, View: SwitcherEntry }],
  shortcuts: [
    {
      rank: 10,
      keys: KEYS,
      about: t("keys.jump"),
      matches: (event) => hasCtrl(event) && event.key.toLowerCase() === "k",
      run: (open) => open(QuickSwitcher),
    },
  ],
};

function SwitcherEntry() {
  const open = useOpenDialog();
  return (
    <button type="button" className="switch field" onClick={() => open(QuickSwitcher)}>
      <Icon name="forward" /> <span>{t("sidebar.jump")}</span> <kbd>{keyNames(KEYS)}</kbd>
    </button>
  );
}
