import { useEffect } from "react";
import type { NotifyOptions } from "../../chat/notifications.ts";
import { useChat } from "../common/chat-context.ts";
import { useLoaded } from "../common/hooks.ts";
import { retryImport } from "../common/retry-import.ts";
import { goTo, parse, pathOf } from "../common/route.ts";
import { wordsOf } from "../markdown/markdown.tsx";

/** Notifies of new messages in the background, once the code for it has loaded. */
export function useNotifications(): void {
  const chat = useChat();
  const { value: part } = useLoaded(() => retryImport(() => import("../../chat/notifications.ts")));
  useEffect(() => part?.notifyOf(chat, OPTIONS), [chat, part]);
  useEffect(() => part?.keepPushing(chat), [chat, part]);
}

const OPTIONS: NotifyOptions = {
  wordsOf: (message) => (message.body === "" ? `📎 ${wordsOf(message)}` : wordsOf(message)),
  pathOf: ({ roomId, seq, threadRootSeq }) => pathOf({ roomId, seq, thread: threadRootSeq }),
  open: (path) => {
    const { roomId, seq, thread } = parse(path);
    goTo(roomId, seq, thread);
  },
};
