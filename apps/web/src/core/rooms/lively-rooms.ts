import type { ParleyClient, Room } from "@parley/client/browser";
import { publicRooms } from "./public-rooms.ts";

export const GENERAL = "general";

/** Public rooms, the best for a newcomer first: #general if it is used, then by activity. */
export async function livelyRooms(client: ParleyClient): Promise<readonly Room[]> {
  const rooms = await publicRooms(client);
  const isHome = (room: Room) => Number(room.name === GENERAL && room.lastSeq > 0);
  // People count for more than messages, so that a bot's log does not win.
  const life = (room: Room) => room.memberCount * Math.log1p(Math.min(room.lastSeq, 100));
  return rooms.toSorted((one, other) => isHome(other) - isHome(one) || life(other) - life(one));
}

/** Returns the room's id, or 0 if no public room has messages. */
export async function joinLiveliest(client: ParleyClient): Promise<number> {
  const [room] = await livelyRooms(client);
  if (!room?.lastSeq) return 0;
  await client.call("joinRoom", { roomId: room.id });
  return room.id;
}
