// Tells of what has come due: by a toast on a focused page, and otherwise by a notification.
import type { LaterItem } from "@parley/client/browser";
import { useEffect } from "react";
import type { Chat } from "../../chat/chat.ts";
import { useChat } from "../../ui/chat-context.ts";
import { isLookedAt } from "../../ui/looked-at.ts";
import { excerptOf, wordsOf } from "../../ui/markdown/markdown.tsx";
import { goToView, parse } from "../../ui/route.ts";
import { toast } from "../../ui/toast.tsx";
import { inTurn } from "../notifications/notified.ts";
import { hidesText, quietUntil } from "../notifications/notify-choice.ts";
import { t } from "./later-texts.ts";
import { laterOf } from "./state.ts";

export function AnnounceDue() {
  const chat = useChat();
  useEffect(() => laterOf(chat).onDue((item) => void announce(chat, item)), [chat]);
  return null;
}

async function announce(chat: Chat, item: LaterItem): Promise<void> {
  if (quietUntil.getSnapshot() !== 0) return;
  const { text, about, isMessage, dueRevision } = item;
  const isShown = about !== undefined && !chat.blocked.getSnapshot().has(about.authorId);
  const words = excerptOf(text) || (isShown ? wordsOf(about) : "");
  const title = t(isMessage ? "later.notSent" : "later.reminder");
  if (isLookedAt()) {
    // There, the toast would only cover it.
    if (parse(location.pathname).view === "later") return;
    const action = { label: t("app.show"), run: () => goToView("later") };
    toast({ text: words ? t("later.told", { title, words }) : title, action });
  } else if (globalThis.Notification?.permission === "granted") {
    // Its push has the same tag, so the two show once.
    const tag = `0:${dueRevision}`;
    const options = { body: hidesText() ? "" : words, tag, icon: "/icon.png", data: { path: "/" } };
    await inTurn(tag, (isFirst) => isFirst && notify(title, options)).catch(console.warn);
  }
}

/** Phones require the service worker. */
async function notify(title: string, options: NotificationOptions): Promise<void> {
  const registration = await navigator.serviceWorker?.getRegistration();
  if (registration?.active) return await registration.showNotification(title, options);
  new Notification(title, options).onclick = () => {
    window.focus();
    goToView("later");
  };
}
