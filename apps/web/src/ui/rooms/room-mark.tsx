import { type Room, RoomVisibility } from "@parley/client/browser";
import { usePresent } from "../common/chat-context.ts";
import { peerOf } from "../common/format.ts";
import { Icon } from "../common/icon.tsx";
import { Face, Faces } from "../people/avatar.tsx";

/** The sign or the faces before a room's name. */
export function RoomMark({ room }: { readonly room: Room }) {
  if (room.group) return <Faces accounts={room.group.others} />;
  if (room.peer) return <PeerFace room={room} />;
  return (
    <span className="mark" aria-hidden="true">
      {room.visibility === RoomVisibility.ROOM_VISIBILITY_PRIVATE ? <Icon name="lock" /> : "#"}
    </span>
  );
}

/** Separate, so that only direct messages subscribe to presence. */
function PeerFace({ room }: { readonly room: Room }) {
  const peer = usePresent(peerOf(room));
  return peer && <Face account={peer} />;
}
