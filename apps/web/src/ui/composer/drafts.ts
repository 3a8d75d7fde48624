import { useSyncExternalStore } from "react";
import { draftedRooms } from "../../chat/saved.ts";
import { useChat } from "../common/chat-context.ts";

/** Whether the room or one of its threads has unsent text or files, in any tab. */
export function useHasDraft(roomId: number): boolean {
  const { scope } = useChat();
  return useSyncExternalStore(draftedRooms.subscribe, () => draftedRooms.has(scope, roomId));
}
