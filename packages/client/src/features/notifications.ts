// Which messages cause a notification.
import { isNotable, type Message, type Room, RoomVisibility } from "@parley/protocol";
import { followedThread } from "./threads.ts";

/** `mentions` includes direct messages. */
export type Notify = "none" | "mentions" | "all";

/** Older messages, such as those sent while the device slept, only count as unread. */
const AGE_MS_MAX = 60_000;

export interface Noticed {
  readonly message: Message;
  /** Undefined = the account is not in it. */
  readonly room: Room | undefined;
  readonly accountId: number;
  /** By the servers' clock; milliseconds since the Unix epoch. */
  readonly nowMs: number;
}

/** Whether to notify. A muted room needs a mention; a thread, following or a mention by name. */
export function isToldOf(choice: Notify, { message, room, accountId, nowMs }: Noticed): boolean {
  if (choice === "none" || room === undefined) return false;
  if (nowMs - message.sentAtMs > AGE_MS_MAX) return false;
  return isNotable(message, {
    accountId,
    wantsAll: choice === "all",
    isDirect: room.visibility === RoomVisibility.ROOM_VISIBILITY_DIRECT,
    isMuted: room.muted,
    followsThread: () => followedThread(room, message.threadRootSeq) !== undefined,
  });
}
