// Notifies once per message while no tab is focused. It prefers the service worker: phones require
// it, and its notifications outlive the tab.
import { isToldOf, type Message, RoomVisibility } from "@parley/client/browser";
import type { Chat } from "../../chat/chat.ts";
import { isLookedAt } from "../../ui/looked-at.ts";
import { t } from "./later-texts.ts";
import { inTurn } from "./notified.ts";
import { canNotify, hidesText, notifyChoice, quietUntil } from "./notify-choice.ts";
import { pushedElsewhere } from "./push.ts";
import { sharedCookie } from "./shared-cookie.ts";
import { tabAgreement } from "./tab-agreement.ts";

/** Longer than a message can notify. */
const CLAIM_SECONDS = 120;

export interface NotifyOptions {
  readonly wordsOf: (message: Message) => string;
  /** The path works on every node. */
  readonly pathOf: (message: Message) => string;
  readonly open: (path: string) => void;
}

/** Returns how to stop it. */
export function notifyOf(chat: Chat, { wordsOf, pathOf, open }: NotifyOptions): () => void {
  const { accountId, client, sync } = chat;
  const tabs = globalThis.BroadcastChannel && new BroadcastChannel(`parley-notify:${chat.scope}`);
  const agreement = tabAgreement(sharedCookie(chat, "claims", CLAIM_SECONDS), isLookedAt, tabs);
  // The worker picks one tab to handle a click on its notification.
  const onWord = ({ data }: MessageEvent<{ open?: unknown } | null>) => {
    if (typeof data?.open === "string") open(data.open);
  };
  const stopping = new AbortController();
  const { signal } = stopping;
  navigator.serviceWorker?.addEventListener("message", onWord, { signal });
  const notify = async (message: Message) => {
    const room = sync.rooms.getSnapshot().rooms.find(({ id }) => id === message.roomId);
    const noticed = { message, room, accountId, nowMs: Date.now() + client.state.clockOffsetMs };
    if (room === undefined || !isToldOf(notifyChoice(), noticed)) return;
    if (chat.blocked.getSnapshot().has(message.authorId)) return;
    if (!isLookedAt() && isToldOf(await pushedElsewhere(chat, message.sentAtMs), noticed)) return;
    const tag = `${message.roomId}:${message.seq}`;
    if (signal.aborted || !(await agreement.claim(tag))) return;
    const author = (await chat.people.lookUp(message.authorId)) || message.author;
    const isDirect = room.visibility === RoomVisibility.ROOM_VISIBILITY_DIRECT;
    const who = room.group ? t("notification.group", { author }) : author;
    const title = isDirect ? who : t("notification.title", { author, room: room.name });
    const body = hidesText() ? t("notification.hidden") : wordsOf(message);
    // Notifications can't show SVG icons.
    const options = { body, tag, icon: "/icon.png", data: { path: pathOf(message) } };
    await inTurn(tag, (isFirst) => isFirst && !signal.aborted && show(title, options));
  };
  const show = async (title: string, options: NotificationOptions) => {
    const registration = await navigator.serviceWorker?.getRegistration();
    if (registration?.active) return await registration.showNotification(title, options);
    const notification = new Notification(title, options);
    const close = () => notification.close();
    signal.addEventListener("abort", close);
    notification.onclose = () => signal.removeEventListener("abort", close);
    notification.onclick = () => {
      window.focus();
      open(options.data.path);
      close();
    };
  };
  const stop = sync.onEvents((events) => {
    if (!canNotify() || Notification.permission !== "granted" || quietUntil.getSnapshot()) return;
    for (const { event } of events) {
      if (event?.$case === "message") notify(event.value).catch(console.warn);
    }
  });
  return () => {
    stop();
    agreement.close();
    stopping.abort();
  };
}
