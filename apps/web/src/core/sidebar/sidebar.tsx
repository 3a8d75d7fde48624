import type { Room } from "@parley/client/browser";
import { memo, type ReactNode, useMemo } from "react";
import type { Chat } from "../../chat/chat.ts";
import { draftedRooms } from "../../chat/local-storage.ts";
import { HealthPill } from "../../features/cluster/health-pill.tsx";
import { keepQuiet, QUIET_ALWAYS, quietUntil } from "../../features/notifications/notify-choice.ts";
import { keyNames } from "../../text/keys.ts";
import { t } from "../../text/t.ts";
import { useAccount, useChat, useIsUpgraded, useRooms, useShown } from "../../ui/chat-context.ts";
import { compareNames, isDirect, momentName, peerOf, roomName, unreadOf } from "../../ui/format.ts";
import { type Run, useAction, useIsPhone, useStore } from "../../ui/hooks.ts";
import { Icon, IconButton, type IconName } from "../../ui/icon.tsx";
import { type Dialog, useOpenDialog } from "../../ui/open-dialog.ts";
import { Alert, Button, QuietButton } from "../../ui/parts.tsx";
import { Avatar } from "../people/avatar.tsx";
import { useName } from "../people/names.tsx";
import { statusText, useStatus } from "../people/status.tsx";
import { RoomLink } from "./room-link.tsx";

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
  return (
    <nav className="sidebar" aria-label={t("sidebar.label")}>
      <p className="brand">
        <img src="/icon.svg" alt="" width="22" height="22" /> {t("app.name")}
      </p>
      <Places />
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
          <IconButton icon="plus" label={t("sidebar.newRoom")} onClick={() => open("new-room")} />
        </Section>
        <Section title={t("sidebar.direct")} rooms={direct} {...common}>
          <IconButton icon="plus" label={t("group.new")} onClick={() => open("new-message")} />
        </Section>
      </div>
      <footer>
        <Alert text={problem} onDismiss={dismiss} />
        <QuietLine />
        <HealthPill onOpen={() => open("cluster")} />
        <Me />
      </footer>
    </nav>
  );
});

function Places() {
  const open = useOpenDialog();
  const isUpgraded = useIsUpgraded();
  const place = (dialog: Dialog, icon: IconName, label: string) => (
    <button type="button" className="switch" onClick={() => open(dialog)}>
      <Icon name={icon} /> <span>{label}</span>
    </button>
  );
  return (
    <header>
      <button type="button" className="switch field" onClick={() => open("switcher")}>
        <Icon name="forward" /> <span>{t("sidebar.jump")}</span> <kbd>{keyNames("Ctrl K")}</kbd>
      </button>
      {place("directory", "browse", t("sidebar.find"))}
      {place("search", "search", t("sidebar.search"))}
      {isUpgraded && place("saved", "bookmark", t("saved.mark"))}
    </header>
  );
}

function Me() {
  const open = useOpenDialog();
  const { accountId, signIn } = useChat();
  const name = useName(accountId, signIn.username);
  const status = useStatus(useAccount(accountId));
  const isUpgraded = useIsUpgraded();
  return (
    <div className="me">
      <Avatar id={accountId} name={name} />
      <div>
        <bdi>{name}</bdi>
        {isUpgraded && (
          <Button
            label={status ? statusText(status) : t("status.set")}
            title={t("status.set")}
            dir="auto"
            onClick={() => open("status")}
          />
        )}
      </div>
      <IconButton
        icon="settings"
        label={t("sidebar.account")}
        title={t("sidebar.accountHint")}
        onClick={() => open("settings")}
      />
      <IconButton icon="leave" label={t("sidebar.signOut")} onClick={() => open("sign-out")} />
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

function QuietLine() {
  const untilMs = useStore(quietUntil);
  if (untilMs === 0) return null;
  return (
    <p className="me do-not-disturb">
      <span>
        <Icon name="bellOff" />{" "}
        {untilMs === QUIET_ALWAYS
          ? t("sidebar.quiet")
          : t("sidebar.quietUntil", { when: momentName(untilMs, Date.now()) })}
      </span>
      <span className="spacer" />
      <QuietButton label={t("sidebar.quietEnd")} onClick={() => keepQuiet(undefined)} />
    </p>
  );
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
