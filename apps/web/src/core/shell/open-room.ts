import type { Room } from "@parley/client/browser";
import { useEffect } from "react";
import { useChat, useRooms } from "../../ui/chat-context.ts";
import { useOtherRoom } from "../rooms/other-rooms.ts";

/** The room in the address: one of the user's, or a public one that they only visit. */
export function useOpenRoom(roomId: number): { room: Room | undefined; isLoading: boolean } {
  const chat = useChat();
  const { rooms, loaded } = useRooms();
  const own = rooms.find(({ id }) => id === roomId);
  const otherId = own === undefined && loaded ? roomId : 0;
  const other = useOtherRoom(otherId);
  const visitedId = other?.id;
  useEffect(() => (visitedId ? () => chat.endVisit(visitedId) : undefined), [chat, visitedId]);
  return { room: own ?? other ?? undefined, isLoading: otherId > 0 && other === undefined };
}
