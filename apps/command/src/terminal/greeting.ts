import { unreadOf } from "@parley/client";
import { pc } from "@parley/platform/colours";
import { listRooms } from "../connect/rooms.ts";
import { printable, unreadText } from "../text/format.ts";
import type { Chat } from "./chat.ts";

/** Says who is signed in and what is unread, and opens the busiest room. */
export async function greet(chat: Chat): Promise<void> {
  const { book, client } = chat;
  const name = client.account === undefined ? "" : ` as ${printable(client.account.username)}`;
  chat.print(`Signed in${name}. ${pc.dim("Type /help for commands.")}`);
  const unread = book.rooms.filter(({ id }) => book.waiting(id) > 0);
  const among = unread.length > 0 ? unread : book.rooms;
  const [first] = among.toSorted((a, b) => b.lastSeq - a.lastSeq || a.id - b.id);
  if (first === undefined) return suggestRooms(chat);
  if (unread.length === 0) chat.note("no unread messages");
  else {
    const each = unread.map(({ id }) => `${book.title(id)} ${book.waiting(id)}`);
    const mentionCount = unread.reduce((sum, room) => sum + unreadOf(room).mentions, 0);
    const total = unreadText({ unreadCount: book.waitingExcept(0), mentionCount });
    chat.print(pc.yellow(`${total}: ${each.join(", ")}`));
  }
  await chat.open.open(first);
}

async function suggestRooms(chat: Chat): Promise<void> {
  const { rooms } = await listRooms(chat.client, { public: true });
  const names = rooms.slice(0, 10).map((room) => printable(room.name));
  if (names.length === 0) chat.note("no rooms yet; start one with /create lobby");
  else chat.note(`/create a room, or /join one of these: ${names.join(", ")}`);
}
