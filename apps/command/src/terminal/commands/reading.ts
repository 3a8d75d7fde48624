// Commands that find messages and keep track of what was read.
import { type SearchFields, searchLocalDays } from "@parley/client";
import { pc } from "@parley/platform/colours";
import { messageOf, roomTitle } from "../../connect/rooms.ts";
import { seenLines } from "../../features/rooms.ts";
import {
  BODY_INDENT,
  mentionsText,
  messageLine,
  searchLine,
  unreadText,
} from "../../text/format.ts";
import type { Chat } from "../chat.ts";
import { threadNews } from "../open-room.ts";
import { command } from "../slash.ts";

const HISTORY_DEFAULT = 20;
const HISTORY_MAX = 200;
const SEARCH_PAGE = 10;
const SAVED_PAGE = 20;

export const READING_COMMANDS = [
  command("/history [N|new]", "show older messages, or older unread ones", ({ open }, args) => {
    if (args.is("new")) return open.showNews();
    return open.showHistory(args.all === "" ? HISTORY_DEFAULT : args.number(args.all, HISTORY_MAX));
  }),
  command(
    "/search WORDS",
    "filters: from:@name in:#room before: after: has:link",
    async (chat, args) => {
      const page = args.all === "" ? (chat.nextSearch ?? args.fail()) : { query: args.all };
      const search = (one: SearchFields) => chat.client.search({ ...one, pageSize: SEARCH_PAGE });
      const { hits, nextPageToken } = await searchLocalDays(search, page.query, page.pageToken);
      chat.nextSearch = nextPageToken === "" ? undefined : { ...page, pageToken: nextPageToken };
      if (hits.length === 0) chat.note("no results");
      // The newest hit comes last, next to the input.
      for (const hit of hits.toReversed()) {
        const room = chat.book.get(hit.message?.roomId ?? 0);
        const message = hit.message && chat.named(hit.message);
        chat.print(searchLine({ ...hit, message }, room === undefined ? "" : roomTitle(room)));
      }
      if (nextPageToken !== "") chat.note("type /search for older results");
    },
  ),
  command("/show N", "show message N, even if you blocked its author", async (chat, { seq }) => {
    const message = await messageOf(chat.client, chat.roomId, seq);
    if (message !== undefined) chat.print(messageLine(chat.named(message)));
  }),
  command("/pins", "list pinned messages", async (chat) => {
    const { messages } = await chat.inRoom("listPins");
    if (messages.length === 0) chat.note("no pinned messages");
    for (const message of messages) chat.print(messageLine(chat.named(message)));
  }),
  command("/bookmark N [off]", "save message N for later, or remove it", async (chat, args) => {
    const saved = args.choice(["on", "off"], args.rest) !== "off";
    await chat.inRoom("saveMessage", { seq: args.seq, saved });
    chat.note(`#${args.seq} is ${saved ? "saved; see /saved" : "no longer saved"}`);
  }),
  command("/saved [more]", "list your saved messages", async (chat, args) => {
    const isMore = args.choice(["more"]) !== undefined;
    if (isMore && chat.nextSaved === "") return chat.note("no more; /saved shows the latest");
    const page = { pageSize: SAVED_PAGE, pageToken: isMore ? chat.nextSaved : "" };
    const { messages, nextPageToken } = await chat.client.call("listSaved", page);
    chat.nextSaved = nextPageToken;
    if (messages.length === 0) chat.note("no saved messages; add one with /bookmark N");
    for (const one of messages.toReversed()) {
      chat.print(pc.dim(`[${chat.book.title(one.roomId)}] `) + messageLine(chat.named(one)));
    }
    if (nextPageToken !== "") chat.note("type /saved more for older ones");
  }),
  command("/unread [N]", "list unread rooms, or mark unread from message N", async (chat, args) => {
    if (args.all === "") return showUnread(chat);
    const markedSeq = args.number(args.all);
    await chat.inRoom("setRoomPreference", { markedSeq });
    chat.note(`next time, this room opens at #${markedSeq} on all your devices`);
  }),
  command("/read", "mark this room as read; /read all marks every room", async (chat, args) => {
    const { client, book, open } = chat;
    for (const { id: roomId, markedSeq } of args.is("all") ? book.rooms : [open.require()]) {
      if (markedSeq > 0) await client.call("setRoomPreference", { roomId, markedSeq: 0 });
      const room = book.get(roomId);
      if (room === undefined || book.unread(roomId) === 0) continue;
      await open.markRead(room);
      for (const { threadRootSeq } of room.threads.filter((one) => one.unreadCount > 0)) {
        await client.call("markRead", { roomId, threadRootSeq, seq: room.lastSeq });
      }
    }
    chat.note("marked as read");
  }),
  command("/seen", "show how far others have read", async (chat) => {
    const lines = seenLines(await chat.members(), chat.ownId);
    chat.list(lines, "no read receipts in this room");
  }),
];

async function showUnread(chat: Chat): Promise<void> {
  const reply = await chat.client.call("unread");
  chat.print(unreadText(reply));
  for (const { roomId, unreadCount, mentionCount } of reply.rooms) {
    const room = chat.book.get(roomId);
    if (unreadCount === 0 || room === undefined) continue;
    const count = String(unreadCount).padStart(5);
    chat.print(`  ${count}  ${chat.book.title(roomId)}${mentionsText(mentionCount)}`);
    for (const line of threadNews(room)) chat.print(pc.dim(" ".repeat(BODY_INDENT + 1) + line));
  }
  for (const { id, markedSeq } of chat.book.rooms) {
    if (markedSeq > 0) chat.note(`marked: ${chat.book.title(id)}, unread from #${markedSeq}`);
  }
}
