// What a screen reader says when something happens. Events feed it, so drawing says nothing.
import { useEffect } from "react";

/** A screen reader may fetch a line's text only when its turn comes. */
const KEPT_MS = 30_000;
/** Nodes that the browser reports together are spoken in any order, so they come this far apart. */
const GAP_MS = 250;

const waiting: string[] = [];
let isInGap = false;

// Screen readers watch only regions that were there before the change.
const region = globalThis.document && createRegion();

/** The shadow root keeps the lines out of the page's text, where each would be a duplicate. */
function createRegion(): ShadowRoot {
  const host = document.createElement("div");
  host.className = "sr-only";
  host.setAttribute("aria-live", "polite");
  document.body.prepend(host);
  return host.attachShadow({ mode: "closed" });
}

/** Has a screen reader say `text` once, after what it is saying now. */
export function speak(text: string): void {
  waiting.push(text);
  if (!isInGap) appendWaiting();
}

/**
 * All that waits becomes one node, with a sentence for each text. The page shows a line break as a
 * space. That must stay so, because Linux's speech server can repeat parts of a text with breaks.
 */
function appendWaiting(): void {
  isInGap = waiting.length > 0;
  if (!isInGap) return;
  const text = waiting.splice(0).join(".\n");
  const node = region?.appendChild(document.createElement("p"));
  node?.append(text);
  setTimeout(() => node?.remove(), KEPT_MS);
  setTimeout(appendWaiting, GAP_MS);
}

/** Speaks `text` at first, and whenever it changes. */
export function Spoken({ text }: { readonly text: string }): null {
  useEffect(() => speak(text), [text]);
  return null;
}
