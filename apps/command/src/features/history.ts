// Reading, changing and following messages.
import { type SearchFields, searchLocalDays } from "@parley/client";
import {
  Consistency,
  type Event,
  LIMITS,
  type Message,
  type Room,
  type SearchResponse,
} from "@parley/protocol";
import type { Caller } from "../connect/connection.ts";
import { inRoom, limitOption, MESSAGE, ROOM, signedIn } from "../connect/kinds.ts";
import {
  findRoom,
  listRooms,
  messageOf,
  ownRoom,
  readableRooms,
  roomTitle,
} from "../connect/rooms.ts";
import { fromOne, fromZero, messageNumber } from "../framework/arguments.ts";
import { argument, type Commands, flag, option, rest } from "../framework/entry.ts";
import { emojiOf, noSuchEmoji } from "../text/emoji.ts";
import {
  mentionsText,
  messageLine,
  printable,
  reactionsText,
  searchLine,
  staleRemark,
  unreadText,
} from "../text/format.ts";
import { textOf } from "./sending.ts";

const TOKEN = option("--token <token>", "next_page_token of the previous page");
const PAGE = {
  limit: limitOption(LIMITS.historyPageMax, LIMITS.historyPageDefault),
  beforeSeq: option("--before <n>", "only messages before this one", fromOne),
};

export const commands: Commands = {
  history: inRoom({
    help: "show a room's messages",
    takes: {
      ...PAGE,
      after: option("--after <n>", "only messages after this one; 0 = from the start", fromZero),
      linearizable: flag("--linearizable", "include everything acknowledged by any server"),
    },
    async run({ limit, beforeSeq = 0, after, linearizable }, { call, print, roomId }) {
      const range = { limit, beforeSeq, afterSeq: after ?? 0, fromStart: after === 0 };
      const consistency = linearizable
        ? Consistency.CONSISTENCY_LINEARIZABLE
        : Consistency.CONSISTENCY_LOCAL;
      const reply = await call("history", { roomId, ...range, consistency });
      print(reply, staleRemark(reply.staleMs), linesOf(reply.messages));
    },
  }),

  thread: inRoom({
    help: "show a message's thread",
    takes: {
      threadRootSeq: MESSAGE,
      ...PAGE,
      afterSeq: option("--after <n>", "only messages after this one", fromOne),
    },
    async run({ threadRootSeq, limit, beforeSeq = 0, afterSeq = 0 }, { call, print, roomId }) {
      const reply = await call("thread", { roomId, threadRootSeq, limit, beforeSeq, afterSeq });
      print(reply, staleRemark(reply.staleMs), linesOf([reply.root, ...reply.messages]));
    },
  }),

  follow: inRoom({
    help: "get notified about replies in a thread",
    takes: { seq: MESSAGE, remove: flag("--remove", "unfollow") },
    async run({ seq, remove }, { call, print, roomId }) {
      const reply = await call("followThread", { roomId, seq, follow: !remove });
      print(reply, `You're ${reply.followed === undefined ? "not " : ""}following #${seq}.`);
    },
  }),

  unread: signedIn({
    help: "count unread messages",
    async run({ json }, { call, print }) {
      const reply = await call("unread");
      const titles = titlesOf(json ? [] : (await call("listRooms")).rooms);
      const waiting = reply.rooms.filter((room) => room.unreadCount > 0);
      const lines = waiting.map(({ roomId, unreadCount, mentionCount }) => {
        const title = printable(titles.get(roomId) ?? `room ${roomId}`);
        return `  ${String(unreadCount).padStart(5)}  ${title}${mentionsText(mentionCount)}`;
      });
      print(reply, staleRemark(reply.staleMs), unreadText(reply), lines);
    },
  }),

  search: signedIn({
    help: "search messages, newest first",
    takes: {
      words: rest(
        "<query...>",
        'words, "exact phrases", prefixes* and filters: from:@name in:#room before:2026-01-31 after:2026-01-31 (local days; UTC if piped or with --json) has:link|mention|reaction|pin',
      ),
      pageSize: limitOption(LIMITS.searchPageMax, LIMITS.searchPageDefault),
      pageToken: TOKEN,
    },
    async run({ words, pageSize, pageToken, json }, { client, deadlineMs, call, print }) {
      const query = words.join(" ");
      const search = (page: SearchFields) => client.search({ ...page, pageSize }, { deadlineMs });
      const local = () => searchLocalDays(search, query, pageToken);
      // Programs get the API's days, wherever they run.
      const reply = await (process.stdout.isTTY && !json ? local() : search({ query, pageToken }));
      const titles = titlesOf(json ? [] : (await listRooms({ call })).rooms);
      print(reply, searchLines(reply, titles, process.stdout.isTTY));
    },
  }),

  read: inRoom({
    help: "mark a room as read",
    takes: {
      seq: argument("[message]", "up to this message (default: all)", fromOne),
      thread: option("--thread <n>", "mark this followed thread instead", fromOne),
    },
    async run({ seq, thread = 0 }, { call, print, room, title }) {
      const request = { roomId: room.id, seq: seq ?? room.lastSeq, threadRootSeq: thread };
      const reply = await call("markRead", request);
      const where = thread === 0 ? title : `thread #${thread}`;
      if (thread > 0 && reply.readSeq === 0) print(reply, `You're not following #${thread}.`);
      else print(reply, `Marked ${where} as read up to #${reply.readSeq}.`);
    },
  }),

  edit: inRoom({
    help: "edit one of your messages",
    takes: {
      seq: MESSAGE,
      body: rest("<text...>", "new text (- for standard input)").map(textOf),
    },
    async run({ seq, body }, { call, print, roomId }) {
      const reply = await editMessage({ call }, roomId, seq, body);
      print(reply, linesOf([reply.message]));
    },
  }),

  react: inRoom({
    help: "add or remove a reaction",
    takes: {
      seq: MESSAGE,
      typed: argument("<emoji>", "an emoji or its name, e.g. tada"),
      remove: flag("--remove", "remove the reaction"),
    },
    async check({ typed, remove }) {
      // A reaction added with another client can be removed, even if it is unknown here.
      if (!remove && (await emojiOf(typed)) === undefined) throw noSuchEmoji(typed);
    },
    async run({ seq, typed, remove }, { call, print, roomId }) {
      const emoji = (await emojiOf(typed)) ?? typed;
      const reply = await call("react", { roomId, seq, emoji, add: !remove });
      print(reply, `#${seq} has ${reactionsText(reply.reactions) || "no reactions"}.`);
    },
  }),

  pin: inRoom({
    help: "pin a message",
    takes: { seq: MESSAGE, remove: flag("--remove", "unpin it") },
    async run({ seq, remove }, { call, print, roomId }) {
      const reply = await call("pin", { roomId, seq, pinned: !remove });
      print(reply, `#${seq} is ${remove ? "not " : ""}pinned.`);
    },
  }),

  pins: inRoom({
    help: "list a room's pinned messages, latest first",
    async run(_, { call, print, roomId }) {
      const reply = await call("listPins", { roomId });
      print(reply, staleRemark(reply.staleMs), linesOf(reply.messages));
    },
  }),

  bookmark: signedIn({
    help: "add a message to your saved messages",
    takes: { room: ROOM, seq: MESSAGE, remove: flag("--remove", "remove it instead") },
    async run({ room, seq, remove }, { call, print }) {
      // What was saved in a public room stays after leaving it.
      const left = remove ? findRoom(await readableRooms({ call }), room) : undefined;
      const { id: roomId } = left ?? (await ownRoom({ call }, room));
      const reply = await call("saveMessage", { roomId, seq, saved: !remove });
      print(reply, `#${seq} is ${remove ? "no longer " : ""}saved.`);
    },
  }),

  saved: signedIn({
    help: "list your saved messages, latest first",
    takes: { pageSize: limitOption(LIMITS.savedPageMax, LIMITS.savedPageMax), pageToken: TOKEN },
    async run({ pageSize, pageToken = "", json }, { call, print }) {
      const reply = await call("listSaved", { pageSize, pageToken });
      const titles = titlesOf(json ? [] : await readableRooms({ call }));
      print(
        reply,
        staleRemark(reply.staleMs),
        reply.messages.map(
          (one) => `[${printable(titles.get(one.roomId) ?? "?")}] ${messageLine(one)}`,
        ),
        reply.messages.length === 0 && process.stdout.isTTY === true && "No saved messages.",
        reply.nextPageToken !== "" && `More with --token ${reply.nextPageToken}`,
      );
    },
  }),

  delete: inRoom({
    help: "delete messages",
    takes: { seqs: rest("<message...>", "message numbers", messageNumber) },
    async run({ seqs }, { call, print, roomId }) {
      const reply = await call("delete", { roomId, seqs: [...seqs] });
      print(reply, `${reply.deletedCount} deleted.`);
    },
  }),

  subscribe: signedIn({
    help: "stream events as they happen",
    takes: {
      after: option(
        "--after <revision>",
        "start after this revision; 0 = from the beginning (default: now)",
        fromZero,
      ),
      count: option("--count <n>", "stop after this many events", fromOne),
    },
    async run({ after, count, json }, { client, print }) {
      const end = new AbortController();
      process.once("SIGINT", () => end.abort());
      process.stdout.once("error", () => end.abort());
      let seen = 0;
      for await (const item of client.subscribe({ afterRevision: after, signal: end.signal })) {
        if (item.kind === "resync") {
          process.stderr.write(`Earlier events are no longer available (${item.reason}).\n`);
          continue;
        }
        print(item.event, !json && eventLine(item.event));
        seen += 1;
        if (seen === count) break;
      }
    },
  }),
};

function linesOf(messages: readonly (Message | undefined)[]): readonly string[] {
  return messages.flatMap((message) => (message === undefined ? [] : messageLine(message)));
}

function titlesOf(rooms: readonly Room[]): ReadonlyMap<number, string> {
  return new Map(rooms.map((room) => [room.id, roomTitle(room)]));
}

/** Scripts expect no output when nothing is found. */
export function searchLines(
  { hits, nextPageToken, staleMs }: SearchResponse,
  titles: ReadonlyMap<number, string>,
  isTerminal: boolean,
): readonly string[] {
  const isNothing = hits.length === 0 && nextPageToken === "";
  return [
    ...staleRemark(staleMs),
    ...hits.map((hit) => searchLine(hit, titles.get(hit.message?.roomId ?? 0) ?? "")),
    ...(isNothing && isTerminal ? ["No results."] : []),
    ...(nextPageToken === "" ? [] : [`More with --token ${nextPageToken}`]),
  ];
}

/** Edits the latest version. If the message is missing, the edit itself says so. */
export async function editMessage(caller: Caller, roomId: number, seq: number, body: string) {
  const expectedVersion = (await messageOf(caller, roomId, seq))?.version ?? 0;
  return await caller.call("edit", { roomId, seq, body, expectedVersion });
}

function eventLine({ event: what }: Event): string | false {
  switch (what?.$case) {
    case "message":
      return `[room ${what.value.roomId}] ${messageLine(what.value)}`;
    case "messageChanged":
      return `[room ${what.value.roomId}] changed: ${messageLine(what.value)}`;
    case "roomReset":
      return `you are in ${printable(what.value.room === undefined ? "?" : roomTitle(what.value.room))}`;
    case "roomRemoved":
      return `you are no longer in room ${what.value.roomId}`;
    default:
      return false;
  }
}
