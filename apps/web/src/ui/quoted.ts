import type { Message } from "@parley/client/browser";
import { useEffect, useMemo, useSyncExternalStore } from "react";
import { useChat } from "./chat-context.ts";

/**
 * A message that another refers to. It is fetched unless the caller has it `loaded`. Undefined
 * until then, and null if it is not to be had.
 */
export function useQuoted(
  roomId: number,
  seq: number,
  loaded?: Message,
): Message | null | undefined {
  const chat = useChat();
  const { quotes } = useMemo(() => chat.timeline(roomId), [chat, roomId]);
  const quoted = useSyncExternalStore(quotes.subscribe, () => loaded ?? quotes.of(seq));
  const isMissing = quoted === undefined;
  useEffect(() => {
    if (isMissing) quotes.want(seq);
  }, [quotes, seq, isMissing]);
  return quoted;
}
