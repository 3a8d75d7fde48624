// The joins that several features read through.

import type { Message } from "@parley/protocol";
import { type Query, query } from "../sql/database.ts";
import { messageView } from "./messages.ts";
import {
  FOLLOWS,
  type FollowRow,
  MEMBERS,
  MESSAGES,
  type MessageRow,
  ROOMS,
  type RoomRow,
} from "./tables.ts";
import { DELETED_ACCOUNT_NAME } from "./views.ts";

/** Messages as stored and as shown. `clause` calls their table `m`. */
export function messagesWhere(clause: string): Query<{ row: MessageRow; message: Message }> {
  return query(
    `SELECT ${MESSAGES.aliased}, iif(a.deleted, NULL, a.username)
     FROM messages m JOIN accounts a ON a.id = m.author_id WHERE ${clause}`,
    (values) => {
      const row = MESSAGES.row(values);
      return { row, message: messageView(row, String(values.at(-1) ?? DELETED_ACCOUNT_NAME)) };
    },
  );
}

/** An account's follows from its current memberships. The first value is the account's id. */
export function followsWhere(clause: string): Query<[FollowRow, RoomRow]> {
  return FOLLOWS.join(
    ROOMS,
    `ON r.id = f.room_id JOIN members m ON m.room_id = f.room_id AND m.account_id = f.account_id
     WHERE f.account_id = ? AND m.role <> 0 AND f.changed_revision > m.joined_revision
     AND ${clause}`,
  );
}

/** The rooms of an account, after a room id. */
export const OWN_ROOMS = MEMBERS.join(
  ROOMS,
  `ON r.id = m.room_id WHERE m.account_id = ? AND m.room_id > ? AND m.role <> 0
   ORDER BY m.room_id`,
);
