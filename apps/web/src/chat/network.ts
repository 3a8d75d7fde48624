// What the page does about outages: it names their cause, and loads again when they end.
import { ObservableValue, type ParleyClient } from "@parley/client/browser";
import { outage } from "../text/problem-text.ts";
import { Store } from "./store.ts";

/** Fires when loading has a new chance: the network, a node or the quorum is back. */
const comebacks = new Store();

/** Of the node that the page is connected to, or empty. The page's own node may be down. */
export const servingOrigin = new ObservableValue("");

/** Refusals that the same request would get again. A wrong clock can be set right. */
const HOPELESS = ["INVALID_ARGUMENT", "TOO_LARGE", "FILE_NOT_FOUND", "CORRUPT"];

/** Whether trying again is of no use, and so should not be offered. */
export function isHopeless(cause: unknown): boolean {
  const { reason = "", subject } = Object(cause) as { reason?: string; subject?: string };
  return HOPELESS.includes(reason) && subject !== "clock";
}

/** Keeps `outage` current and announces comebacks, until the result is called. */
export function followNetwork(client: Pick<ParleyClient, "state" | "onState">): () => void {
  let before = 0;
  const look = (event?: Event) => {
    const { phase, hasQuorum, address } = client.state;
    const reach = phase === "online" ? 1 + Number(hasQuorum) : 0;
    servingOrigin.set((reach > 0 && address) || "");
    // A device without a network still reaches the servers that run on it.
    outage.set(reach > 0 ? "" : navigator.onLine ? "unreachable" : "offline");
    const isBack = reach > before || event?.type === "online";
    before = reach;
    if (isBack) comebacks.notify();
  };
  const listening = new AbortController();
  for (const kind of ["online", "offline"]) addEventListener(kind, look, listening);
  const stop = client.onState(() => look());
  look();
  return () => {
    listening.abort();
    stop();
  };
}

/** Calls `listener` at each comeback, until the result is called. */
export const onComeback = comebacks.subscribe;

/**
 * Runs `load`, and after a failure runs it again at the next comeback. One that happened during the
 * failed attempt counts too. The result stops all that, and aborts the signal.
 */
export function keepLoading(
  load: (signal: AbortSignal) => Promise<unknown>,
  onFailure?: (cause: unknown, signal: AbortSignal) => void,
): () => void {
  const stopping = new AbortController();
  const { signal } = stopping;
  let [isLoading, isDue] = [false, false];
  const attempt = () => {
    isDue = isLoading;
    if (isLoading) return;
    isLoading = true;
    load(signal).then(stopWaiting, (cause: unknown) => {
      isLoading = false;
      if (signal.aborted) return;
      if (isHopeless(cause)) stopWaiting();
      else if (isDue) return attempt();
      onFailure?.(cause, signal);
    });
  };
  const stopWaiting = onComeback(attempt);
  attempt();
  return () => {
    stopWaiting();
    stopping.abort();
  };
}
