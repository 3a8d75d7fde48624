import type { KeyboardEvent } from "react";

export function isTyping(target: EventTarget): boolean {
  return (
    target instanceof HTMLElement && target.matches("input, textarea, select, [contenteditable]")
  );
}

/** -1 for ↑, 1 for ↓, otherwise 0. */
export function arrowStep({ key }: { readonly key: string }): number {
  return key === "ArrowDown" ? 1 : key === "ArrowUp" ? -1 : 0;
}

/** Some browsers report the Enter that ends a composition afterwards, with key code 229. */
export function isComposing(event: KeyboardEvent | globalThis.KeyboardEvent): boolean {
  return ("nativeEvent" in event ? event.nativeEvent : event).isComposing || event.keyCode === 229;
}

/** Whether Ctrl is held, or ⌘ on a Mac. */
export function hasCtrl({ ctrlKey, metaKey }: globalThis.KeyboardEvent): boolean {
  return ctrlKey || metaKey;
}
