// Follows what is on screen: it moves the read marker, and keeps the user's spot.
//
// There is one marker, so it can't skip anything. It moves while the first unread message is on
// screen, and on from there as the user scrolls. After a jump it waits until they come back, and
// what is addressed to them on that screen is marked singly.
import { followedThread, type Message, SINCE_0_4_0 } from "@parley/client/browser";
import { useEffect, useEffectEvent, useRef, useState } from "react";
import type { Chat } from "../../chat/chat.ts";
import { listedOf } from "../../chat/seen.ts";
import { serverNowMs, useChat, useSupport } from "../../ui/chat-context.ts";
import { useStore } from "../../ui/hooks.ts";
import type { ListPlace } from "../feature.ts";
import type { Aim, Aiming } from "./aim.ts";
import { isInPlainSight } from "./cover.ts";
import type { Place } from "./place.ts";
import type { Row } from "./rows.ts";
import { type Scrolling, screenOf } from "./scrolling.ts";
import { isMissed, isUnreadAbove } from "./unseen.ts";

interface ReadingOptions extends Place, Aiming, Scrolling {
  /** Those that have rows. */
  readonly messages: readonly Message[];
  readonly rows: readonly Row[];
  readonly isLooking: boolean;
  /** Gets the first message that came while the user was away. */
  readonly onMissed: (from: number) => void;
}

export type Reading = ReturnType<typeof useReading>;

export function useReading(options: ReadingOptions) {
  const { room, threadRootSeq, view, messages, rows, aim, scroller, isLooking, onMissed } = options;
  const chat = useChat();
  const { reads, accountId: ownId } = chat;
  /** Where the first unread message is, unless the user is reading on from it. */
  const [unreadAt, setUnreadAt] = useState<"above" | "below">();
  /** The user is looking at the end, and has read all that is above. */
  const [isWatching, setIsWatching] = useState(false);
  /** While the list has this aim, only the user's own scrolling takes it past the marker. */
  const readsOn = useRef<{ readonly aim: Aim; readonly isOn: boolean }>(undefined);
  const endSeen = useRef(Number.POSITIVE_INFINITY);
  const readTo = () =>
    Math.max(markerOf(chat, options)?.readSeq ?? 0, reads.seenTo(room.id, threadRootSeq));
  const markSingly = useSingleMarks(options);
  const look = useEffectEvent(() => {
    const screen = options.isPlaced ? screenOf(options.list, rows) : undefined;
    if (screen === undefined) return setIsWatching(false);
    const marker = markerOf(chat, options);
    const from = readTo();
    const isAtEnd = screen.isAtEnd && view.atEnd;
    const mayRead = isInPlainSight() && !options.isHeld;
    const wasReadingOn =
      readsOn.current?.aim === aim
        ? readsOn.current.isOn
        : aim.at === "line" && aim.seq > 0 && aim.seq <= from + 1 && options.isOnAim;
    const isPast =
      marker !== undefined &&
      !(wasReadingOn && mayRead) &&
      isUnreadAbove({ view, threadRootSeq, ownId, marker, readTo: from, topSeq: screen.topSeq });
    const isReading = mayRead && !isPast;
    // At the end, new messages scroll the list. More of them than a screen holds were not seen.
    readsOn.current = { aim, isOn: isReading && !isAtEnd };
    const lastSeq = screen.isAtEnd ? (messages.at(-1)?.seq ?? 0) : screen.lastSeq;
    // One's own message may be here before others' earlier ones.
    const seq = Math.min(lastSeq, room.lastSeq);
    if (marker && isReading && seq > Math.max(marker.readSeq, threadRootSeq)) {
      if (isAtEnd) reads.seen(room.id, seq, threadRootSeq);
      else reads.passed(room.id, seq, threadRootSeq);
    }
    if (mayRead) markSingly(screen.topSeq, seq, isPast || !marker ? from : seq);
    if (isAtEnd && mayRead) endSeen.current = lastSeq;
    const { topSeq, offsetPx } = screen;
    const spot = isAtEnd ? { seq: lastSeq } : { seq: topSeq, offsetPx };
    options.keep({ ...spot, readSeq: readTo() });
    const isFarAbove = !isAtEnd && (marker?.unreadCount ?? 0) > 0 && screen.mountedSeq < from;
    setUnreadAt(isPast ? "above" : isFarAbove ? "below" : undefined);
    setIsWatching(isAtEnd && isReading);
  });
  // By the next frame, new rows are measured and followed.
  useEffect(() => {
    const frame = requestAnimationFrame(look);
    return () => cancelAnimationFrame(frame);
  });
  useEffect(() => {
    const element = scroller.current;
    element?.addEventListener("scroll", look, { passive: true });
    return () => element?.removeEventListener("scroll", look);
  }, [scroller]);
  // A hidden tab has no frames, so it must not wait for one to stop.
  const isWatched = isWatching && isLooking;
  useEffect(
    () => (isWatched ? reads.watch(room.id, threadRootSeq) : undefined),
    [reads, room.id, threadRootSeq, isWatched],
  );
  useEffect(() => {
    const arrival = { messages, seenTo: endSeen.current, ownId, isLooking };
    if (isMissed({ ...arrival, nowMs: serverNowMs(chat) })) onMissed(endSeen.current + 1);
  }, [chat, messages, ownId, isLooking, onMissed]);
  return { unreadAt, readTo };
}

/**
 * Marks the inbox's mentions among the messages of a range, unless the marker reads them by going
 * to `readTo`. Each is tried once in a visit.
 */
function useSingleMarks({ room, threadRootSeq, messages }: ReadingOptions) {
  const listed = listedOf(useChat());
  const items = useStore(listed).filter(({ roomId }) => roomId === room.id);
  const hasMarks = useSupport(SINCE_0_4_0) === "supported";
  const [tried] = useState(() => new Set<number>());
  return (firstSeq: number, lastSeq: number, readTo: number): void => {
    const seqs = items
      .flatMap(({ unreadSeqs, needsMark }) => unreadSeqs.filter((seq) => needsMark || seq > readTo))
      .filter((seq) => seq >= firstSeq && seq <= lastSeq && !tried.has(seq))
      .filter((seq) => messages.some((one) => one.seq === seq));
    if (!hasMarks || seqs.length === 0) return;
    for (const seq of seqs) tried.add(seq);
    const place = { roomId: room.id, threadRootSeq };
    listed.inbox?.markRead({ ...place, unreadSeqs: [...new Set(seqs)] }).catch(() => {});
  };
}

/** As the servers have it. Only members have one, and in a thread only its followers. */
function markerOf({ sync }: Chat, { room, threadRootSeq }: ListPlace) {
  const own = sync.rooms.getSnapshot().rooms.find(({ id }) => id === room.id);
  return own && threadRootSeq > 0 ? followedThread(own, threadRootSeq) : own;
}
