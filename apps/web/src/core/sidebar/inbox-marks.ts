import { type ActivityItem, LIMITS } from "@parley/client/browser";

/** The inbox's unread items that no read position clears, joined into one for each MarkInbox. */
export function itemsNeedingMarks(unread: readonly ActivityItem[]): ActivityItem[] {
  const joined: ActivityItem[] = [];
  for (const item of unread.filter(({ needsMark }) => needsMark)) {
    const seqs = joined.findLast(({ roomId }) => roomId === item.roomId)?.unreadSeqs;
    if (seqs && seqs.length < LIMITS.activityUnreadMax) seqs.push(...item.unreadSeqs);
    else joined.push({ ...item, unreadSeqs: [...item.unreadSeqs] });
  }
  return joined;
}
