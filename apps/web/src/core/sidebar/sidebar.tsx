import { brand } from "../../chat/team.ts";
import { useChat } from "../../ui/chat-context.ts";
import { useAction, useIsPhone, useStore } from "../../ui/hooks.ts";
import { IconButton } from "../../ui/icon.tsx";
import { memo } from "../../ui/in-language.tsx";
import { lazyPart } from "../../ui/lazy.tsx";
import { useMenu } from "../../ui/menu.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { Alert } from "../../ui/parts.tsx";
import { skipToContent } from "../../ui/regions.ts";
import { Added, useAdded } from "../additions.tsx";
import { Avatar } from "../people/avatar.tsx";
import { useName } from "../people/names.tsx";
import { PhoneBar } from "./phone-bar.tsx";
import { RoomList } from "./room-list.tsx";
import { t } from "./texts.ts";

const SidebarMenu = lazyPart(async () => (await import("./menus.tsx")).SidebarMenu);
const Settings = lazyPart(
  async () => (await import("../settings/settings-dialog.tsx")).SettingsDialog,
);

/** Memoized, so that opening a dialog does not re-render every room. */
export const Sidebar = memo(function Sidebar({ openRoomId }: { readonly openRoomId: number }) {
  const { run, problem, dismiss } = useAction();
  const isPhone = useIsPhone();
  const team = useStore(brand);
  const menu = useMenu();
  const entries = useAdded("sidebarEntries").filter(({ barRank }) => !(isPhone && barRank));
  return (
    <nav className="sidebar" aria-label={t("sidebar.label")}>
      {/* biome-ignore lint/a11y/useValidAnchor: following it would add a history entry */}
      <a className="skip sr-only for-keyboards" href="#content" onClick={skipToContent}>
        {t("sidebar.skip")}
      </a>
      <p className="brand">
        <img src={team.logo} alt="" width="22" height="22" /> <bdi>{team.name}</bdi>
        <IconButton icon="more" label={t("sidebar.options")} {...menu.button} />
      </p>
      {menu.popup && <SidebarMenu run={run} {...menu.popup} />}
      <header>
        {entries.map(({ rank, View }) => (
          <View key={rank} />
        ))}
      </header>
      <RoomList openRoomId={openRoomId} run={run} />
      <footer>
        <Alert text={problem} onDismiss={dismiss} />
        <Added to="sidebarFooter" />
        <Me />
      </footer>
      {isPhone && <PhoneBar />}
    </nav>
  );
});

function Me() {
  const open = useOpenDialog();
  const { accountId, signIn } = useChat();
  const name = useName(accountId, signIn.username);
  return (
    <div className="me">
      <Avatar id={accountId} name={name} />
      <div>
        <bdi>{name}</bdi>
        <Added to="underOwnName" />
      </div>
      <Added to="besideOwnName" />
      <IconButton
        icon="settings"
        label={t("sidebar.account")}
        title={t("sidebar.accountHint")}
        onClick={() => open(Settings)}
      />
    </div>
  );
}
