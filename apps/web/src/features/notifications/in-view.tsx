// Knows which conversations the user can see. The address can't tell: a thread, a panel or a dialog
// may cover the room that it names.
import { useEffect, useRef } from "react";
import type { ListPlace } from "../../core/feature.ts";
import { isViewOpen, type ViewName } from "../../ui/route.ts";

/** About the height of a heading. */
const SCROLLED_PX = 40;

const lists = new Set<{ roomId: number; threadRootSeq: number; frame: Element }>();

/** Stands in each list of messages, and draws nothing. */
export function ListMark({ room: { id: roomId }, threadRootSeq }: ListPlace) {
  const mark = useRef<HTMLSpanElement>(null);
  useEffect(() => {
    const frame = mark.current?.closest(".messages");
    if (!frame) return;
    const list = { roomId, threadRootSeq, frame };
    lists.add(list);
    return () => void lists.delete(list);
  }, [roomId, threadRootSeq]);
  return <span ref={mark} className="list-mark" hidden />;
}

/** `threadRootSeq` is 0 for the room's own list. */
export function isInView(roomId: number, threadRootSeq: number): boolean {
  return [...lists].some(
    (one) => one.roomId === roomId && one.threadRootSeq === threadRootSeq && isOnTop(one.frame),
  );
}

/** What is new appears at the top of a view's list, so that must be on screen. */
export function isViewInSight(name: ViewName): boolean {
  const view = isViewOpen(name) ? document.querySelector(".view") : null;
  return view !== null && isOnTop(view) && (view.lastElementChild?.scrollTop ?? 0) < SCROLLED_PX;
}

/** A menu or a toast hides too little to count. */
function isOnTop(frame: Element): boolean {
  const { left, top, width, height } = frame.getBoundingClientRect();
  const layers = document.elementsFromPoint(left + width / 2, top + height / 2);
  return frame.contains(layers.find((one) => !one.closest(".popup-layer, .toasts")) ?? null);
}
