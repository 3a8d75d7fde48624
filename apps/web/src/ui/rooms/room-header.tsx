import { t } from "../../text/t.ts";
import { serverNowMs, useChat, usePresent } from "../common/chat-context.ts";
import { isDirect, plainName, presenceText, roomName } from "../common/format.ts";
import { Icon, IconButton } from "../common/icon.tsx";
import { useOpenDialog } from "../common/open-dialog.ts";
import { goTo } from "../common/route.ts";
import type { RoomPartProps } from "./members-dialog.tsx";
import { RoomMark } from "./room-mark.tsx";

export function RoomHeader({ room, run }: RoomPartProps) {
  const chat = useChat();
  const open = useOpenDialog();
  const { id: roomId, muted, memberCount } = room;
  const peer = usePresent(room.peer);
  const presence = peer && peer.id !== chat.accountId ? presenceText(peer, serverNowMs(chat)) : "";
  const topic = room.topic === "" ? undefined : plainName(room.topic);
  return (
    <header>
      <IconButton icon="back" label={t("room.back")} className="back" onClick={() => goTo(0)} />
      <h1>
        <RoomMark room={room} />
        <bdi>{roomName(room, chat.accountId)}</bdi>
      </h1>
      <p className="topic" title={topic}>
        <bdi>{isDirect(room) ? presence : topic}</bdi>
      </p>
      <IconButton
        icon={muted ? "bellOff" : "bell"}
        label={t("room.mute")}
        aria-pressed={muted}
        title={t(muted ? "room.muteOn" : "room.muteOff")}
        onClick={() => run(() => chat.client.call("setRoomPreference", { roomId, muted: !muted }))}
      />
      <IconButton
        icon="search"
        label={t("room.search")}
        title={t("room.searchHere")}
        onClick={() => open("search-here")}
      />
      <IconButton icon="pin" label={t("room.pins")} onClick={() => open("pins")} />
      <IconButton
        icon="help"
        label={t("room.shortcuts")}
        className="for-keyboards"
        onClick={() => open("shortcuts")}
      />
      {!isDirect(room) && (
        <button
          type="button"
          className="icon-button members"
          aria-label={t("room.members", { count: memberCount })}
          title={t("room.membersHint")}
          onClick={() => open("members")}
        >
          <Icon name="people" /> {memberCount}
        </button>
      )}
    </header>
  );
}
