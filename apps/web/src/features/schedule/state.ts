import { type LaterItem, LaterList, SINCE_0_3_0 } from "@parley/client/browser";
import { perChat } from "../../chat/per-chat.ts";
import { useChat, useClient } from "../../ui/chat-context.ts";
import { useStore } from "../../ui/hooks.ts";

/** It loads the whole list at each change, so it may start late. */
export const laterOf = perChat(({ client, sync }) => new LaterList(client, sync));

/** Undefined until they are loaded. */
export const useLater = (): readonly LaterItem[] | undefined => useStore(laterOf(useChat()));

export const useHasLater = (): boolean =>
  useClient(({ stateVersion }) => stateVersion >= SINCE_0_3_0);

export const isDue = ({ dueRevision }: LaterItem): boolean => dueRevision > 0;
