// Picks the one tab that notifies, or none while a tab is focused. Tabs at all addresses write
// their claims into one cookie. The claim that is there after a pause wins (Fischer's protocol).
import type { SharedCookie } from "./shared-cookie.ts";

export type TabChannel = Pick<BroadcastChannel, "postMessage" | "onmessage" | "close">;

/** Allows for a busy tab. A late notification is better than one for a visible message. */
export const ANSWER_MS = 1_000;
const CLAIMS_MAX = 40;

const pause = () => new Promise((resolve) => setTimeout(resolve, ANSWER_MS));

export function tabAgreement(cookie: SharedCookie, isLookedAt: () => boolean, tabs?: TabChannel) {
  const id = Math.random().toString(36).slice(2, 8);
  const pending = new Set<string>();
  const ownerOf = (key: string) => new URLSearchParams(cookie.get()).getAll(key).at(-1);
  const write = (key: string) =>
    cookie.set([...cookie.get().split("&"), `${key}=${id}`].slice(-CLAIMS_MAX).join("&"));
  // At its own address, a focused tab also stops what it hasn't received yet.
  const hear = ({ data: { kind, key } }: MessageEvent<{ kind: "ask" | "hush"; key: string }>) => {
    if (kind === "hush") pending.delete(key);
    else if (isLookedAt()) tabs?.postMessage({ kind: "hush", key });
  };
  if (tabs !== undefined) tabs.onmessage = hear;
  return {
    /** Whether this tab should notify for `key`. */
    async claim(key: string): Promise<boolean> {
      if (isLookedAt() || ownerOf(key) === undefined) write(key);
      if (isLookedAt()) return false;
      pending.add(key);
      tabs?.postMessage({ kind: "ask", key });
      await pause();
      // Tabs that write at once can wipe out each other's claims.
      if (ownerOf(key) === undefined) {
        write(key);
        await pause();
      }
      // If the claim was lost again, a repeat is better than silence.
      return pending.delete(key) && !isLookedAt() && (ownerOf(key) ?? id) === id;
    },
    close(): void {
      pending.clear();
      tabs?.close();
    },
  };
}
