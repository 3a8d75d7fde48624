// The threads that an account follows. Each room lists its own.
import type { FollowedThread, Room } from "@parley/protocol";
import type { RoomRules } from "../shared/room-rule.ts";

export const THREADS: RoomRules = {
  threadMarker: (room, { following, thread }) =>
    thread === undefined ? room : withThread(room, thread, following),
};

/** The account's state in a thread, if it follows it. */
export function followedThread(room: Room, threadRootSeq: number): FollowedThread | undefined {
  return room.threads.find((thread) => thread.threadRootSeq === threadRootSeq);
}

/** The room with the thread's new state, or without the thread if it is no longer followed. */
export function withThread(room: Room, thread: FollowedThread, following: boolean): Room {
  const others = room.threads.filter((one) => one.threadRootSeq !== thread.threadRootSeq);
  return { ...room, threads: following ? [...others, thread] : others };
}
