import { type Room, RoomRole, SINCE_0_4_0 } from "@parley/client/browser";
import { useIsGuest, useSupport } from "../../ui/chat-context.ts";

/** The room with the role that counts for managing it. A guest manages none, whatever its role. */
export function useAuthority(room: Room): Room {
  const isGuest = useIsGuest();
  const mayGuestsManage = useSupport(SINCE_0_4_0) === "unsupported";
  const role = RoomRole.ROOM_ROLE_MEMBER;
  return isGuest && !mayGuestsManage && room.role > role ? { ...room, role } : room;
}
