// Notifies once per message while no tab is focused. It prefers the service worker: phones require
// it, and its notifications outlive the tab.
import {
  isToldOf,
  type Message,
  type Notify,
  type Room,
  RoomVisibility,
} from "@parley/client/browser";
import { t } from "../text/t.ts";
import type { Chat } from "./chat.ts";
import { inTurn } from "./notified.ts";
import { canNotify, hidesText, isLookedAt, notifyChoice, quietUntil } from "./notify-choice.ts";
import { TabAgreement } from "./tab-agreement.ts";

export { keepPushing } from "./push.ts";

export type NotifiedChat = Pick<Chat, "accountId" | "scope" | "blocked" | "people"> & {
  readonly client: { readonly state: { readonly clockOffsetMs: number } };
  readonly sync: Pick<Chat["sync"], "onEvents" | "rooms">;
};

export interface NotifyOptions {
  readonly wordsOf: (message: Message) => string;
  /** The path works on every node. */
  readonly pathOf: (message: Message) => string;
  readonly open: (path: string) => void;
}

interface News {
  readonly title: string;
  readonly body: string;
  /** Identifies the message across devices. */
  readonly key: string;
  readonly path: string;
}

/** Returns how to stop it. */
export function notifyOf(chat: NotifiedChat, { wordsOf, pathOf, open }: NotifyOptions): () => void {
  const agreement = new TabAgreement({
    channel:
      typeof BroadcastChannel === "undefined"
        ? undefined
        : new BroadcastChannel(`parley-notify:${chat.scope}`),
    isLookedAt,
    id: `${Math.random()}`,
  });
  // The worker picks one tab to handle a click on its notification.
  const onWord = ({ data }: MessageEvent<{ open?: unknown } | null>) => {
    if (typeof data?.open === "string") open(data.open);
  };
  const stopping = new AbortController();
  const { signal } = stopping;
  const worker = navigator.serviceWorker;
  worker?.addEventListener("message", onWord, { signal });
  const stop = chat.sync.onEvents((events) => {
    const choice = notifyChoice();
    if (choice === "none" || !canNotify() || Notification.permission !== "granted") return;
    if (quietUntil.getSnapshot() !== 0) return;
    for (const { event } of events) {
      if (event?.$case !== "message") continue;
      const message = event.value;
      const room = roomToNotify(chat, choice, message);
      if (room === undefined) continue;
      const key = `${message.roomId}:${message.seq}`;
      void agreement.claim(key).then(async (isMine) => {
        if (!isMine) return;
        const author = (await chat.people.lookUp(message.authorId)) || message.author;
        const isDirect = room.visibility === RoomVisibility.ROOM_VISIBILITY_DIRECT;
        const who = room.group ? t("notification.group", { author }) : author;
        const title = isDirect ? who : t("notification.title", { author, room: room.name });
        const body = hidesText() ? t("notification.hidden") : wordsOf(message);
        const news = { title, body, key, path: pathOf(message) };
        await inTurn(key, (isFirst) => isFirst && !signal.aborted && show(news, open, signal));
      });
    }
  });
  return () => {
    stop();
    agreement.close();
    stopping.abort();
  };
}

/** Undefined if the message should not notify. */
function roomToNotify(chat: NotifiedChat, choice: Notify, message: Message): Room | undefined {
  const { accountId, client, sync } = chat;
  const nowMs = Date.now() + client.state.clockOffsetMs;
  const room = sync.rooms.getSnapshot().rooms.find(({ id }) => id === message.roomId);
  if (room === undefined || !isToldOf(choice, { message, room, accountId, nowMs })) return;
  return chat.blocked.getSnapshot().has(message.authorId) ? undefined : room;
}

async function show(
  { title, body, key, path }: News,
  open: (path: string) => void,
  signal: AbortSignal,
): Promise<void> {
  // Notifications can't show SVG icons.
  const options = { body, tag: key, icon: "/icon.png", data: { path } };
  try {
    const registration = await navigator.serviceWorker?.getRegistration();
    if (registration?.active) {
      await registration.showNotification(title, options);
      return;
    }
    const notification = new Notification(title, options);
    const close = () => notification.close();
    signal.addEventListener("abort", close);
    notification.onclose = () => signal.removeEventListener("abort", close);
    notification.onclick = () => {
      window.focus();
      open(path);
      notification.close();
    };
  } catch (cause) {
    console.warn("This browser shows no notification:", cause);
  }
}
