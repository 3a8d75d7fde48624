import { type DOMAttributes, useRef } from "react";

const PRESS_MS = 450;

/** iOS fires no `contextmenu`. Browsers cancel the pointer when a touch turns into scrolling. */
export function useLongPress(onPress: (element: HTMLElement) => void): DOMAttributes<HTMLElement> {
  const press = useRef({ timer: 0, isTouch: false, hasFired: false }).current;
  const cancel = () => clearTimeout(press.timer);
  return {
    onPointerDown: ({ pointerType, currentTarget, target }) => {
      cancel();
      // Links inside the element keep the browser's own menu.
      const link = (target as Element).closest("a") ?? currentTarget;
      press.isTouch = pointerType === "touch" && link === currentTarget;
      press.hasFired = false;
      if (!press.isTouch) return;
      press.timer = window.setTimeout(() => {
        press.hasFired = true;
        onPress(currentTarget);
      }, PRESS_MS);
    },
    onPointerUp: cancel,
    onPointerCancel: cancel,
    onContextMenu: (event) => press.isTouch && event.preventDefault(),
    // Lifting the finger must not click what has just opened under it.
    onTouchEnd: (event) => {
      if (press.hasFired && event.cancelable) event.preventDefault();
      press.hasFired = false;
    },
  };
}
