// Searches the messages of all of one's rooms, or of the open one.

import type { Feature } from "../../core/feature.ts";
import { IconButton } from "../../ui/icon.tsx";
import { hasCtrl, isTyping } from "../../ui/keyboard.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { type OpenDialog, useOpenDialog } from "../../ui/open-dialog.ts";
import { SidebarEntry } from "../../ui/sidebar-entry.tsx";
import { t } from "./texts.ts";
import "./search.css";

const Search = lazyPart(async () => (await import("./search-dialog.tsx")).SearchDialog);
const SearchHere = lazyPart(async () => (await import("./search-dialog.tsx")).RoomSearchDialog);

const searchHere = (open: OpenDialog) => open(SearchHere, { isOfRoom: true });

export const search: Feature = {
  sidebarEntries: [{ rank: 30, View: SearchEntry }],
  roomButtons: [{ rank: 10, View: SearchButton }],
  shortcuts: [
    {
      rank: 20,
      keys: "Ctrl Shift F",
      about: t("keys.search"),
      matches: (event) => hasCtrl(event) && event.shiftKey && event.code === "KeyF",
      run: (open) => open(Search),
    },
  ],
  listShortcuts: [
    {
      rank: 110,
      keys: "/",
      about: t("room.searchHere"),
      matches: ({ key, target }) => key === "/" && target !== null && !isTyping(target),
      run: (open, list) => {
        if (list?.threadRootSeq === 0) searchHere(open);
      },
    },
  ],
  later: () => import("./later.ts"),
};

function SearchEntry() {
  return <SidebarEntry icon="search" label={t("sidebar.search")} dialog={Search} />;
}

function SearchButton() {
  const open = useOpenDialog();
  return (
    <IconButton
      icon="search"
      label={t("room.search")}
      title={t("room.searchHere")}
      onClick={() => searchHere(open)}
    />
  );
}
