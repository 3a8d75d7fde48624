import type { ParleyClient, Room } from "@parley/client/browser";
import { loadPages } from "../../chat/pages.ts";

const PAGES_MAX = 20;

/** Rooms the user could join. Servers bound each scan, so an empty page may not be the last. */
export async function publicRooms(client: ParleyClient): Promise<Room[]> {
  const ask = (pageToken: string) => client.call("listRooms", { public: true, pageToken });
  return (await loadPages(PAGES_MAX, ask)).flatMap(({ rooms }) => rooms);
}
