// The signed-in chat, for everything below the shell.
import {
  type Account,
  LIMITS,
  type Message,
  mayNotWrite,
  type Reader,
  type Room,
  type RoomList,
} from "@parley/client/browser";
import {
  createContext,
  useContext,
  useEffect,
  useMemo,
  useState,
  useSyncExternalStore,
} from "react";
import type { Chat } from "../../chat/chat.ts";
import { DAY_MS, dayLeftMs } from "./format.ts";
import { useStore } from "./hooks.ts";

export const ChatContext = createContext<Chat | undefined>(undefined);

export function useChat(): Chat {
  const chat = useContext(ChatContext);
  if (chat === undefined) throw new Error("no chat above this component");
  return chat;
}

export const useHealth = () => useStore(useChat().health);
export const useOutbox = () => useStore(useChat().outbox);
export const useBlocked = () => useStore(useChat().blocked);

/** With what is unread in them as this person sees it, also before the servers have heard how far they have read. */
export function useRooms(): RoomList {
  const { sync, reads } = useChat();
  const list = useStore(sync.rooms);
  const seen = useStore(reads);
  // biome-ignore lint/correctness/useExhaustiveDependencies: with each other snapshot
  return useMemo(() => {
    const rooms = list.rooms.map((room) => reads.asSeen(room));
    return rooms.every((room, at) => room === list.rooms[at]) ? list : { ...list, rooms };
  }, [list, reads, seen]);
}

/** The username of who has written a message, as it is now; empty without one. */
export function useAuthor(message: Message | undefined): string {
  const { people } = useChat();
  return useSyncExternalStore(people.subscribe, () => people.authorOf(message));
}

/** How far the others in a small room have read, as far as they show it. */
export function useReaders({ id, memberCount }: Room): readonly Reader[] {
  const { readers } = useChat();
  const isSmall = memberCount <= LIMITS.receiptMembersMax;
  useEffect(() => (isSmall ? readers.watch(id) : undefined), [readers, id, isSmall]);
  return useSyncExternalStore(readers.subscribe, () => readers.of(id));
}

/** Whether an admin has forbidden this person to write in a room; ends by itself. */
export function useMayNotWrite(room: Room): boolean {
  const chat = useChat();
  const nowMs = serverNowMs(chat);
  const [, look] = useState(0);
  const isForbidden = mayNotWrite(room, nowMs);
  const leftMs =
    isForbidden && room.writeForbiddenUntilMs > 0 ? room.writeForbiddenUntilMs - nowMs : 0;
  useEffect(() => {
    if (leftMs <= 0) return;
    const timer = setTimeout(() => look((n) => n + 1), Math.min(leftMs + 50, DAY_MS));
    return () => clearTimeout(timer);
  });
  return isForbidden;
}

/** Whoever is shown is kept current for as long as they are. */
export function useShown(accountIds: readonly number[]): void {
  const { presences } = useChat();
  const key = accountIds.join();
  useEffect(() => presences.show(key === "" ? [] : key.split(",").map(Number)), [presences, key]);
}

/** An account as it is now, online or not, where that is told; else as it was when it was read. */
export function usePresent(account: Account | undefined): Account | undefined {
  const { presences } = useChat();
  const presence = useSyncExternalStore(presences.subscribe, () => presences.of(account?.id ?? 0));
  if (account === undefined || presence === undefined) return account;
  const { online, leftAtMs = account.lastSeenMs } = presence;
  return { ...account, online, lastSeenMs: leftAtMs };
}

const SKEW_SHOWN_MS = 1_000;

/** The servers' time, anew when their day turns or it is found to differ by more than thought; milliseconds since the Unix epoch. */
export function useServerNowMs(): number {
  const chat = useChat();
  const [, look] = useState(0);
  useEffect(() => {
    let offsetMs = chat.client.state.clockOffsetMs;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const arm = () => {
      clearTimeout(timer);
      timer = setTimeout(lookAgain, Math.min(dayLeftMs(serverNowMs(chat)), DAY_MS));
    };
    const lookAgain = () => {
      look((n) => n + 1);
      arm();
    };
    const stop = chat.client.onState(({ clockOffsetMs }) => {
      if (Math.abs(clockOffsetMs - offsetMs) < SKEW_SHOWN_MS) return;
      offsetMs = clockOffsetMs;
      lookAgain();
    });
    arm();
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [chat]);
  return serverNowMs(chat);
}

/** The servers' time; this device's clock may be wrong by a day. Milliseconds since the Unix epoch. */
export function serverNowMs(chat: Chat): number {
  return Date.now() + chat.client.state.clockOffsetMs;
}
