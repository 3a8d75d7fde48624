// The large parts of the page, between which F6 moves the focus.
import type { MouseEvent } from "react";

const REGIONS = `.sidebar, .welcome, .view, .room-page > header, .scroller, .composer, .join-bar,
  .side-panel, .list-panel, .toasts > *, .incoming-call, .call-notice, .call-bar`;
/** Where the focus goes in a region, the best first. */
const ENTRANCES = ['.lists [tabindex="0"]', "[data-field]", "a[href],button:enabled"];

const isShown = (element: Element) => element.getClientRects().length > 0;

function shownIn(within: ParentNode, selector: string): HTMLElement[] {
  return [...within.querySelectorAll<HTMLElement>(selector)].filter(isShown);
}

function enter(region: HTMLElement | undefined): void {
  if (region === undefined) return;
  // A list of messages takes the focus itself. So does a view or a panel, from where Tab leads on.
  if (!region.hasAttribute("tabindex") && region.matches(".view, .welcome")) region.tabIndex = -1;
  const entrances = () => ENTRANCES.flatMap((selector) => shownIn(region, selector));
  (region.hasAttribute("tabindex") ? region : entrances()[0])?.focus();
}

/** Goes on from the focus, and around at either end. */
export function toNextRegion(step: 1 | -1): void {
  const regions = shownIn(document, REGIONS);
  const focused = document.activeElement ?? document.body;
  const inside = regions.findLastIndex((region) => region.contains(focused));
  const above = regions.findLastIndex(
    (region) => region.compareDocumentPosition(focused) & Node.DOCUMENT_POSITION_FOLLOWING,
  );
  const next = inside >= 0 ? inside + step : above + Math.max(step, 0);
  enter(regions.at(next % regions.length));
}

/** To a `preferred` region, or else to whatever stands in the room's place, even the sidebar. */
function enterContent(preferred: string): void {
  const all = shownIn(document, REGIONS);
  const main = all.filter((region) => region.closest("main"));
  enter(main.find((region) => region.matches(preferred)) ?? main[0] ?? all[0]);
}

export function skipToContent(event: MouseEvent): void {
  event.preventDefault();
  enterContent(".view, .composer, .join-bar");
}

/** After a dialog or a panel has closed. Its opener may be gone or hidden by now. */
export function returnFocus(opener: HTMLElement | null): void {
  const isLost = () => document.activeElement === document.body;
  if (isLost()) opener?.focus({ preventScroll: true });
  // A phone's keyboard must not open for somebody who was not writing.
  const mayType = matchMedia("(pointer: fine)").matches || opener?.matches("[data-field]");
  if (isLost() && mayType) enterContent(".composer, .join-bar");
}
