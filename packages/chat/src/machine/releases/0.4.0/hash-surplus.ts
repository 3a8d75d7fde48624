// After a reassignment, 0.4.0 could count the receiver's messages in a room from 1 again. It
// overwrote their row of `senders`, but left the old row in the state hash. Its peers did the same,
// so the hash has to stay as it is, and verification adds the overwritten rows instead.
import { type Connection, query } from "../../../sql/database.ts";
import { type Hash, HashSum, hashValues } from "../../../sql/hash.ts";
import { ROOMS, SENDERS, type SenderRow } from "../../../state/tables.ts";

/** For each message of a room, its author's row of `senders` just after it. */
const SENDER_AFTER_EACH = query(
  `SELECT room_id, author_id, author_seq, seq, author_replies_so_far FROM messages
   WHERE room_id = ? ORDER BY seq`,
  SENDERS.row,
);

/** The hash of the overwritten rows, if there are any. It reads every message. */
export function findHashSurplus(db: Connection): Hash | undefined {
  const roomIds = db.all(ROOMS.scan()).map((values) => ROOMS.row(values).id);
  const rows = roomIds.flatMap((roomId) => [...overwrittenSenders(db, roomId)]);
  if (rows.length === 0) return undefined;
  const sum = new HashSum();
  for (const row of rows) sum.add(hashValues(SENDERS.tag, SENDERS.values(row), SENDERS.defaults));
  return sum;
}

function* overwrittenSenders(db: Connection, roomId: number): Generator<SenderRow> {
  const latest = new Map<number, SenderRow>();
  for (const sender of db.iterate(SENDER_AFTER_EACH, roomId)) {
    const before = latest.get(sender.accountId);
    if (before !== undefined && sender.sentCount === 1) yield before;
    latest.set(sender.accountId, sender);
  }
}
