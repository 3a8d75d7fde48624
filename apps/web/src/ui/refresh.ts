import type { Event } from "@parley/client/browser";
import { useEffect, useEffectEvent } from "react";
import { outage } from "../text/problem-text.ts";
import { useChat } from "./chat-context.ts";

/** Changes come in bursts, such as an import of people. */
const GATHER_MS = 200;

/**
 * Keeps an open list current. It reloads soon after an event that `concerns` it. For changes that
 * no event tells, it also reloads every `everyMs`, while the page is visible and connected.
 */
export function useRefresh(
  reload: () => Promise<void>,
  everyMs: number,
  concerns: (event: Event) => boolean = () => false,
): void {
  const { sync } = useChat();
  const load = useEffectEvent(reload);
  const isConcerned = useEffectEvent(concerns);
  useEffect(() => {
    let soon: ReturnType<typeof setTimeout> | undefined;
    const refresh = () => {
      soon ??= setTimeout(() => {
        soon = undefined;
        void load();
      }, GATHER_MS);
    };
    const timer = setInterval(() => document.hidden || outage.getSnapshot() || refresh(), everyMs);
    const stops = [
      sync.onReset(refresh),
      sync.onEvents((all) => all.some(isConcerned) && refresh()),
    ];
    return () => {
      clearTimeout(soon);
      clearInterval(timer);
      for (const stop of stops) stop();
    };
  }, [sync, everyMs]);
}
