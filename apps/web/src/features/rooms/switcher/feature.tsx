// The one search field, for rooms, people and messages. It is in the first download, so that no
// typed key is lost.
import type { Feature } from "../../../core/feature.ts";
import { NoteVisits } from "../../../core/rooms/recent-rooms.ts";
import { keyNames } from "../../../text/keys.ts";
import { Icon } from "../../../ui/icon.tsx";
import { useOpenDialog } from "../../../ui/open-dialog.ts";
import { QuickSwitcher } from "./quick-switcher.tsx";
import { t } from "./texts.ts";
import "./switcher.css";

const KEYS = "Ctrl K";

export const switcher: Feature = {
  sidebarEntries: [{ rank: 10, barRank: 20, View: SwitcherEntry }],
  background: [{ rank: 70, View: NoteVisits }],
  shortcuts: [
    {
      rank: 10,
      keys: KEYS,
      about: () => t("keys.jump"),
      run: (open) => open(QuickSwitcher),
    },
  ],
};

function SwitcherEntry() {
  const open = useOpenDialog();
  return (
    <button
      type="button"
      className="switch field"
      data-view="search"
      onClick={() => open(QuickSwitcher)}
    >
      <Icon name="search" /> <span>{t("switcher.title")}</span> <kbd>{keyNames(KEYS)}</kbd>
    </button>
  );
}
