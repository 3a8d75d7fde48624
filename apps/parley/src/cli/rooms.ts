// How people name rooms on the command line and in the chat.
import { type CallOptions, inviteSecretIn, othersIn, type ParleyClient } from "@parley/client";
import { type Message, ParleyError, type Room, RoomVisibility } from "@parley/protocol";

type Caller = { readonly client: ParleyClient; readonly deadlineMs?: number };

const PAGES_MAX = 20;

export function roomTitle(room: Room): string {
  if (room.visibility !== RoomVisibility.ROOM_VISIBILITY_DIRECT) return room.name;
  const usernames = othersIn(room).map(({ username }) => username);
  return `@${usernames.join(",") || "?"}`;
}

/** A conversation has no topic. It shows its people's names, if they add to the title. */
export function roomTopic(room: Room): string {
  const people = othersIn(room);
  if (people.every((one) => one.displayName === one.username && !one.deactivated))
    return room.topic;
  return people
    .map((one) => one.displayName + (one.deactivated ? " (deactivated)" : ""))
    .join(", ");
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

function folded(name: string): string {
  return name.normalize("NFKC").toLowerCase();
}

function usernamesIn(people: string): string[] {
  return people.split(",").map((name) => name.replace(/^@/, ""));
}

/** The conversation with `people` (`ann` or `@ann,bob`, in any order). Never a named room. */
export function findDirect(rooms: readonly Room[], people: string): Room | undefined {
  const keyOf = (names: string) => usernamesIn(folded(names)).sort().join();
  return rooms.find((room) => room.peer && keyOf(roomTitle(room)) === keyOf(people));
}

/** The room that `reference` (a number, a name, `#name`, `@people`) means among `rooms`. */
export function findRoom(rooms: readonly Room[], reference: string): Room | undefined {
  const bare = reference.replace(/^#/, "");
  const direct = reference.startsWith("@") ? findDirect(rooms, reference) : undefined;
  const byTitle = direct ?? rooms.find((room) => folded(roomTitle(room)) === folded(bare));
  if (byTitle !== undefined || reference.startsWith("@")) return byTitle;
  return /^\d+$/.test(bare) ? rooms.find((room) => room.id === Number(bare)) : undefined;
}

/** A room that the account is in. Rejects with ROOM_NOT_FOUND and what to do. */
export async function ownRoom({ client, deadlineMs }: Caller, reference: string): Promise<Room> {
  const { rooms } = await listRooms(client, { deadlineMs });
  const room = findRoom(rooms, reference);
  if (room !== undefined) return room;
  throw new ParleyError(
    "ROOM_NOT_FOUND",
    `You're not in a room called "${reference}". \`rooms\` lists yours, and \`rooms --public\` those you can join.`,
  );
}

/** Where a message goes: one of the account's rooms, or `@people`. */
export function destination(caller: Caller, to: string): Promise<Room> {
  return to.startsWith("@")
    ? openDirect(caller.client, to, caller.deadlineMs)
    : ownRoom(caller, to);
}

/** Creates the conversation if need be. Several people make a group. */
export async function openDirect(
  client: ParleyClient,
  people: string,
  deadlineMs?: number,
): Promise<Room> {
  const usernames = usernamesIn(people);
  const [username = "", ...others] = usernames;
  if (others.length > 0 && usernames.some((name) => !/^\S+$/.test(name))) {
    const message = "Separate usernames with commas and no spaces, like ann,bob.";
    throw new ParleyError("INVALID_ARGUMENT", message);
  }
  try {
    const { room } =
      others.length > 0
        ? await client.call("openGroup", { usernames }, { deadlineMs })
        : await client.call("openDirect", { username }, { deadlineMs });
    if (room !== undefined) return room;
  } catch (cause) {
    if (!(cause instanceof ParleyError) || cause.reason !== "ACCOUNT_NOT_FOUND") throw cause;
    throw new ParleyError(
      "ACCOUNT_NOT_FOUND",
      `There's no user "${cause.named || username}". \`accounts\` lists everyone.`,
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
