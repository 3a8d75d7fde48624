// The joins that several features read through.

import type { Message } from "@parley/protocol";
import { type Query, query } from "../sql/database.ts";
import { messageView } from "./messages.ts";
import { MEMBERS, MESSAGES, type MessageRow, ROOMS } from "./tables.ts";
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

/** The rooms of an account, after a room id. */
export const OWN_ROOMS = MEMBERS.join(
  ROOMS,
  `ON r.id = m.room_id WHERE m.account_id = ? AND m.room_id > ? AND m.role <> 0
   ORDER BY m.room_id`,
);
