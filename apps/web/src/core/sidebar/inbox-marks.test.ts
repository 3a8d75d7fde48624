import { ActivityItem, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import { itemsNeedingMarks } from "./inbox-marks.ts";

const item = (roomId: number, seq: number, needsMark = true) =>
  messageOf(ActivityItem, { roomId, unreadCount: 1, unreadSeqs: [seq], needsMark });

test("P17: rows that no read position clears are marked by room, at most 100 at once", () => {
  const seqs = Array.from({ length: 100 }, (_, at) => at + 1);
  const unread = [item(2, 5), ...seqs.map((seq) => item(1, seq)), item(1, 101), item(2, 6)];
  expect(itemsNeedingMarks([...unread, item(2, 7, false)])).toMatchObject([
    { roomId: 2, unreadSeqs: [5, 6] },
    { roomId: 1, unreadSeqs: seqs },
    { roomId: 1, unreadSeqs: [101] },
  ]);
  expect(unread[0]?.unreadSeqs).toEqual([5]);
});
