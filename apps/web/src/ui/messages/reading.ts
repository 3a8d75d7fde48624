// Whether somebody sees the end of a list of messages: then it is read, and what comes while nobody does is found again.
import { followedThread, type Message } from "@parley/client/browser";
import { type RefObject, useEffect, useRef, useState } from "react";
import { isLookedAt } from "../../chat/notify-choice.ts";
import { serverNowMs, useChat } from "../common/chat-context.ts";
import { useWindowEvent } from "../common/hooks.ts";
import type { Place } from "./place.ts";

/** So near to its end a list is at its end. */
export const AT_END_PX = 60;

type Scroller = RefObject<HTMLDivElement | null>;

/** Whether the end of the list can be seen; `isSeen`: of the list as it is now, not as it was a moment ago. */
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
 * Whoever sees the end goes on seeing it when there is less room for the list: the field grows, or a phone shows its keyboard.
 * `toEnd`: undefined while the list is on its way to another place.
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
  /** Somebody looks at the end of the list, and goes on doing so when something is added to it. */
  readonly isFollowing: boolean;
  /** They have seen the end as it is now. */
  readonly isRead: boolean;
}

/** What stands at the end of a list that somebody looks at is read. */
export function useReadMark(options: ReadMarkOptions): void {
  const { room, threadRootSeq, messages, isFollowing, isRead } = options;
  const { reads } = useChat();
  const seq = messages.at(-1)?.seq ?? 0;
  // Who does not follow a thread has no place there that could move.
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

/** What is older when it arrives came while the device slept, or the page was not there; a failover is over sooner. */
const MISSED_MS = 15_000;

interface Arrival {
  /** Ascending. */
  readonly messages: readonly Message[];
  /** The last one that was seen; infinite = the end was not seen yet. */
  readonly seenTo: number;
  readonly ownId: number;
  readonly isLooking: boolean;
  /** By the servers' clock. */
  readonly nowMs: number;
}

/** Whether others have written while nobody saw it come. */
export function isMissed({ messages, seenTo, ownId, isLooking, nowMs }: Arrival): boolean {
  const unseen = messages.slice(messages.findLastIndex(({ seq }) => seq <= seenTo) + 1);
  const first = unseen.find(({ authorId }) => authorId !== ownId);
  return first !== undefined && !(isLooking && nowMs - first.sentAtMs < MISSED_MS);
}

interface MissedOptions {
  readonly messages: readonly Message[];
  readonly isLooking: boolean;
  readonly isRead: boolean;
  /** What was marked unread takes the place of what was missed before. */
  readonly markedSeq: number;
  /** `from`: the number after what was seen last; 0 = nothing is missed. */
  readonly onMissed: (from: number) => void;
}

/** Finds out where that begins: the list itself goes on to its end. */
export function useMissed(options: MissedOptions): void {
  const { messages, isLooking, isRead, markedSeq, onMissed } = options;
  const chat = useChat();
  const seenTo = useRef(Number.POSITIVE_INFINITY);
  useEffect(() => {
    const arrival = { messages, seenTo: seenTo.current, ownId: chat.accountId, isLooking };
    if (isMissed({ ...arrival, nowMs: serverNowMs(chat) })) onMissed(seenTo.current + 1);
    if (isRead) seenTo.current = messages.at(-1)?.seq ?? 0;
  }, [chat, messages, isLooking, isRead, onMissed]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: with each other mark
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
