// How a feature keeps something in a cached room.
import type { Event, Room } from "@parley/protocol";

export type Change = NonNullable<Event["event"]>;

/**
 * For each kind of event that matters to a feature, the room after it. A rule is pure, and returns
 * the same room if nothing changes. It sees the room before the cache has applied the event itself.
 */
export type RoomRules = {
  readonly [One in Change as One["$case"]]?: Rule<One["value"]>;
};

export type Rule<Value> = (room: Room, value: Value, accountId: number) => Room;
