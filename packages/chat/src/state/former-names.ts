// A room keeps its last names, so that `#name` in an old message still leads to it.
import { type FormerNames, LIMITS } from "@parley/protocol";
import { isPublic } from "./access.ts";
import type { ApplyContext } from "./context.ts";
import type { MemberRow, RoomRow } from "./tables.ts";

/** Stored as JSON. Only members who joined before `privateRevision` may know it; 0 = anybody. */
type Retired = [name: string, untilMs: number, privateRevision: number];

function retiredNames({ formerNames }: RoomRow): Retired[] {
  return formerNames === "" ? [] : JSON.parse(formerNames);
}

/** The room's `formerNames` once its present name is replaced. */
export function withNameRetired({ dateMs, revision }: ApplyContext, room: RoomRow): string {
  const latest: Retired = [room.name, dateMs, isPublic(room) ? 0 : revision];
  return JSON.stringify([...retiredNames(room), latest].slice(-LIMITS.formerNamesMax));
}

export function isPastPublic(room: RoomRow): boolean {
  return retiredNames(room).every(([, , privateRevision]) => privateRevision === 0);
}

/** Opening the room or its history reveals no names: it may have been renamed to hide one. */
export function formerNamesFor(room: RoomRow, viewer?: MemberRow): FormerNames | undefined {
  const joined = viewer?.joinedRevision ?? Number.POSITIVE_INFINITY;
  const names = retiredNames(room)
    .filter(([, , privateRevision]) => privateRevision === 0 || joined < privateRevision)
    .map(([name, untilMs]) => ({ name, untilMs }));
  return names.length === 0 ? undefined : { names };
}
