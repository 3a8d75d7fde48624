// Whether the user can see a list at all.
import { type RefObject, useEffect, useLayoutEffect, useState } from "react";
import { useWindowEvent } from "../../ui/hooks.ts";
import { isLookedAt } from "../../ui/looked-at.ts";

/** In a narrow window, the styles hide a room for whatever stands beside it. */
export function useIsHidden(list: RefObject<HTMLElement | null>): boolean {
  const [isHidden, setIsHidden] = useState(false);
  useLayoutEffect(() => {
    const element = list.current;
    if (element === null) return;
    const update = () => setIsHidden(element.clientHeight === 0);
    const resized = new ResizeObserver(update);
    resized.observe(element);
    update();
    return () => resized.disconnect();
  }, [list]);
  return isHidden;
}

/** Whether the tab is looked at, and no dialog lies over the page. */
export function isInPlainSight(): boolean {
  return isLookedAt() && document.querySelector("body > .modal-layer") === null;
}

export function useIsInPlainSight(): boolean {
  const [isInSight, setIsInSight] = useState(isInPlainSight);
  const update = () => setIsInSight(isInPlainSight());
  useWindowEvent("focus", update);
  useWindowEvent("blur", update);
  useWindowEvent("visibilitychange", update);
  // biome-ignore lint/correctness/useExhaustiveDependencies: `update` depends on nothing
  useEffect(() => {
    const dialogs = new MutationObserver(update);
    dialogs.observe(document.body, { childList: true });
    update();
    return () => dialogs.disconnect();
  }, []);
  return isInSight;
}
