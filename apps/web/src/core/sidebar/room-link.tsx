// There may be thousands of these, so their props are minimal and stable.
import type { Account, Room } from "@parley/client/browser";
import { type MouseEvent, memo, useState, useSyncExternalStore } from "react";
import { draftedRooms } from "../../chat/local-storage.ts";
import { useChat, usePresent } from "../../ui/chat-context.ts";
import { mentionsOf, peerOf, roomName, waitingIn } from "../../ui/format.ts";
import type { Run } from "../../ui/hooks.ts";
import { Icon, IconButton } from "../../ui/icon.tsx";
import { lazyPart } from "../../ui/lazy.tsx";
import { useLongPress } from "../../ui/long-press.ts";
import { MenuPopup } from "../../ui/menu.tsx";
import { linkTo } from "../../ui/route.ts";
import { Handle } from "../people/names.tsx";
import { StatusMark } from "../people/status.tsx";
import { preferenceItems } from "../rooms/preference-items.ts";
import { RoomMark } from "../rooms/room-mark.tsx";
import { t } from "./texts.ts";

const LastWords = lazyPart(async () => (await import("./last-words.tsx")).LastWords);

interface RoomLinkProps {
  readonly room: Room;
  readonly isOpen: boolean;
  readonly isPhone: boolean;
  readonly run: Run;
}

export const RoomLink = memo(function RoomLink(props: RoomLinkProps) {
  const { room, isOpen, isPhone } = props;
  const chat = useChat();
  const isDrafted = () => !isOpen && draftedRooms.has(chat.scope, room.id);
  const hasDraft = useSyncExternalStore(draftedRooms.subscribe, isDrafted);
  const name = roomName(room, chat.accountId);
  const { star, mute } = preferenceItems(chat.client, props);
  const [anchor, setAnchor] = useState<Element | null>();
  const openMenu = (event: MouseEvent) => {
    event.preventDefault();
    setAnchor(event.currentTarget.firstElementChild);
  };
  const longPress = useLongPress(setAnchor);
  const peer = peerOf(room);
  const isMarked = room.markedSeq > 0;
  return (
    // biome-ignore lint/a11y/useSemanticElements: see the list
    <div role="listitem" className="room-line" onContextMenu={openMenu}>
      <a
        {...linkTo(room.id)}
        {...longPress}
        aria-current={isOpen ? "page" : undefined}
        className={waitingIn(room) > 0 || isMarked ? "room unread" : "room"}
      >
        <RoomMark room={room} />
        {peer ? (
          <PeerName peer={peer} name={name} />
        ) : (
          <bdi className="name" title={room.group && name}>
            {name}
          </bdi>
        )}
        {room.muted && (
          <span className="muted" title={t("sidebar.muted")}>
            <Icon name="bellOff" />
            <span className="sr-only">{t("sidebar.mutedWord")}</span>
          </span>
        )}
        {hasDraft && (
          <span className="muted" title={t("sidebar.draft")}>
            <Icon name="edit" />
            <span className="sr-only"> {t("sidebar.draft")}</span>
          </span>
        )}
        <Badge room={room} />
        {isPhone && room.lastSeq > 0 && <LastWords roomId={room.id} peerId={peer?.id} />}
      </a>
      <IconButton
        icon="star"
        className="star"
        label={t("sidebar.star", { room: name })}
        aria-pressed={room.starred}
        title={star.label}
        onClick={star.onSelect}
      />
      {anchor && (
        <MenuPopup
          label={t("room.more")}
          items={[star, mute]}
          anchor={anchor}
          onClose={() => setAnchor(undefined)}
        />
      )}
    </div>
  );
});

/** Mentions win over unread messages, and those over a mark. */
function Badge({ room }: { readonly room: Room }) {
  const mentions = mentionsOf(room);
  const count = mentions || waitingIn(room);
  if (count === 0 && room.markedSeq === 0) return null;
  const plain = t(count > 0 ? "sidebar.unreadOf" : "sidebar.markedWord");
  return (
    <span className={mentions > 0 ? "badge mention" : "badge"} data-count={count}>
      {mentions > 0 && "@"}
      {count > 99 ? "99+" : count || <span aria-hidden="true">•</span>}
      <span className="sr-only"> {mentions > 0 ? t("sidebar.mentionsOf", { count }) : plain}</span>
    </span>
  );
}

/** Separate, so that only direct messages subscribe to presence. */
function PeerName({ peer, name }: { readonly peer: Account; readonly name: string }) {
  const present = usePresent(peer);
  return (
    <>
      <bdi className="name">
        {name}
        <Handle account={peer} />
      </bdi>
      <StatusMark account={peer} />
      {present?.online && <span className="sr-only"> {t("presence.online")}</span>}
    </>
  );
}
