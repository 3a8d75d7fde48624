import { SidebarEntry } from "../../ui/sidebar-entry.tsx";
import type { Feature } from "../feature.ts";
import { DirectoryDialog } from "./dialogs.ts";
import { t } from "./texts.ts";

export const rooms: Feature = {
  sidebarEntries: [{ rank: 20, View: DirectoryEntry }],
  later: () => import("./later.ts"),
};

function DirectoryEntry() {
  return <SidebarEntry icon="browse" label={t("sidebar.find")} dialog={DirectoryDialog} />;
}
