// Which room stands where in the sidebar.
import { addressedIn, isClosed, type Room, type Sidebar } from "@parley/client/browser";
import { compareNames, isDirect, isUnread, roomName } from "../../ui/format.ts";

export const SECTIONS = ["forYou", "starred", "rooms", "direct"] as const;
export type SectionName = (typeof SECTIONS)[number];

/** The choice that folds a section. "For you" has none. */
export const FOLDS = {
  forYou: undefined,
  starred: "starredFolded",
  rooms: "roomsFolded",
  direct: "directFolded",
} as const;

export interface Listing {
  /** In the order wanted within each section. */
  readonly rooms: readonly Room[];
  readonly sidebar: Sidebar;
  readonly openRoomId: number;
  readonly isDrafted: (roomId: number) => boolean;
}

export interface Sections {
  readonly rows: Readonly<Record<SectionName, readonly Room[]>>;
  /** The rooms that a folded section leaves out. */
  readonly folded: Readonly<Record<SectionName, readonly Room[]>>;
  /** The rooms that are hidden because they are quiet. */
  readonly quiet: readonly Room[];
}

/** Computes each name once, because there may be thousands of rooms. */
export function byName(rooms: readonly Room[], ownId: number): readonly Room[] {
  const named = rooms.map((room) => ({ room, name: roomName(room, ownId) }));
  named.sort((one, other) => compareNames(one.name, other.name));
  return named.map(({ room }) => room);
}

export function byActivity(rooms: readonly Room[], newestMs: ReadonlyMap<number, number>): Room[] {
  const timeOf = ({ id }: Room) => newestMs.get(id) ?? 0;
  return rooms.toSorted((one, other) => timeOf(other) - timeOf(one));
}

/** A direct conversation is listed from its first message until it is closed. */
export function isInUse(room: Room, sidebar: Sidebar): boolean {
  return !isDirect(room) || room.starred || (room.lastSeq > 0 && !isClosed(room, sidebar));
}

const perSection = (): Record<SectionName, Room[]> => ({
  forYou: [],
  starred: [],
  rooms: [],
  direct: [],
});

/**
 * Rooms with something addressed to the user come first, but the open room stays in the section
 * that it had `before`. While `isHeld`, somebody is aiming at a row: then every row stays, and only
 * a new or addressed room is added, at the end of its usual section.
 */
export function arrange(listing: Listing, before?: Sections, isHeld = false): Sections {
  const { rooms, sidebar, openRoomId, isDrafted } = listing;
  const mayStay = ({ id }: Room) => isHeld || id === openRoomId;
  const placed = SECTIONS.flatMap(
    (name) => before?.rows[name].filter(mayStay).map(({ id }) => ({ id, name })) ?? [],
  );
  const isQuiet = (room: Room) => !room.starred && !isUnread(room) && !isDrafted(room.id);
  const was = new Map(placed.map(({ id, name }, at) => [id, { name, at }]));
  const leftOut = before && isHeld ? [before.quiet, ...Object.values(before.folded)].flat() : [];
  const staysOut = new Set(leftOut.map(({ id }) => id));
  const [rows, folded, quiet] = [perSection(), perSection(), [] as Room[]];
  for (const room of rooms) {
    const home = room.starred ? "starred" : isDirect(room) ? "direct" : "rooms";
    const isOpen = room.id === openRoomId;
    const kept = was.get(room.id)?.name;
    if (kept !== undefined) rows[kept === "forYou" ? kept : home].push(room);
    else if (addressedIn(room) > 0) rows[isHeld ? home : "forYou"].push(room);
    else if (isOpen) rows[home].push(room);
    else if (!isInUse(room, sidebar) && !isDrafted(room.id)) continue;
    else if (sidebar[FOLDS[home]]) folded[home].push(room);
    else if ((sidebar.quietHidden && isQuiet(room)) || staysOut.has(room.id)) quiet.push(room);
    else rows[home].push(room);
  }
  rows.forYou.sort((one, other) => Number(isDirect(other)) - Number(isDirect(one)));
  if (isHeld) {
    const placeOf = ({ id }: Room) => was.get(id)?.at ?? was.size;
    for (const name of SECTIONS) rows[name].sort((one, other) => placeOf(one) - placeOf(other));
  }
  return { rows, folded, quiet };
}
