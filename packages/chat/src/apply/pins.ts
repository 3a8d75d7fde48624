// Pins: the few messages that a room's admins want everybody to find.
import {
  encode,
  LIMITS,
  Message,
  ParleyError,
  type PinCommand,
  PinResponse,
  RoomRole,
} from "@parley/protocol";
import { historyFloor } from "../hidden.ts";
import type { MessageRow } from "../message-rows.ts";
import type { AccountRow } from "../rows.ts";
import { DISCRETION_SINCE } from "../state-version.ts";
import { authorName, messageChangedEvent, messageView } from "../views.ts";
import { blockedProblem } from "./blocks.ts";
import { type ApplyContext, type Result, refuse } from "./context.ts";
import { isDirect, membershipOf, messageSeenBy } from "./membership.ts";

/** Pinning what is pinned, and unpinning what is not, changes nothing. */
export function pin(context: ApplyContext, account: AccountRow, command: PinCommand): Result {
  const { state, revision } = context;
  const found = membershipOf(context, command.roomId, account);
  if (found instanceof ParleyError) return found;
  const { room, member } = found;
  if (!isDirect(room) && member.role < RoomRole.ROOM_ROLE_ADMIN) {
    return refuse("PERMISSION_DENIED", "Only admins and owners of the room may pin messages.", {
      subject: "room",
    });
  }
  if (state.stateVersion >= DISCRETION_SINCE) {
    const blocked = blockedProblem(context, room, account);
    if (blocked !== undefined) return blocked;
  }
  const row = messageSeenBy(context, found, command.seq);
  if (row === undefined || row.deleted) {
    return refuse("MESSAGE_NOT_FOUND", `There is no message ${command.seq} any more.`);
  }
  if (command.pinned !== row.pinnedRevision > 0) {
    // Of what the member sees: nobody could make room among the others.
    const pinCount = state.messages.pinCount(room.id, historyFloor(room, member));
    if (command.pinned && pinCount >= LIMITS.pinsPerRoomMax) {
      return refuse(
        "LIMIT_REACHED",
        `A room has at most ${LIMITS.pinsPerRoomMax} pinned messages: unpin one first.`,
        { subject: "pins", limit: LIMITS.pinsPerRoomMax },
      );
    }
    const pinnedRevision = command.pinned ? revision : 0;
    const after: MessageRow = { ...row, pinnedRevision, changedRevision: revision };
    state.messages.replace(row, after);
    const message = encode(Message, messageView(after, authorName(state.account(row.authorId))));
    context.toReaders(after, messageChangedEvent(revision, message));
    context.roomActivity(room);
  }
  return PinResponse.encode({ revision }).finish();
}
