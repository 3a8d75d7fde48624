// There may be thousands of these, so their props are minimal and stable.
import type { Account, Room } from "@parley/client/browser";
import { memo } from "react";
import { t } from "../../text/t.ts";
import { useChat, usePresent } from "../common/chat-context.ts";
import { isDirect, mentionsOf, roomName, unreadOf, waitingIn } from "../common/format.ts";
import type { Run } from "../common/hooks.ts";
import { Icon } from "../common/icon.tsx";
import { Button } from "../common/parts.tsx";
import { linkTo } from "../common/route.ts";
import { Face } from "../people/avatar.tsx";
import { RoomMark } from "../rooms/room-mark.tsx";

interface RoomLinkProps {
  readonly room: Room;
  readonly isOpen: boolean;
  readonly run: Run;
}

export const RoomLink = memo(function RoomLink({ room, isOpen, run }: RoomLinkProps) {
  const chat = useChat();
  const name = roomName(room, chat.accountId);
  const unread = room.muted ? 0 : unreadOf(room);
  const mentions = mentionsOf(room);
  const toggled = { roomId: room.id, starred: !room.starred };
  const isMarked = room.markedSeq > 0;
  return (
    // biome-ignore lint/a11y/useSemanticElements: see the list
    <div role="listitem" className={room.starred ? "room-line starred" : "room-line"}>
      <a
        {...linkTo(room.id)}
        aria-current={isOpen ? "page" : undefined}
        className={waitingIn(room) > 0 || isMarked ? "room unread" : "room"}
      >
        {isDirect(room) ? (
          <PeerName peer={room.peer} name={name} />
        ) : (
          <>
            <RoomMark room={room} />
            <bdi className="name">{name}</bdi>
          </>
        )}
        {room.muted && (
          <span className="muted" title={t("sidebar.muted")}>
            <Icon name="bellOff" />
            <span className="sr-only">{t("sidebar.mutedWord")}</span>
          </span>
        )}
        {isMarked && unread === 0 && (
          <span className="badge" title={t("sidebar.marked")}>
            <span aria-hidden="true">•</span>
            <span className="sr-only"> {t("sidebar.markedWord")}</span>
          </span>
        )}
        {mentions > 0 && (
          <span className="badge mention">
            @{mentions > 99 ? "99+" : mentions}
            <span className="sr-only"> {t("sidebar.mentionsOf", { count: mentions })}</span>
          </span>
        )}
        {unread > 0 && (
          <span className="badge">
            {unread > 99 ? "99+" : unread}
            <span className="sr-only"> {t("sidebar.unreadOf")}</span>
          </span>
        )}
      </a>
      <Button
        label={room.starred ? "★" : "☆"}
        className="quiet star"
        aria-label={t("sidebar.star", { room: name })}
        aria-pressed={room.starred}
        title={t(room.starred ? "sidebar.starOn" : "sidebar.starOff")}
        onClick={() => run(() => chat.client.call("setRoomPreference", toggled))}
      />
    </div>
  );
});

/** Separate, so that only direct messages subscribe to presence. */
function PeerName({ peer, name }: { readonly peer: Account | undefined; readonly name: string }) {
  const present = usePresent(peer);
  return (
    <>
      <Face account={present} />
      <bdi className="name">{name}</bdi>
      {present?.online && <span className="sr-only"> {t("presence.online")}</span>}
    </>
  );
}
