// Commands that open rooms and change their settings.
import type { Room } from "@parley/protocol";
import { findDirect, joinByReference, listRooms, openDirect } from "../../connect/rooms.ts";
import { HISTORIES, VISIBILITIES } from "../../features/moderation.ts";
import { roomLines } from "../../features/rooms.ts";
import { printable } from "../../text/format.ts";
import type { Chat } from "../chat.ts";
import { command } from "../slash.ts";

export const ROOM_COMMANDS = [
  command("/rooms", "list your rooms and those you can join", async (chat) => {
    const { book } = chat;
    await chat.loadRooms();
    if (book.rooms.length === 0) chat.print("You haven't joined any rooms yet.");
    else chat.print(...roomLines(book.rooms, (id) => book.unread(id)));
    const { rooms } = await listRooms(chat.client, { public: true });
    if (rooms.length > 0) chat.print("You can join:", ...roomLines(rooms, () => 0));
  }),
  command("/join ROOM", "open or join a room, by name or invite link", (chat, args) => {
    const name = args.all || args.fail();
    if (name.startsWith("@")) return switchToDirect(chat, name.slice(1));
    const known = chat.book.find(name);
    return switchTo(chat, async () => known ?? (await joinByReference(chat.client, name)).room);
  }),
  command("/create ROOM [private]", "create a room", (chat, args) => {
    const name = args.all.replace(/\s+private$/i, "") || args.fail();
    const request = { name, visibility: VISIBILITIES[name === args.all ? "public" : "private"] };
    return switchTo(chat, async () => (await chat.client.call("createRoom", request)).room);
  }),
  command(
    "/dm ACCOUNT [TEXT]",
    "message a person, or a group: /dm ann,bob",
    async (chat, { username, rest }) => {
      await switchToDirect(chat, username);
      if (rest !== "") chat.send(rest);
    },
  ),
  command("/star [off]", "keep this room at the top of your list", (chat, args) =>
    prefer(chat, { starred: !args.is("off", args.first) }),
  ),
  command("/mute [off]", "mute this room, except for mentions", (chat, args) =>
    prefer(chat, { muted: !args.is("off", args.first) }),
  ),
  command("/topic [TEXT|off]", "show, set or clear the topic", async (chat, args) => {
    const { topic } = chat.open.require();
    if (args.all === "") chat.note(printable(topic || "no topic set"));
    else if (!args.is("off")) await chat.inRoom("updateRoom", { topic: args.all });
    else if (topic !== "") await chat.inRoom("updateRoom", { clearTopic: true });
  }),
  command(
    "/private [off]",
    "make this room private; off makes it and its history public (owners)",
    async (chat, args) => {
      const isPrivate = args.choice(["on", "off"]) !== "off";
      const visibility = VISIBILITIES[isPrivate ? "private" : "public"];
      await chat.inRoom("updateRoom", { visibility });
      if (isPrivate) chat.note("this room is now private");
      else chat.note("this room is now public; anyone can read its full history");
    },
  ),
  command(
    "/open-history [off]",
    "let members of a private room see messages from before they joined (owners)",
    async (chat, args) => {
      const isOpen = args.choice(["on", "off"]) !== "off";
      await chat.inRoom("updateRoom", { history: HISTORIES[isOpen ? "open" : "from-joining"] });
      chat.note(`new members ${isOpen ? "can" : "can't"} see earlier messages`);
    },
  ),
  command("/rename NAME", "rename this room (admins)", (chat, args) =>
    chat.inRoom("updateRoom", { name: args.all || args.fail() }),
  ),
  command("/delete-room NAME", "delete this room for everyone (owners)", async (chat, args) => {
    const { name } = chat.open.require();
    if (args.all !== name) {
      const warning = "this permanently deletes the room and its messages for everyone";
      return chat.note(`${warning}; to confirm, type /delete-room ${printable(name)}`);
    }
    await chat.inRoom("deleteRoom");
    chat.note(`${printable(name)} was deleted`);
  }),
  command("/leave", "leave this room", async (chat) => {
    await chat.inRoom("leaveRoom");
    chat.open.close();
  }),
];

/** A failure closes the current room, so that text meant for the new one can't end up there. */
async function switchTo(chat: Chat, find: () => Promise<Room | undefined>): Promise<void> {
  const room = await find().catch((cause: unknown) => {
    chat.open.close();
    throw cause;
  });
  if (room !== undefined) await chat.open.open(room);
}

function switchToDirect(chat: Chat, name: string): Promise<void> {
  const known = findDirect(chat.book.rooms, name);
  return switchTo(chat, async () => known ?? openDirect(chat.client, name));
}

async function prefer(chat: Chat, wanted: Partial<Pick<Room, "starred" | "muted">>): Promise<void> {
  await chat.inRoom("setRoomPreference", wanted);
  const room = { ...chat.book.get(chat.open.id), ...wanted };
  const flags = (["starred", "muted"] as const).filter((flag) => room[flag]);
  chat.note(flags.join(" and ") || "not starred or muted");
}
