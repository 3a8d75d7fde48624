// What was said in a private room before somebody entered it is not shown to them, unless an owner has opened it.

/**
 * The number of the last message of the room that the member does not see; 0 = it sees all. Opening a room's history is one change of the room:
 * it is for everybody who had joined by then.
 */
export function historyFloor(
  room: { readonly historyOpenedRevision: number } | undefined,
  member: { readonly joinedRevision: number; readonly hiddenUpToSeq: number } | undefined,
): number {
  if (room === undefined || member === undefined) return 0;
  return member.joinedRevision > room.historyOpenedRevision ? member.hiddenUpToSeq : 0;
}
