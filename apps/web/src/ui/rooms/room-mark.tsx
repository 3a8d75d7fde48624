import { type Room, RoomVisibility } from "@parley/client/browser";
import { isDirect } from "../common/format.ts";
import { Icon } from "../common/icon.tsx";

/** The sign before a room's name. Without a room it stands for a new direct message. */
export function RoomMark({ room }: { readonly room?: Room | undefined }) {
  const sign = room === undefined || isDirect(room) ? "@" : "#";
  return (
    <span className="mark" aria-hidden="true">
      {room?.visibility === RoomVisibility.ROOM_VISIBILITY_PRIVATE ? <Icon name="lock" /> : sign}
    </span>
  );
}
