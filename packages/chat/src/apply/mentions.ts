// Whom a message mentions. What it says of that is the same whether or not somebody has blocked its author, so that nobody can tell.
import { LIMITS, MentionList, RoomRole, type SendCommand } from "@parley/protocol";
import type { MessageRow } from "../message-rows.ts";
import type { RoomRow } from "../rows.ts";
import { DISCRETION_SINCE } from "../state-version.ts";
import { readMarkerEvent } from "../views.ts";
import type { ApplyContext } from "./context.ts";
import type { Membership } from "./membership.ts";
import { changeFollow } from "./threads.ts";

export interface Mentions {
  /** What the message says; undefined = it mentions nobody. */
  readonly said: MentionList | undefined;
  /** For whom it counts. */
  readonly called: MentionList;
}

const NOBODY: Mentions = {
  said: undefined,
  called: { accountIds: [], room: false, silentIds: [] },
};

/**
 * Of those whom the text names, the members; everybody, if the author may. It does not count for who has blocked the author, but an
 * admin speaks to everybody in a large room.
 */
export function mentionsOf(
  { state }: ApplyContext,
  { room, member }: Membership,
  command: SendCommand,
): Mentions {
  if (command.mentionIds.length === 0 && !command.mentionsRoom) return NOBODY;
  const isSmall = room.memberCount <= LIMITS.roomMentionMembersMax;
  const toAll = command.mentionsRoom && (isSmall || member.role >= RoomRole.ROOM_ROLE_ADMIN);
  const isReached = (accountId: number) => !state.blockedBy(accountId).has(member.accountId);
  const named = [...new Set(command.mentionIds)].filter((id) => state.member(room.id, id));
  let called: MentionList = { accountIds: named.filter(isReached), room: toAll, silentIds: [] };
  let silentIds = toAll ? [] : named.filter((id) => !isReached(id));
  if (toAll && isSmall) {
    const members = [...state.memberRows(room.id)].filter(({ role }) => role !== 0);
    const ids = members.map(({ accountId }) => accountId).sort((x, y) => x - y);
    silentIds = ids.filter((id) => !isReached(id));
    if (silentIds.length > 0) {
      // Everybody but them is who is left, one by one.
      const accountIds = ids.filter((id) => isReached(id) && id !== member.accountId);
      called = { accountIds, room: false, silentIds: [] };
    }
  }
  const said =
    state.stateVersion >= DISCRETION_SINCE ? { accountIds: named, room: toAll, silentIds } : called;
  const isAnybody = toAll || said.accountIds.length > 0;
  return { said: isAnybody ? said : undefined, called };
}

/** One row for everybody stands for each of them too, so that nobody is counted twice. */
export function addMentions(
  { state }: ApplyContext,
  { id: messageId, roomId, seq, threadRootSeq }: MessageRow,
  { accountIds, room }: MentionList,
): void {
  for (const accountId of room ? [0] : accountIds) {
    state.mentions.add({ accountId, roomId, seq, messageId, threadRootSeq });
  }
}

/**
 * Devices count what is unread by what messages say. Those who are named in one for whom it does not count are told their counts when it
 * comes, and when it is deleted.
 */
export function correctCounts(context: ApplyContext, room: RoomRow, message: MessageRow): void {
  if (message.mentions === null) return;
  const { state, revision } = context;
  for (const accountId of MentionList.decode(message.mentions).silentIds) {
    const member = state.member(room.id, accountId);
    if (member === undefined) continue;
    if (message.threadRootSeq === 0) {
      const counts = state.unread(room, member);
      context.toMember(member, readMarkerEvent(revision, room.id, member.readSeq, counts));
    } else {
      const place = state.followed(member, message.threadRootSeq);
      if (place !== undefined) changeFollow(context, room, member, place);
    }
  }
}
