import type { Room } from "@parley/client/browser";
import { memo, type ReactNode, useMemo } from "react";
import type { Chat } from "../../chat/chat.ts";
import { draftedRooms } from "../../chat/local-storage.ts";
import { useChat, useRooms, useShown } from "../../ui/chat-context.ts";
import { compareNames, isDirect, peerOf, roomName, unreadOf } from "../../ui/format.ts";
import { type Run, useAction, useIsPhone } from "../../ui/hooks.ts";
import { IconButton } from "../../ui/icon.tsx";
import { lazyPart } from "../../ui/lazy.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { Alert } from "../../ui/parts.tsx";
import { Added, useAdded } from "../additions.tsx";
import { Avatar } from "../people/avatar.tsx";
import { useName } from "../people/names.tsx";
import { NewRoomDialog } from "../rooms/dialogs.ts";
import { PhoneBar } from "./phone-bar.tsx";
import { RoomLink } from "./room-link.tsx";
import { t } from "./texts.ts";

const NewMessage = lazyPart(async () => (await import("../people/new-message.tsx")).NewMessage);
const Settings = lazyPart(
  async () => (await import("../settings/settings-dialog.tsx")).SettingsDialog,
);
const SignOut = lazyPart(async () => (await import("../sign-in/sign-out.tsx")).SignOut);

/** Computes each name once, because there may be thousands of rooms. */
function byName(rooms: readonly Room[], ownId: number): readonly Room[] {
  const named = rooms.map((room) => ({ room, name: roomName(room, ownId) }));
  named.sort((one, other) => compareNames(one.name, other.name));
  return named.map(({ room }) => room);
}

/** Memoized, so that opening a dialog does not re-render every room. */
export const Sidebar = memo(function Sidebar({ openRoomId }: { readonly openRoomId: number }) {
  const open = useOpenDialog();
  const chat = useChat();
  const { rooms } = useRooms();
  const { run, problem, dismiss } = useAction();
  const sorted = useMemo(() => byName(rooms, chat.accountId), [rooms, chat.accountId]);
  const starred = sorted.filter((room) => room.starred);
  const isInUse = ({ id, lastSeq }: Room) =>
    lastSeq > 0 || id === openRoomId || draftedRooms.has(chat.scope, id);
  const direct = sorted.filter((room) => isDirect(room) && !room.starred && isInUse(room));
  const others = sorted.filter((room) => !isDirect(room) && !room.starred);
  useShown(rooms.flatMap((room) => peerOf(room)?.id ?? []));
  const hasUnread = rooms.some((room) => unreadOf(room) > 0 || room.markedSeq > 0);
  const common = { openRoomId, run, isPhone: useIsPhone() };
  const entries = useAdded("sidebarEntries");
  return (
    <nav className="sidebar" aria-label={t("sidebar.label")}>
      <p className="brand">
        <img src="/icon.svg" alt="" width="22" height="22" /> {t("app.name")}
      </p>
      <header>
        {entries.map(
          ({ rank, barRank, View }) => !(common.isPhone && barRank) && <View key={rank} />,
        )}
      </header>
      <div className="lists">
        <Section title={t("sidebar.starred")} rooms={starred} {...common} />
        <Section title={t("sidebar.rooms")} rooms={others} {...common}>
          {hasUnread && (
            <IconButton
              icon="checkAll"
              label={t("sidebar.markAllRead")}
              onClick={() => markAllRead(chat, rooms)}
            />
          )}
          <IconButton
            icon="plus"
            label={t("sidebar.newRoom")}
            onClick={() => open(NewRoomDialog)}
          />
        </Section>
        <Section title={t("sidebar.direct")} rooms={direct} {...common}>
          <IconButton
            icon="plus"
            label={t("sidebar.newMessage")}
            onClick={() => open(NewMessage)}
          />
        </Section>
      </div>
      <footer>
        <Alert text={problem} onDismiss={dismiss} />
        <Added to="sidebarFooter" />
        <Me />
      </footer>
      {common.isPhone && <PhoneBar />}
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
      <IconButton
        icon="settings"
        label={t("sidebar.account")}
        title={t("sidebar.accountHint")}
        onClick={() => open(Settings)}
      />
      <IconButton icon="leave" label={t("sidebar.signOut")} onClick={() => open(SignOut)} />
    </div>
  );
}

function markAllRead(chat: Chat, rooms: readonly Room[]): void {
  for (const room of rooms) {
    if (room.unreadCount > 0) chat.reads.seen(room.id, room.lastSeq);
    for (const { threadRootSeq, unreadCount } of room.threads) {
      if (unreadCount > 0) chat.reads.seen(room.id, room.lastSeq, threadRootSeq);
    }
    chat.unmark(room);
  }
}

interface SectionProps {
  readonly title: string;
  readonly rooms: readonly Room[];
  readonly openRoomId: number;
  readonly isPhone: boolean;
  readonly run: Run;
  /** Header buttons. A section that has them is shown even when empty. */
  readonly children?: ReactNode;
}

/** The browser lays out only the groups that are visible. */
const GROUP_SIZE = 32;

function Section({ title, rooms, openRoomId, children, ...rest }: SectionProps) {
  if (rooms.length === 0 && children === undefined) return null;
  return (
    <section>
      <header>
        <h2>{title}</h2>
        {children}
      </header>
      {/* biome-ignore lint/a11y/useSemanticElements: a <ul> holds nothing but items */}
      <div role="list">
        {groups(rooms).map((group, at) => (
          <div
            // biome-ignore lint/suspicious/noArrayIndexKey: groups are positional
            key={at}
            role="none"
            className="room-group"
            style={{
              containIntrinsicBlockSize: `auto ${(rest.isPhone ? 4 : 2) * group.length}rem`,
            }}
          >
            {group.map((room) => (
              <RoomLink key={room.id} room={room} isOpen={room.id === openRoomId} {...rest} />
            ))}
          </div>
        ))}
      </div>
    </section>
  );
}

function groups(rooms: readonly Room[]): readonly (readonly Room[])[] {
  const count = Math.ceil(rooms.length / GROUP_SIZE);
  return Array.from({ length: count }, (_, at) =>
    rooms.slice(at * GROUP_SIZE, (at + 1) * GROUP_SIZE),
  );
}
