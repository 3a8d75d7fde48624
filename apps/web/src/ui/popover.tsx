import type { PropsWithChildren } from "react";
import { lazyPart } from "./lazy.tsx";
import type { Closable } from "./modal.tsx";

export interface PopupProps extends Closable, PropsWithChildren {
  readonly label: string;
  /** It opens beside this element, by default the focused one, and returns the focus to it. */
  readonly anchor?: Element | null | undefined;
  readonly side?: "top" | "bottom";
  readonly align?: "start" | "end";
  readonly className?: string;
}

/** Open while mounted, like `Modal`, and focuses `[data-first-focus]`. On phones it is a sheet. */
export const Popover = lazyPart<PopupProps>(async () => (await import("./popups.tsx")).Popover);

let clicked: Element | null = null;
globalThis.addEventListener?.(
  "click",
  ({ target }) => {
    clicked = (target as Element).closest("button");
  },
  true,
);

/** Safari does not focus a clicked button, but something around it. */
export function defaultAnchor(): Element {
  const focused = document.activeElement ?? document.body;
  return clicked && focused.contains(clicked) ? clicked : focused;
}
