// Where a list is to go: to a linked message, to where the user was, to the first unread message,
// or to its end.
import { followedThread } from "@parley/client/browser";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { keptSpots, type Spot } from "../../chat/kept-spots.ts";
import { PAGE } from "../../chat/paged-messages.ts";
import { useChat } from "../../ui/chat-context.ts";
import { cameBy, useRoute } from "../../ui/route.ts";
import type { Place } from "./place.ts";

/** The list goes there once for each object. */
export interface Aim {
  /** 0 = the end. */
  readonly seq: number;
  /** In the middle, at the top below the "New" line, or so many pixels from the top. */
  readonly at: "middle" | "line" | number;
}

export type Aiming = ReturnType<typeof useAim>;

/** `isHidden`: the list has no size, and so no position. It goes back to its spot afterwards. */
export function useAim(place: Place, isHidden: boolean) {
  const { room, threadRootSeq, view, target, markedSeq, unreadFrom } = place;
  const chat = useChat();
  const spots = keptSpots(chat);
  const route = useRoute();
  const isAddressed = route.thread === threadRootSeq;
  // Back leads to the spot of an address. The sidebar leads to the list's latest.
  const latest = `${room.id}:${threadRootSeq}`;
  const ofAddress = `${latest}/${target}`;
  const [aim, setAim] = useState((): Aim => {
    const isBack = cameBy() === "return" && isAddressed;
    const kept = isBack ? spots.get(ofAddress) : target === 0 ? spots.get(latest) : undefined;
    if (kept === undefined && target > 0) return { seq: target, at: "middle" };
    const readSeq = (threadRootSeq ? followedThread(room, threadRootSeq) : room)?.readSeq ?? 0;
    const isStale = markedSeq > 0 || readSeq > (kept?.readSeq ?? 0);
    if (kept?.offsetPx === undefined || isStale) {
      return { seq: markedSeq || unreadFrom, at: "line" };
    }
    return { seq: kept.seq, at: kept.offsetPx };
  });
  /** Undefined until the list has reached its aim. */
  const spot = useRef<Spot>(undefined);
  const aimAt = (seq: number, at: Aim["at"] = "line") => {
    spot.current = undefined;
    setAim({ seq, at });
  };
  const returnTo = ({ seq, offsetPx }: Spot) => {
    if (offsetPx !== undefined) return aimAt(seq, offsetPx);
    const isNew = view.messages.some(
      (one) =>
        one.seq > seq && one.threadRootSeq === threadRootSeq && one.authorId !== chat.accountId,
    );
    aimAt(isNew ? seq + 1 : 0);
  };
  const last = useRef({ route, target, isHidden });
  useLayoutEffect(() => {
    const before = last.current;
    last.current = { route, target, isHidden };
    const isLinked = route !== before.route && isAddressed && cameBy() === "link";
    const isMoved = target !== before.target;
    const kept = isMoved && cameBy() === "return" ? spots.get(ofAddress) : undefined;
    if (kept) returnTo(kept);
    else if (target > 0 && (isLinked || isMoved)) aimAt(target, "middle");
    else if (before.isHidden && !isHidden) {
      if (spot.current) returnTo(spot.current);
      else aimAt(aim.seq, aim.at);
    }
  });
  const keep = (now: Spot) => {
    spot.current = now;
    spots.set(ofAddress, now);
    spots.set(latest, now);
  };
  return { aim, aimAt, keep, isFetched: useFetched(place, aim, () => aimAt(0)) };
}

/** Asks for the messages around `aim`. If they lack it after that, it is not to be had. */
function useFetched({ room, threadRootSeq, source }: Place, aim: Aim, toEnd: () => void): boolean {
  const [fetched, setFetched] = useState<Aim>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: once per aim
  useEffect(() => {
    let isWanted = true;
    const fetch = async () => {
      // The newest page is in the cache, and follows new messages.
      if (aim.seq > 0 && room.lastSeq - aim.seq < PAGE) await source.open();
      // A thread's root is listed only once all replies below it are.
      const isRoot = aim.seq > 0 && aim.seq === threadRootSeq && aim.at !== "middle";
      if (isWanted) await source.show(isRoot ? aim.seq + 1 : aim.seq);
      if (!isWanted) return;
      setFetched(aim);
      if (!source.getSnapshot().loaded && typeof aim.at === "number") toEnd();
    };
    void fetch();
    return () => {
      isWanted = false;
    };
  }, [source, aim]);
  return fetched === aim;
}
