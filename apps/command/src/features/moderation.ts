// What admins and owners do with a room.

import { UsageError } from "@parley/platform/usage-error";
import { RoomHistory, RoomRole, RoomVisibility } from "@parley/protocol";
import { ACCOUNT, inRoom } from "../connect/kinds.ts";
import { roomTitle } from "../connect/rooms.ts";
import { argument, type Commands, option, YES } from "../framework/entry.ts";
import { confirmDeletion } from "../framework/prompt.ts";

export const ROLES = {
  member: RoomRole.ROOM_ROLE_MEMBER,
  admin: RoomRole.ROOM_ROLE_ADMIN,
  owner: RoomRole.ROOM_ROLE_OWNER,
} as const;
export const ROLE_NAMES = Object.keys(ROLES) as (keyof typeof ROLES)[];

export const VISIBILITIES = {
  public: RoomVisibility.ROOM_VISIBILITY_PUBLIC,
  private: RoomVisibility.ROOM_VISIBILITY_PRIVATE,
} as const;

export const HISTORIES = {
  open: RoomHistory.ROOM_HISTORY_OPEN,
  "from-joining": RoomHistory.ROOM_HISTORY_FROM_JOINING,
} as const;

export const commands: Commands = {
  role: inRoom({
    help: "change a member's role (room owners)",
    takes: { account: ACCOUNT, role: argument("<role>").oneOf(ROLE_NAMES) },
    async run({ account, role }, { call, print, roomId, title }) {
      const reply = await call("setRole", { roomId, username: account, role: ROLES[role] });
      print(reply, `${account} now has the ${role} role in ${title}.`);
    },
  }),

  "update-room": inRoom({
    help: "change a room's name or topic (admins), or who can read it (owners)",
    takes: {
      name: option("--name <name>", "new name"),
      topic: option("--topic <text>", 'new topic; "" clears it'),
      visibility: option(
        "--visibility <who>",
        "public: anyone can join and read all history; private: invite only",
      ).oneOf(["public", "private"]),
      history: option(
        "--history <what>",
        "how much history new members of a private room see",
      ).oneOf(["open", "from-joining"]),
    },
    check({ name, topic, visibility, history }) {
      if (name || topic !== undefined || visibility || history) return;
      throw new UsageError("Specify --name, --topic, --visibility or --history.");
    },
    async run({ name = "", topic, visibility, history }, { call, print, room }) {
      const reply = await call("updateRoom", {
        ...{ roomId: room.id, name, topic: topic ?? "", clearTopic: topic === "" },
        ...(visibility && { visibility: VISIBILITIES[visibility] }),
        ...(history && { history: HISTORIES[history] }),
      });
      print(reply, `${roomTitle(reply.room ?? room)}: ${reply.room?.topic ?? ""}`);
    },
  }),

  "delete-room": inRoom({
    help: "delete a room and all its messages (room owners)",
    takes: { yes: YES },
    async run({ yes }, { call, print, roomId, title }) {
      const warning = `This permanently deletes ${title} and all its messages for everyone.`;
      if (!yes) await confirmDeletion("room", title, [warning]);
      print(await call("deleteRoom", { roomId }), `Deleted ${title}.`);
    },
  }),
};
