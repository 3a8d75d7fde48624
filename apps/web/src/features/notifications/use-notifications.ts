import { useEffect } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { useLoaded } from "../../ui/hooks.ts";
import { wordsOf } from "../../ui/markdown/markdown.tsx";
import { retryImport } from "../../ui/retry-import.ts";
import { goTo, parse, pathOf } from "../../ui/route.ts";
import type { NotifyOptions } from "./notifications.ts";

/** Notifies of new messages in the background, once the code for it has loaded. */
export function useNotifications(): void {
  const chat = useChat();
  const { value: part } = useLoaded(() => retryImport(() => import("./notifications.ts")));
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
