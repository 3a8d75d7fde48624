import { type RefObject, useEffect, useState } from "react";

/** A finger that has scrolled is about to tap. */
const AFTER_TOUCH_MS = 2_000;
/** A mouse that rests for longer was only left there. */
const AFTER_MOVE_MS = 15_000;
const EVENTS = ["pointermove", "pointerdown", "pointerout", "keyup", "blur"] as const;

/**
 * Whether the user is aiming at something in the list, by mouse, finger or keys. Typing elsewhere
 * ends that, wherever the mouse was left.
 */
export function useIsAiming(list: RefObject<HTMLElement | null>): boolean {
  const [isAiming, setAiming] = useState(false);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const look = (event: Event) => {
      const { pointerType, relatedTarget, key = "" } = event as PointerEvent & { key?: string };
      const target = event.type === "pointerout" ? relatedTarget : event.target;
      const isTouch = pointerType === "touch";
      if ((isTouch && event.type === "pointerout") || /^(?:Control|Meta|Shift)$/.test(key)) return;
      const place = target instanceof Element ? target : undefined;
      // A row's menu and its undo are outside the list, and give the focus back to the row.
      if (place?.closest(".popup-layer, .toasts") && !isTouch) return;
      clearTimeout(timer);
      const isInside = place !== undefined && list.current?.contains(place) === true;
      setAiming(isInside);
      if (!isInside) return;
      timer = setTimeout(() => setAiming(false), isTouch ? AFTER_TOUCH_MS : AFTER_MOVE_MS);
    };
    for (const kind of EVENTS) addEventListener(kind, look);
    return () => {
      clearTimeout(timer);
      for (const kind of EVENTS) removeEventListener(kind, look);
    };
  }, [list]);
  return isAiming;
}
