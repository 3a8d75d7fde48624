// Rooms and their members.
import { bannedFrom, mayNotWrite, type ParleyClient } from "@parley/client";
import { pc } from "@parley/platform/colours";
import { LIMITS, type Room, type RoomMember, RoomVisibility } from "@parley/protocol";
import { serverTime } from "../connect/connection.ts";
import { ACCOUNT, inRoom, SAFER, signedIn } from "../connect/kinds.ts";
import { joinByReference, listRooms, roomTitle, roomTopic } from "../connect/rooms.ts";
import { duration } from "../framework/arguments.ts";
import { argument, type Commands, flag, option } from "../framework/entry.ts";
import { personLine, printable, shortTime, staleRemark } from "../text/format.ts";
import { formatTable } from "../text/table.ts";
import { ROLE_NAMES, ROLES, VISIBILITIES } from "./moderation.ts";

export const muteTime = duration(LIMITS.muteMsMax);

export const commands: Commands = {
  rooms: signedIn({
    help: "list your rooms, or those you can join",
    takes: {
      pattern: argument("[pattern]", "filter by name, with * and ? as wildcards").or(""),
      others: flag("--public", "list public rooms you haven't joined"),
    },
    async run({ pattern, others, json }, { call, print }) {
      const { rooms, staleMs } = await listRooms({ call }, { public: others, pattern });
      const unread = json || others ? [] : (await call("unread")).rooms;
      const counts = new Map(unread.map(({ roomId, unreadCount }) => [roomId, unreadCount]));
      const lines = rooms.length === 0 ? "None." : roomLines(rooms, (id) => counts.get(id) ?? 0);
      print({ rooms, staleMs }, staleRemark(staleMs), lines);
    },
  }),

  "create-room": signedIn({
    help: "create a room",
    takes: {
      name: argument("<name>"),
      isPrivate: flag("--private", "invite only"),
      topic: option("--topic <text>", "room topic").or(""),
    },
    async run({ name, isPrivate, topic }, { call, print }) {
      const visibility = VISIBILITIES[isPrivate ? "private" : "public"];
      const reply = await call("createRoom", { name, visibility, topic });
      print(reply, `Created ${name} (id ${reply.room?.id ?? "?"}).`);
    },
  }),

  star: preference("starred", true, "star a room to keep it at the top"),
  unstar: preference("starred", false, "unstar a room"),
  mute: preference("muted", true, "mute a room, except for mentions"),
  unmute: preference("muted", false, "unmute a room"),

  seen: inRoom({
    help: "show read receipts in a small room",
    async run(_, { client, call, print, roomId }) {
      const reply = await call("listMembers", { roomId, pageSize: 200 });
      const lines = seenLines(reply.members, client.state.account?.id ?? 0);
      print(reply, lines.length === 0 ? "No read receipts." : lines);
    },
  }),

  "read-receipts": signedIn({
    help: "show or change whether you send and see read receipts",
    takes: { choice: argument("[choice]").oneOf(["on", "off"]) },
    async run({ choice }, { call, print }) {
      const shown = choice === "on";
      const reply = choice ? await call("setReadReceipts", { shown }) : await call("getAccount");
      const text = receiptsText(reply.account?.readsHidden === false);
      print(reply, `${text.charAt(0).toUpperCase()}${text.slice(1)}.`);
    },
  }),

  join: signedIn({
    help: "join a public room or accept an invite",
    takes: {
      room: argument("<room-or-link>", `room name or id, or an invite link; ${SAFER}`),
    },
    async run({ room }, { call, print }) {
      const reply = await joinByReference({ call }, room);
      print(reply, `Joined ${reply.room === undefined ? "the room" : roomTitle(reply.room)}.`);
    },
  }),

  leave: inRoom({
    help: "leave a room",
    async run(_, { call, print, roomId, title }) {
      print(await call("leaveRoom", { roomId }), `Left ${title}.`);
    },
  }),

  invite: inRoom({
    help: "add someone to a room",
    takes: { account: ACCOUNT },
    async run({ account }, { call, print, roomId, title }) {
      const reply = await call("inviteMember", { roomId, username: account });
      print(reply, `Added ${account} to ${title}.`);
    },
  }),

  kick: inRoom({
    help: "remove someone from a room",
    takes: { account: ACCOUNT, ban: flag("--ban", "also ban them") },
    async run({ account, ban }, { call, print, roomId, title }) {
      const reply = await call("removeMember", { roomId, username: account, ban });
      print(reply, `${ban ? "Banned" : "Removed"} ${account} from ${title}.`);
    },
  }),

  "mute-member": inRoom({
    help: "stop someone from posting in a room (admins)",
    takes: {
      account: ACCOUNT,
      durationMs: option("--for <time>", "e.g. 90m, 2h or 7d (default: until unmuted)", muteTime),
    },
    async run({ account, durationMs = 0 }, { call, print, roomId, title }) {
      const request = { roomId, username: account, muted: true, durationMs };
      print(await call("muteMember", request), `${account} can't post in ${title}.`);
    },
  }),

  "unmute-member": inRoom({
    help: "let someone post in a room again (admins)",
    takes: { account: ACCOUNT },
    async run({ account }, { call, print, roomId, title }) {
      const reply = await call("muteMember", { roomId, username: account, muted: false });
      print(reply, `${account} can post in ${title}.`);
    },
  }),

  who: inRoom({
    help: "list a room's members",
    takes: { banned: flag("--banned", "list banned people instead (admins)") },
    async run({ banned }, { client, deadlineMs, call, print, roomId }) {
      const reply = banned
        ? { members: await bannedFrom(client, roomId, { deadlineMs }) }
        : await call("listMembers", { roomId, pageSize: 200 });
      print(reply, reply.members.length === 0 ? "No one." : memberLines(client, reply.members));
    },
  }),
};

function preference(name: "starred" | "muted", isOn: boolean, help: string) {
  return inRoom({
    help,
    async run(_, { call, print, roomId, title }) {
      const reply = await call("setRoomPreference", { roomId, [name]: isOn });
      print(reply, `${title} is ${isOn ? "" : "no longer "}${name}.`);
    },
  });
}

function kindText({ visibility, group }: Room): string {
  if (group !== undefined) return "group";
  if (visibility === RoomVisibility.ROOM_VISIBILITY_DIRECT) return "direct";
  return visibility === VISIBILITIES.private ? "private" : "public";
}

export function roomLines(rooms: readonly Room[], unreadIn: (roomId: number) => number): string[] {
  const name = (room: Room) =>
    `${room.starred ? "★ " : ""}${printable(roomTitle(room))}${room.muted ? pc.dim(" (muted)") : ""}`;
  return formatTable(rooms, [
    ["id", ({ id }) => id, "right"],
    ["room", name],
    ["kind", kindText],
    ["members", ({ memberCount }) => memberCount, "right"],
    ["messages", ({ lastSeq }) => lastSeq, "right"],
    ["unread", ({ id }) => (unreadIn(id) > 0 ? pc.bold(pc.yellow(unreadIn(id))) : ""), "right"],
    ["topic", (room) => printable(roomTopic(room))],
  ]);
}

/** The read positions of the others who share them, furthest first. */
export function seenLines(members: readonly RoomMember[], ownId: number): readonly string[] {
  return members
    .filter(({ account, readSeq }) => account !== undefined && account.id !== ownId && readSeq > 0)
    .sort((one, other) => other.readSeq - one.readSeq)
    .map(({ account, readSeq }) => `#${readSeq}  ${printable(account?.username ?? "?")}`);
}

export function receiptsText(shown: boolean): string {
  return shown
    ? "read receipts are on: you send and see them in rooms of up to 50 members"
    : "read receipts are off: you don't send or see them";
}

export function mutedText(member: { readonly writeForbiddenUntilMs: number }): string {
  const untilMs = member.writeForbiddenUntilMs;
  return untilMs === 0 ? "muted" : `muted until ${shortTime(untilMs)}`;
}

export function memberLines(client: ParleyClient, members: readonly RoomMember[]): string[] {
  const nowMs = serverTime(client);
  return members.map((member) => {
    if (member.account === undefined) return "?";
    const role = ROLE_NAMES.find((name) => name !== "member" && ROLES[name] === member.role);
    const muted = mayNotWrite(member, nowMs) ? pc.dim(mutedText(member)) : "";
    return personLine(member.account, nowMs, role ? pc.dim(role) : "", muted);
  });
}
