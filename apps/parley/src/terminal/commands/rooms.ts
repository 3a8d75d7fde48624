// Commands that open rooms and change their settings.
import { type Room, RoomHistory, RoomVisibility } from "@parley/protocol";
import { printable } from "../../cli/format.ts";
import { roomLines } from "../../cli/room-commands.ts";
import { joinByReference, listRooms, openDirect } from "../../cli/rooms.ts";
import type { Chat } from "../chat.ts";
import { command } from "./args.ts";

export const ROOM_COMMANDS = [
  command("/rooms", "your rooms, and the public ones you can join", async (chat) => {
    const { book } = chat;
    await chat.loadRooms();
    if (book.rooms.length === 0) chat.print("You are in no room.");
    else chat.print(...roomLines(book.rooms, (id) => book.unread(id)));
    const { rooms } = await listRooms(chat.client, { public: true });
    if (rooms.length > 0) chat.print("You can join:", ...roomLines(rooms, () => 0));
  }),
  command(
    "/join ROOM",
    "open a room; joins it first where you are not in it; an invite's link does as well",
    (chat, args) => {
      const name = args.all || args.fail();
      if (name.startsWith("@")) return switchToDirect(chat, name.slice(1));
      const known = chat.book.find(name);
      return switchTo(chat, async () => known ?? (await joinByReference(chat.client, name)).room);
    },
  ),
  command("/create ROOM [private]", "make a room", (chat, args) => {
    const name = args.all.replace(/\s+private$/i, "") || args.fail();
    const request = { name, visibility: visibilityOf(name !== args.all) };
    return switchTo(chat, async () => (await chat.client.call("createRoom", request)).room);
  }),
  command(
    "/dm ACCOUNT [TEXT]",
    "open the conversation with somebody",
    async (chat, { username, rest }) => {
      await switchToDirect(chat, username);
      if (rest !== "") chat.send(rest);
    },
  ),
  command("/star [off]", "this room stands first; on all your devices", (chat, args) =>
    prefer(chat, { starred: !args.is("off", args.first) }),
  ),
  command(
    "/mute [off]",
    "be shown and told of what mentions you here only; on all your devices",
    (chat, args) => prefer(chat, { muted: !args.is("off", args.first) }),
  ),
  command(
    "/topic [TEXT|off]",
    "what this room is about; with a text: change it; off: say nothing of it",
    async (chat, args) => {
      const { topic } = chat.open.require();
      if (args.all === "") chat.note(printable(topic || "nothing is said of this room"));
      else if (!args.is("off")) await chat.inRoom("updateRoom", { topic: args.all });
      else if (topic !== "") await chat.inRoom("updateRoom", { clearTopic: true });
    },
  ),
  command(
    "/private [off]",
    "for owners: only who is invited finds this room; off: everybody, and reads it from its beginning",
    async (chat, args) => {
      const isPrivate = args.choice(["on", "off"]) !== "off";
      await chat.inRoom("updateRoom", { visibility: visibilityOf(isPrivate) });
      if (isPrivate) chat.note("only who is invited finds this room");
      else chat.note("everybody finds this room, and can read it from its beginning");
    },
  ),
  command(
    "/open-history [off]",
    "for owners of a private room: who comes in, and who is in it, sees what was said before; off: who comes from now on does not",
    async (chat, args) => {
      const isOpen = args.choice(["on", "off"]) !== "off";
      const history = isOpen
        ? RoomHistory.ROOM_HISTORY_OPEN
        : RoomHistory.ROOM_HISTORY_FROM_JOINING;
      await chat.inRoom("updateRoom", { history });
      chat.note(`whoever comes in ${isOpen ? "sees" : "does not see"} what was said before`);
    },
  ),
  command("/rename NAME", "for admins: give this room another name", (chat, args) =>
    chat.inRoom("updateRoom", { name: args.all || args.fail() }),
  ),
  command(
    "/delete-room NAME",
    "for owners: delete this room, for everybody",
    async (chat, args) => {
      const { name } = chat.open.require();
      if (args.all !== name) {
        const warning = "this deletes the room and all its messages, for everybody and for ever";
        return chat.note(`${warning}: /delete-room ${printable(name)} does it`);
      }
      await chat.inRoom("deleteRoom");
      chat.note(`${printable(name)} is gone`);
    },
  ),
  command("/leave", "leave this room", async (chat) => {
    await chat.inRoom("leaveRoom");
    chat.open.close();
  }),
];

function visibilityOf(isPrivate: boolean): RoomVisibility {
  return isPrivate ? RoomVisibility.ROOM_VISIBILITY_PRIVATE : RoomVisibility.ROOM_VISIBILITY_PUBLIC;
}

/** A failure closes the current room, so that text meant for the new one can't end up there. */
async function switchTo(chat: Chat, find: () => Promise<Room | undefined>): Promise<void> {
  const room = await find().catch((cause: unknown) => {
    chat.open.close();
    throw cause;
  });
  if (room !== undefined) await chat.open.open(room);
}

function switchToDirect(chat: Chat, name: string): Promise<void> {
  return switchTo(chat, async () => chat.book.find(`@${name}`) ?? openDirect(chat.client, name));
}

async function prefer(chat: Chat, wanted: Partial<Pick<Room, "starred" | "muted">>): Promise<void> {
  await chat.inRoom("setRoomPreference", wanted);
  const room = { ...chat.book.get(chat.open.id), ...wanted };
  const flags = (["starred", "muted"] as const).filter((flag) => room[flag]);
  chat.note(flags.join(" and ") || "neither starred nor muted");
}
