// What an account has chosen for a room: a star, silence, a mark to come back to.
import type { RoomRules } from "../shared/room-rule.ts";

export const ROOM_PREFERENCES: RoomRules = {
  roomPreference: (room, { starred, muted, markedSeq }) => ({ ...room, starred, muted, markedSeq }),
};
