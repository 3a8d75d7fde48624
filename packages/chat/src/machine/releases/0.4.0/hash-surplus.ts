// After a reassignment, 0.4.0 could count the receiver's messages in a room from 1 again. It
// overwrote their row of `senders`, but left the old row in the state hash. Its peers did the same,
// so the hash has to stay as it is, and verification adds the overwritten rows instead.
import { type Connection, query } from "../../../sql/database.ts";
import { type Hash, HashSum, hashValues, type SqlValue } from "../../../sql/hash.ts";
import { SENDERS } from "../../../state/tables.ts";

/** The last message before the count begins again has the values of the overwritten row. */
const OVERWRITTEN_SENDERS = query<SqlValue[]>(
  `SELECT room_id, author_id, author_seq, seq, author_replies_so_far FROM (
     SELECT room_id, author_id, author_seq, seq, author_replies_so_far,
       lead(author_seq) OVER (PARTITION BY room_id, author_id ORDER BY seq) AS next_author_seq
     FROM messages)
   WHERE author_seq > 1 AND next_author_seq = 1`,
);

/** The hash of the overwritten rows, if there are any. It reads every message. */
export function findHashSurplus(db: Connection): Hash | undefined {
  const rows = db.all(OVERWRITTEN_SENDERS);
  if (rows.length === 0) return undefined;
  const sum = new HashSum();
  for (const values of rows) sum.add(hashValues(SENDERS.tag, values, SENDERS.defaults));
  return sum;
}
