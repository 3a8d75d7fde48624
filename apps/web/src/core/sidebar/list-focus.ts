// A list of rooms is one tab stop, and the arrow keys move within it. Its stop is set on the
// elements themselves, so that moving it renders none of a thousand rows.
import { type FocusEvent, type KeyboardEvent, type RefObject, useLayoutEffect } from "react";
import { arrowStep } from "../../ui/keyboard.ts";

const ITEMS = "a.room, .fold";

const itemsOf = (list: Element) => [...list.querySelectorAll<HTMLElement>(ITEMS)];

function moveStop(list: Element, to: HTMLElement | null | undefined): void {
  const from = list.querySelector<HTMLElement>('[tabindex="0"]');
  if (from === to) return;
  if (from) from.tabIndex = -1;
  if (to) to.tabIndex = 0;
}

/** The room of the row that has the focus, and the place of that row or other control. */
function focusIn(list: Element | null) {
  const element = document.activeElement;
  if (!list || !element || !list.contains(element)) return undefined;
  const href = element.closest(".room-line")?.querySelector("a")?.getAttribute("href");
  const above = itemsOf(list).filter(
    (item) => item.compareDocumentPosition(element) & Node.DOCUMENT_POSITION_FOLLOWING,
  );
  return { element, href, at: above.length };
}

/** Spread the result on the list. If a render moves or removes a row, it hands the focus on. */
export function useListFocus(ref: RefObject<HTMLElement | null>) {
  // After the render, the browser has forgotten what had the focus.
  const before = focusIn(ref.current);
  useLayoutEffect(() => {
    const list = ref.current;
    if (list === null) return;
    const find = (selector: string) => list.querySelector<HTMLElement>(selector);
    if (before && document.activeElement === document.body) {
      const items = itemsOf(list);
      const same = before.element.isConnected ? (before.element as HTMLElement) : undefined;
      const next = same ?? find(`[href="${before.href}"]`) ?? items[before.at] ?? items.at(-1);
      next?.focus({ preventScroll: true });
    }
    if (list.contains(document.activeElement) && find('[tabindex="0"]')) return;
    moveStop(list, find("[aria-current]") ?? find("a.room") ?? find(ITEMS));
  });
  return {
    onFocus: ({ currentTarget: list, target }: FocusEvent<HTMLElement>) => {
      if (target.matches(ITEMS)) moveStop(list, target);
    },
    onKeyDown: (event: KeyboardEvent<HTMLElement>) => {
      const { currentTarget: list, key, altKey, ctrlKey, metaKey } = event;
      const items = itemsOf(list);
      const at = items.indexOf(event.target as HTMLElement);
      const to = { Home: 0, End: items.length - 1 }[key] ?? at + arrowStep(event);
      if (at < 0 || to === at || altKey || ctrlKey || metaKey) return;
      event.preventDefault();
      items[to]?.focus();
    },
  };
}
