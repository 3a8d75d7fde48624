// Two questions that the cache and the features both ask.
import type { Account, Event, Room } from "@parley/protocol";

/** The room that an event is about; 0 = none. */
export function roomOf(event: Event): number {
  const change = event.event;
  if (change?.$case === "roomChanged") return change.value.id;
  if (change?.$case === "roomReset") return change.value.room?.id ?? 0;
  return change !== undefined && "roomId" in change.value ? change.value.roomId : 0;
}

/** The people after whom a direct room is named: its peer, or the rest of its group. */
export function othersIn({ group, peer }: Room): readonly Account[] {
  return group?.others ?? (peer ? [peer] : []);
}
