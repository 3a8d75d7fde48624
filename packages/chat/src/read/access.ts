// What of a room somebody may read.
import { ParleyError } from "@parley/protocol";
import { historyFloor } from "../hidden.ts";
import { roomFor } from "../room-access.ts";
import type { RoomRow } from "../rows.ts";
import type { RowSource } from "./rows-of.ts";

export interface Readable {
  readonly room: RoomRow;
  /** A RoomRole; 0 = not a member, who may read a public room all the same. */
  readonly role: number;
  /** Messages up to this number are not shown; 0 = all are. */
  readonly hiddenUpToSeq: number;
}

/** The room, if the account may read it. Throws a ParleyError. */
export function readableRoom(rows: RowSource, roomId: number, accountId: number): Readable {
  const member = rows.member(roomId, accountId);
  const room = roomFor(rows.room(roomId), member);
  if (room instanceof ParleyError) throw room;
  return { room, role: member?.role ?? 0, hiddenUpToSeq: historyFloor(room, member) };
}
