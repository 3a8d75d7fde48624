import type { ParleyClient, Room } from "@parley/client/browser";

const PAGES_MAX = 20;

/** Rooms the user could join. Servers bound each scan, so an empty page may not be the last. */
export async function publicRooms(client: ParleyClient): Promise<Room[]> {
  const rooms: Room[] = [];
  let pageToken = "";
  for (let pages = 0; pages < PAGES_MAX; pages += 1) {
    const page = await client.call("listRooms", { public: true, pageToken });
    rooms.push(...page.rooms);
    pageToken = page.nextPageToken;
    if (pageToken === "") break;
  }
  return rooms;
}
