// Tracks whether the user sees the end of a list, and what arrived while they did not.
import { followedThread, type Message } from "@parley/client/browser";
import { type RefObject, useEffect, useRef, useState } from "react";
import { serverNowMs, useChat } from "../../ui/chat-context.ts";
import { useWindowEvent } from "../../ui/hooks.ts";
import { isLookedAt } from "../../ui/looked-at.ts";
import type { Place } from "./place.ts";

export const AT_END_PX = 60;

type Scroller = RefObject<HTMLDivElement | null>;

/** `isSeen` is false until `isAtEnd` has been measured for the current rows. */
export function useAtEnd(scroller: Scroller, count: number) {
  const [seen, setSeen] = useState({ isAtEnd: true, count: -1 });
  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const look = () => {
      const isAtEnd = element.scrollHeight - element.scrollTop - element.clientHeight < AT_END_PX;
      setSeen((before) =>
        before.isAtEnd === isAtEnd && before.count === count ? before : { isAtEnd, count },
      );
    };
    const frame = requestAnimationFrame(look);
    element.addEventListener("scroll", look, { passive: true });
    return () => {
      cancelAnimationFrame(frame);
      element.removeEventListener("scroll", look);
    };
  }, [scroller, count]);
  return { isAtEnd: seen.isAtEnd, isSeen: seen.count === count };
}

/**
 * Stays at the end when the list shrinks, as the composer grows or a keyboard opens. `toEnd` is
 * undefined while scrolling elsewhere.
 */
export function useStaysAtEnd(scroller: Scroller, toEnd: (() => void) | undefined): void {
  useEffect(() => {
    const element = scroller.current;
    if (element === null || toEnd === undefined) return;
    let height = element.clientHeight;
    const resized = new ResizeObserver(() => {
      const lostPx = height - element.clientHeight;
      height = element.clientHeight;
      const belowPx = element.scrollHeight - element.scrollTop - height;
      if (lostPx > 0 && belowPx - lostPx < AT_END_PX) toEnd();
    });
    resized.observe(element);
    return () => resized.disconnect();
  }, [scroller, toEnd]);
}

interface ReadMarkOptions extends Pick<Place, "room" | "threadRootSeq"> {
  readonly messages: readonly Message[];
  /** The user is looking at the end, and the list scrolls with new messages. */
  readonly isFollowing: boolean;
  /** They have seen the end as it is now. */
  readonly isRead: boolean;
}

export function useReadMark(options: ReadMarkOptions): void {
  const { room, threadRootSeq, messages, isFollowing, isRead } = options;
  const { reads } = useChat();
  const seq = messages.at(-1)?.seq ?? 0;
  // Only followed threads have a read position.
  const readSeq =
    threadRootSeq === 0
      ? room.readSeq
      : (followedThread(room, threadRootSeq)?.readSeq ?? Number.POSITIVE_INFINITY);
  useEffect(() => {
    if (isRead && seq > readSeq) reads.seen(room.id, seq, threadRootSeq);
  }, [reads, room.id, threadRootSeq, readSeq, seq, isRead]);
  const [isWatched, setIsWatched] = useState(false);
  if (isWatched ? !isFollowing : isRead) setIsWatched(!isWatched);
  useEffect(
    () => (isWatched ? reads.watch(room.id, threadRootSeq) : undefined),
    [reads, room.id, threadRootSeq, isWatched],
  );
}

/** A message this old on arrival was sent while the device slept. Failovers are shorter. */
const MISSED_MS = 15_000;

interface Arrival {
  /** Ascending. */
  readonly messages: readonly Message[];
  /** The last message seen, or infinity until the user reaches the end. */
  readonly seenTo: number;
  readonly ownId: number;
  readonly isLooking: boolean;
  /** By the servers' clock. */
  readonly nowMs: number;
}

/** Whether others wrote while the user was away. */
export function isMissed({ messages, seenTo, ownId, isLooking, nowMs }: Arrival): boolean {
  const unseen = messages.slice(messages.findLastIndex(({ seq }) => seq <= seenTo) + 1);
  const first = unseen.find(({ authorId }) => authorId !== ownId);
  return first !== undefined && !(isLooking && nowMs - first.sentAtMs < MISSED_MS);
}

interface MissedOptions {
  readonly messages: readonly Message[];
  readonly isLooking: boolean;
  readonly isRead: boolean;
  /** An unread mark replaces the missed position. */
  readonly markedSeq: number;
  /** Gets the first missed sequence number, or 0. */
  readonly onMissed: (from: number) => void;
}

/** Reports where the missed messages begin. The list still scrolls to its end. */
export function useMissed(options: MissedOptions): void {
  const { messages, isLooking, isRead, markedSeq, onMissed } = options;
  const chat = useChat();
  const seenTo = useRef(Number.POSITIVE_INFINITY);
  useEffect(() => {
    const arrival = { messages, seenTo: seenTo.current, ownId: chat.accountId, isLooking };
    if (isMissed({ ...arrival, nowMs: serverNowMs(chat) })) onMissed(seenTo.current + 1);
    if (isRead) seenTo.current = messages.at(-1)?.seq ?? 0;
  }, [chat, messages, isLooking, isRead, onMissed]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: once per mark
  useEffect(() => onMissed(0), [markedSeq, onMissed]);
}

export function useLooking(): boolean {
  const [isLooking, setIsLooking] = useState(isLookedAt);
  const update = () => setIsLooking(isLookedAt());
  useWindowEvent("focus", update);
  useWindowEvent("blur", update);
  useWindowEvent("visibilitychange", update);
  return isLooking;
}
