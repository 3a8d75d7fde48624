// Whether something was shown: whole and uncovered, for about a second, to somebody who is there.
// The browser is asked what lies on top, so this needs no list of the things that can cover it.
import { type RefObject, useEffect, useEffectEvent } from "react";
import { isAttended } from "./looked-at.ts";

export const GLANCE_MS = 200;
/** Just under five times GLANCE_MS, so that five intervals suffice even if a timer is early. */
const SHOWN_MS = 900;
/** How long a message that arrives in plain view may take to be shown. Then it is announced. */
export const SHOWN_MS_MAX = 3_000;
/** The smallest thing that floats, a button, is larger than a cell of this grid. */
const GRID_PX = { x: 120, y: 30 };
/** Rows have at least this much padding at their sides. */
const SIDE_PX = 20;
/** A row is too tall unless it fits between its list's floating buttons, which take 28 and 44. */
const SPARE_PX = 72;
/** A table's padding. If no more than this is cut off, nothing is hidden. */
const PADDING_PX = 10;
/** A line of text is legible without its outermost pixels. */
const INSET_PX = 2;

export interface Glance {
  /** For each of some lines across the element, whether it is on screen and uncovered. */
  readonly lines: readonly boolean[];
  /** The element does not fit into its list, so its lines may be seen one after the other. */
  readonly isTall: boolean;
}

const NOTHING: Glance = { lines: [false], isTall: false };

/** Adds up the glances at one element. */
export class Sighting {
  readonly #seenLines = new Set<number>();
  #seenMs = 0;
  #lastAtMs: number | undefined;

  /** Returns whether the element has now been shown. */
  add({ lines, isTall }: Glance, nowMs: number): boolean {
    const counts = isTall ? lines.includes(true) : !lines.includes(false);
    // A long gap between glances counts only in part, since the page may have been frozen.
    if (counts) this.#seenMs += Math.min(nowMs - (this.#lastAtMs ?? nowMs), 2 * GLANCE_MS);
    else this.#seenMs = 0;
    this.#lastAtMs = counts ? nowMs : undefined;
    for (const [at, isClear] of lines.entries()) if (isClear) this.#seenLines.add(at);
    return this.#seenMs >= SHOWN_MS && lines.every((_, at) => this.#seenLines.has(at));
  }
}

/** Elements inside `list`, such as a row's toolbar, don't count as covering the element. */
export function glanceAt(element: Element, list: Element): Glance {
  if ([...element.querySelectorAll(".folded, .table")].some(hidesEnd)) return NOTHING;
  const box = element.getBoundingClientRect();
  const frame = list.getBoundingClientRect();
  const xs = spread(box.left + SIDE_PX, box.right - SIDE_PX, GRID_PX.x);
  let content: DOMRect[] | undefined;
  const isClear = (y: number): boolean => {
    if (y < frame.top || y > frame.bottom) return false;
    if (xs.every((x) => isOnTop(list, x, y))) return true;
    // Something floats over this line, but perhaps only where it is empty.
    content ??= contentOf(element);
    const top = Math.max(y - GRID_PX.y / 2, frame.top);
    const bottom = Math.min(y + GRID_PX.y / 2, frame.bottom);
    const band = new DOMRect(box.left, top, box.width, bottom - top);
    return content.length > 0 && content.every((part) => isClearWithin(band, part, list));
  };
  const lines = spread(box.top + 1, box.bottom - 1, GRID_PX.y).map(isClear);
  return { lines, isTall: isTooTall(box, frame) };
}

/** A fold hides the last lines, and a wide table its last columns until it is scrolled. */
function hidesEnd(part: Element): boolean {
  const belowPx = part.scrollHeight - part.clientHeight;
  const besidePx = part.scrollWidth - part.clientWidth - Math.abs(part.scrollLeft);
  return Math.max(belowPx, besidePx) > PADDING_PX;
}

/** The boxes of its lines of text and its pictures. */
function contentOf(element: Element): DOMRect[] {
  const root = element.querySelector(".content") ?? element;
  const boxes = [...root.querySelectorAll("img, video")].map((one) => one.getBoundingClientRect());
  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (texts.nextNode()) {
    if (texts.currentNode.parentElement?.closest(".sr-only")) continue;
    range.selectNode(texts.currentNode);
    boxes.push(...range.getClientRects());
  }
  return boxes;
}

/** Whether the overlap of `part` and `band` is uncovered. */
function isClearWithin(band: DOMRect, part: DOMRect, list: Element): boolean {
  const left = Math.max(band.left + SIDE_PX, part.left + INSET_PX);
  const right = Math.min(band.right - SIDE_PX, part.right - INSET_PX);
  const top = Math.max(band.top, part.top) + INSET_PX;
  const bottom = Math.min(band.bottom, part.bottom) - INSET_PX;
  if (left > right || top > bottom) return true;
  return spread(left, right, GRID_PX.x).every(
    (x) => isOnTop(list, x, top) && isOnTop(list, x, bottom),
  );
}

export function isOnTop(list: Element, x: number, y: number): boolean {
  return list.contains(document.elementFromPoint(x, y));
}

export function isTooTall(row: DOMRect, list: DOMRect): boolean {
  return row.height > list.height - SPARE_PX;
}

/** Both ends, and points between them that are at most `step` apart. */
function spread(from: number, to: number, step: number): number[] {
  const gaps = Math.max(1, Math.ceil((to - from) / step));
  return Array.from({ length: gaps + 1 }, (_, at) => from + ((to - from) * at) / gaps);
}

/**
 * Calls `onShown` once the element that `find` returns has been shown. A new `key` starts over, and
 * the key 0 turns the hook off. The list is the element's parent, unless another is given.
 */
export function useWhenShown(
  key: number,
  find: () => Element | null | undefined,
  onShown: () => void,
  list?: RefObject<Element | null>,
): void {
  const look = useEffectEvent((sighting: Sighting): boolean => {
    const element = find();
    const frame = list?.current ?? element?.parentElement;
    const glance = element && frame && isAttended() ? glanceAt(element, frame) : NOTHING;
    const isShown = sighting.add(glance, performance.now());
    if (isShown) onShown();
    return isShown;
  });
  useEffect(() => {
    if (key === 0) return;
    const sighting = new Sighting();
    const timer = setInterval(() => look(sighting) && clearInterval(timer), GLANCE_MS);
    return () => clearInterval(timer);
  }, [key]);
}
