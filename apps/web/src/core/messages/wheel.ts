import type { RefObject } from "react";
import { useWindowEvent } from "../../ui/hooks.ts";

/** The wheel scrolls the list from anywhere in its column, unless something else there scrolls. */
export function useWheelAround(scroller: RefObject<HTMLElement | null>): void {
  useWindowEvent("wheel", ({ target, deltaY, ctrlKey }) => {
    const list = scroller.current;
    const column = list?.closest("section, aside");
    let element = target as Element | null;
    if (ctrlKey || !column?.contains(element) || list?.contains(element)) return;
    for (; element !== null && element !== column; element = element.parentElement) {
      const isCut = element.scrollHeight > element.clientHeight + 1;
      if (isCut && getComputedStyle(element).overflowY === "auto") return;
    }
    list?.scrollBy(0, deltaY);
  });
}
