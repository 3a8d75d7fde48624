// How people name rooms on the command line and in the chat.
import { type CallOptions, inviteSecretIn, type ParleyClient } from "@parley/client";
import { type Message, ParleyError, type Room, RoomVisibility } from "@parley/protocol";
import type { Connected } from "./connection.ts";

const PAGES_MAX = 20;

export function roomTitle(room: Room): string {
  if (room.visibility !== RoomVisibility.ROOM_VISIBILITY_DIRECT) return room.name;
  return `@${room.peer?.username ?? "?"}`;
}

/** One's own rooms, or the public ones that one is not in. */
export async function listRooms(
  client: ParleyClient,
  { deadlineMs, ...filter }: { public?: boolean; pattern?: string } & CallOptions,
): Promise<{ rooms: Room[]; staleMs: number }> {
  const rooms: Room[] = [];
  let pageToken = "";
  let staleMs = 0;
  for (let page = 0; page < PAGES_MAX; page += 1) {
    const reply = await client.call("listRooms", { ...filter, pageToken }, { deadlineMs });
    rooms.push(...reply.rooms);
    staleMs = Math.max(staleMs, reply.staleMs);
    pageToken = reply.nextPageToken;
    if (pageToken === "") break;
  }
  return { rooms, staleMs };
}

function sameName(left: string, right: string): boolean {
  return left.normalize("NFKC").toLowerCase() === right.normalize("NFKC").toLowerCase();
}

/** The room that `reference` (a number, a name, `#name`, `@username`) means among `rooms`. */
export function findRoom(rooms: readonly Room[], reference: string): Room | undefined {
  const bare = reference.replace(/^#/, "");
  const byTitle = rooms.find((room) => sameName(roomTitle(room), bare));
  if (byTitle !== undefined || reference.startsWith("@")) return byTitle;
  return /^\d+$/.test(bare) ? rooms.find((room) => room.id === Number(bare)) : undefined;
}

/** A room that the account is in. Rejects with ROOM_NOT_FOUND and what to do. */
export async function ownRoom({ client, deadlineMs }: Connected, reference: string): Promise<Room> {
  const { rooms } = await listRooms(client, { deadlineMs });
  const room = findRoom(rooms, reference);
  if (room !== undefined) return room;
  throw new ParleyError(
    "ROOM_NOT_FOUND",
    `You're not in a room called "${reference}". \`rooms\` lists yours, and \`rooms --public\` those you can join.`,
  );
}

/** Creates the conversation if need be. */
export async function openDirect(
  client: ParleyClient,
  username: string,
  deadlineMs?: number,
): Promise<Room> {
  const bare = username.replace(/^@/, "");
  try {
    const { room } = await client.call("openDirect", { username: bare }, { deadlineMs });
    if (room !== undefined) return room;
  } catch (cause) {
    if (!(cause instanceof ParleyError) || cause.reason !== "ACCOUNT_NOT_FOUND") throw cause;
    throw new ParleyError(
      "ACCOUNT_NOT_FOUND",
      `There's no user "${bare}". \`accounts\` lists everyone.`,
    );
  }
  throw new ParleyError("INTERNAL", "the server sent no room");
}

/** `reference` is an invite link or names a public room. */
export async function joinByReference(
  client: ParleyClient,
  reference: string,
  deadlineMs?: number,
) {
  const inviteSecret = inviteSecretIn(reference);
  if (inviteSecret !== undefined) {
    return await client.call("joinRoom", { inviteSecret }, { deadlineMs });
  }
  const open = await listRooms(client, { deadlineMs, public: true });
  const own = await listRooms(client, { deadlineMs });
  const room = findRoom(open.rooms, reference) ?? findRoom(own.rooms, reference);
  if (room !== undefined) return await client.call("joinRoom", { roomId: room.id }, { deadlineMs });
  throw new ParleyError("ROOM_NOT_FOUND", `There is no public room "${reference}".`);
}

export async function messageOf(
  client: ParleyClient,
  roomId: number,
  seq: number,
  deadlineMs?: number,
): Promise<Message | undefined> {
  const range = { roomId, beforeSeq: seq + 1, limit: 1 };
  const { messages } = await client.call("history", range, { deadlineMs });
  return messages.find((message) => message.seq === seq);
}
