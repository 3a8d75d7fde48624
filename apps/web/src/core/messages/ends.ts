// Keeps a list at its end while it is there.
import type { Virtualizer } from "@tanstack/react-virtual";
import { type RefObject, useEffect, useLayoutEffect, useRef, useState } from "react";
import type { Row } from "./rows.ts";

const AT_END_PX = 60;

export type Scroller = RefObject<HTMLDivElement | null>;
export type List = Virtualizer<HTMLDivElement, Element>;

export function isScrolledToEnd({ scrollHeight, scrollTop, clientHeight }: Element): boolean {
  return scrollHeight - scrollTop - clientHeight < AT_END_PX;
}

export function useAtEnd(scroller: Scroller): boolean {
  const [isAtEnd, setIsAtEnd] = useState(true);
  // After every render, because rows also come and grow without any scrolling.
  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const look = () => element.clientHeight > 0 && setIsAtEnd(isScrolledToEnd(element));
    const frame = requestAnimationFrame(look);
    element.addEventListener("scroll", look, { passive: true });
    return () => {
      cancelAnimationFrame(frame);
      element.removeEventListener("scroll", look);
    };
  });
  return isAtEnd;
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
      if (lostPx > 0 && height > 0 && belowPx - lostPx < AT_END_PX) toEnd();
    });
    resized.observe(element);
    return () => resized.disconnect();
  }, [scroller, toEnd]);
}

/**
 * Stays at the end when the library loses its anchor. That happens when all rows are replaced, and
 * when a list that fits the viewport loses its first row to older messages.
 */
export function useEndAnchor(list: List, rows: readonly Row[], isAtEnd: boolean): void {
  const fitted = useRef(true);
  const newestKey = useRef("");
  // biome-ignore lint/correctness/useExhaustiveDependencies: once per first row
  useLayoutEffect(() => {
    const isReplaced = rows.every(({ key }) => key !== newestKey.current);
    if (isAtEnd && (fitted.current || isReplaced)) list.scrollToEnd();
  }, [rows[0]?.key]);
  useEffect(() => {
    fitted.current = list.getTotalSize() < (list.scrollElement?.clientHeight ?? 0) + AT_END_PX;
    newestKey.current = rows.at(-1)?.key ?? "";
  });
}
