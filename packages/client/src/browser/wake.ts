// Timers may have slept with the page, and a WebSocket on a dead network stays open and silent.
import type { ParleyClient } from "../client.ts";

export interface WakeSources {
  readonly window: EventTarget;
  readonly document: EventTarget & { readonly visibilityState: DocumentVisibilityState };
}

/** Tests the link whenever the page wakes up or the network changes. Returns how to stop it. */
export function probeOnWake(
  client: Pick<ParleyClient, "probe">,
  sources: WakeSources = { window: globalThis.window, document: globalThis.document },
): () => void {
  const listening = new AbortController();
  const { signal } = listening;
  const probe = () => client.probe();
  sources.window.addEventListener("online", probe, { signal });
  sources.window.addEventListener("offline", probe, { signal });
  sources.window.addEventListener("pageshow", probe, { signal });
  const probeIfVisible = () => sources.document.visibilityState === "visible" && probe();
  sources.document.addEventListener("visibilitychange", probeIfVisible, { signal });
  return () => listening.abort();
}
