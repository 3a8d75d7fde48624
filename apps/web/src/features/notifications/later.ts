import { useEffect } from "react";
import type { LaterAdditions } from "../../core/feature.ts";
import { useChat } from "../../ui/chat-context.ts";
import { wordsOf } from "../../ui/markdown/markdown.tsx";
import { goTo, parse as parseRoute, pathOf } from "../../ui/route.ts";
import { type NotifyOptions, notifyOf } from "./notifications.ts";
import { NotifyPrompt } from "./notify-prompt.tsx";
import { NotifyChoice, QuietChoice } from "./notify-settings.tsx";
import { keepPushing } from "./push.ts";

export const additions: LaterAdditions = {
  background: [{ rank: 20, View: Notifier }],
  banners: [{ rank: 20, View: NotifyPrompt }],
  settings: [
    { rank: 50, group: "privacy", View: NotifyChoice },
    { rank: 60, group: "privacy", View: QuietChoice },
  ],
};

function Notifier() {
  const chat = useChat();
  useEffect(() => notifyOf(chat, OPTIONS), [chat]);
  useEffect(() => keepPushing(chat), [chat]);
  return null;
}

const OPTIONS: NotifyOptions = {
  wordsOf: (message) => (message.body === "" ? `📎 ${wordsOf(message)}` : wordsOf(message)),
  pathOf: ({ roomId, seq, threadRootSeq }) => pathOf({ roomId, seq, thread: threadRootSeq }),
  open: (path) => {
    const { roomId, seq, thread } = parseRoute(path);
    goTo(roomId, seq, thread);
  },
};
