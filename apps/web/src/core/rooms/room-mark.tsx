import { type Room, RoomVisibility } from "@parley/client/browser";
import { Icon } from "../../ui/icon.tsx";
import { Face, Faces } from "../people/avatar.tsx";

/** The sign or the faces before a room's name. */
export function RoomMark({ room }: { readonly room: Room }) {
  if (room.group) return <Faces accounts={room.group.others} />;
  if (room.peer) return <Face account={room.peer} />;
  return (
    <span className="mark" aria-hidden="true">
      {room.visibility === RoomVisibility.ROOM_VISIBILITY_PRIVATE ? <Icon name="lock" /> : "#"}
    </span>
  );
}
