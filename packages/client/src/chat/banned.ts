import { LIMITS, ParleyError, type RoomMember, RoomRole } from "@parley/protocol";
import type { ParleyClient } from "../client.ts";
import type { CallOptions } from "../session/calls.ts";

const PAGES_MAX = 20;

/**
 * Up to 4,000 people banned from a room. Rejects with PERMISSION_DENIED unless the caller is an
 * admin or owner, and with NOT_YET_SUPPORTED on old servers.
 */
export async function bannedFrom(
  client: Pick<ParleyClient, "call">,
  roomId: number,
  options: CallOptions = {},
): Promise<readonly RoomMember[]> {
  const found: RoomMember[] = [];
  let pageToken = "";
  for (let page = 0; page < PAGES_MAX; page += 1) {
    const request = { roomId, banned: true, pageSize: LIMITS.membersPageMax, pageToken };
    const { members, nextPageToken } = await client.call("listMembers", request, options);
    // An old server ignores `banned`, and lists the members.
    if (members.some(({ role }) => role !== RoomRole.ROOM_ROLE_UNSPECIFIED)) {
      throw new ParleyError("NOT_YET_SUPPORTED", "This server can't list bans yet.");
    }
    found.push(...members);
    pageToken = nextPageToken;
    if (pageToken === "") break;
  }
  return found;
}
