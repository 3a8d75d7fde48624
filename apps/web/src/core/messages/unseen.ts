// Which messages the user has not seen.
import type { Message } from "@parley/client/browser";
import type { TimelineView } from "../../chat/paged-messages.ts";

/** A message this old on arrival was sent while the device slept. Failovers are shorter. */
const MISSED_MS = 15_000;

interface Arrival {
  /** Ascending. */
  readonly messages: readonly Message[];
  /** The last message seen, or infinity until the user reaches the end. */
  readonly seenTo: number;
  readonly ownId: number;
  readonly isLooking: boolean;
  /** By the servers' clock. */
  readonly nowMs: number;
}

/** Whether others wrote while the user was away. */
export function isMissed({ messages, seenTo, ownId, isLooking, nowMs }: Arrival): boolean {
  const unseen = messages.slice(messages.findLastIndex(({ seq }) => seq <= seenTo) + 1);
  const first = unseen.find(({ authorId }) => authorId !== ownId);
  return first !== undefined && !(isLooking && nowMs - first.sentAtMs < MISSED_MS);
}

interface Screen {
  readonly view: Pick<TimelineView, "messages" | "hasOlder">;
  readonly threadRootSeq: number;
  readonly ownId: number;
  /** The servers' marker, and their count of what follows it. */
  readonly marker: { readonly readSeq: number; readonly unreadCount: number };
  /** The marker as this page knows it, which may be further. */
  readonly readTo: number;
  /** The first message on screen. */
  readonly topSeq: number;
}

/** Whether moving the marker onto the screen would pass an unread message above it. */
export function isUnreadAbove(screen: Screen): boolean {
  const { view, threadRootSeq, ownId, marker, readTo, topSeq } = screen;
  if (marker.unreadCount === 0 || topSeq <= readTo + 1) return false;
  const unread = view.messages.filter(
    (one) =>
      one.seq > marker.readSeq &&
      one.threadRootSeq === threadRootSeq &&
      one.authorId !== ownId &&
      !one.deleted,
  );
  if (unread.some(({ seq }) => seq > readTo && seq < topSeq)) return true;
  const firstSeq = view.messages.find(({ seq }) => seq > threadRootSeq)?.seq ?? 0;
  if (!view.hasOlder || firstSeq <= readTo + 1) return false;
  // What is not loaded may all be replies or one's own. Only the count can tell.
  return unread.length < marker.unreadCount;
}
