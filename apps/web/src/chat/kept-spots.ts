// Where the user was in each list. That belongs to the tab, and outlasts a reload.
import { setNewest } from "@parley/client/browser";
import { perChat } from "./per-chat.ts";

export interface Spot {
  /** The message at the top or, at the list's end, the newest. */
  readonly seq: number;
  /** From the list's top edge to that message. Absent at the list's end. */
  readonly offsetPx?: number;
  /** How far the user had read. If the marker is further now, they have moved on elsewhere. */
  readonly readSeq: number;
}

const SPOTS_MAX = 200;

/** Whatever is not a list of spots counts as none. */
export function parseSpots(text: string): Map<string, Spot> {
  try {
    const pairs: [string, Spot][] = JSON.parse(text);
    const isWhole = ([, { seq, readSeq, offsetPx = 0 }]: [string, Spot]) =>
      [seq, readSeq].every((one) => Number.isSafeInteger(one) && one >= 0) &&
      Number.isFinite(offsetPx);
    return new Map(pairs.slice(-SPOTS_MAX).filter(isWhole));
  } catch {
    return new Map();
  }
}

/** Storage may be blocked or full. The spots then last until the next reload. */
function withStorage<T>(act: (storage: Storage) => T): T | undefined {
  try {
    return act(sessionStorage);
  } catch {
    return undefined;
  }
}

export const keptSpots = perChat(({ scope }) => {
  const key = `parley:spots:${scope}`;
  const spots = parseSpots(withStorage((storage) => storage.getItem(key)) ?? "");
  const save = () => withStorage((storage) => storage.setItem(key, JSON.stringify([...spots])));
  const listening = new AbortController();
  // A phone may discard a hidden page without another event.
  for (const kind of ["pagehide", "visibilitychange"]) addEventListener(kind, save, listening);
  return {
    get: (name: string): Spot | undefined => spots.get(name),
    set: (name: string, spot: Spot): void => setNewest(spots, name, spot, SPOTS_MAX),
    close(): void {
      listening.abort();
      withStorage((storage) => storage.removeItem(key));
    },
  };
});
