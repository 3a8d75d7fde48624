// Going to a date. A room's numbers have no gaps and its dates ascend, so halving finds the place.
import type { Feature } from "../feature.ts";
import { read } from "../operation.ts";
import { scalar } from "../sql/database.ts";
import { readableRoom } from "../state/access.ts";

const AT_SEQ = "FROM messages WHERE room_id = ? AND seq = ?";
const SENT_AT = scalar(`SELECT sent_at_ms ${AT_SEQ}`);
/** How many messages up to this one are not replies in threads. */
const SHOWN_SO_FAR = scalar(`SELECT seq - replies_so_far ${AT_SEQ}`);

const findMessageAt = read("findMessageAt", {
  answer(context, account, { roomId, atMs }) {
    const { room, floor } = readableRoom(context, roomId, account);
    const shownUpTo = (seq: number) => seq && context.db.number(SHOWN_SO_FAR, roomId, seq);
    const first = (isReached: (seq: number) => boolean) =>
      firstAmong(floor + 1, room.lastSeq + 1, isReached);
    const since = first((seq) => context.db.number(SENT_AT, roomId, seq) >= atMs);
    const wanted = Math.min(shownUpTo(since - 1) + 1, shownUpTo(room.lastSeq));
    return { seq: wanted > shownUpTo(floor) ? first((seq) => shownUpTo(seq) >= wanted) : 0 };
  },
});

/** The first number from `from` on that has reached something, or else `end`. */
function firstAmong(from: number, end: number, isReached: (seq: number) => boolean): number {
  let [low, high] = [from, end];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (isReached(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

export const DATES_FEATURE: Feature = {
  operations: [findMessageAt],
};
