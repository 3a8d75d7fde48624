// Replies to a message, in a panel beside its room.

import type { Feature } from "../../../core/feature.ts";
import { lazyPart } from "../../../ui/lazy.tsx";
import { goTo } from "../../../ui/route.ts";
import { t } from "./texts.ts";
import { Replies } from "./thread-links.tsx";
import "./threads.css";

const ThreadPanel = lazyPart(async () => (await import("./thread-panel.tsx")).ThreadPanel);

export const threads: Feature = {
  panels: [
    {
      rank: 10,
      View: ThreadPanel,
      isOpen: ({ thread }) => thread > 0,
      closeLabel: () => t("room.closeThread"),
    },
  ],
  messageFooters: [{ rank: 10, View: Replies }],
  messageTools: [
    {
      rank: 10,
      icon: "thread",
      label: () => t("message.thread"),
      isInThreads: false,
      shortcut: "T",
      run: ({ roomId, seq }) => goTo(roomId, 0, seq),
    },
  ],
  deferred: () => import("./deferred.tsx"),
};
