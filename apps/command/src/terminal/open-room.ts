// The open room: its history, which messages are shown, and the read marker.
import type { CallName, CallResult } from "@parley/client";
import { othersIn, type ParleyClient, ParleyError } from "@parley/client";
import { pc } from "@parley/platform/colours";
import {
  type HistoryRequest,
  LIMITS,
  type Message,
  type RequestOf,
  type Room,
  type RoomMember,
} from "@parley/protocol";
import { serverTime } from "../connect/connection.ts";
import { messageOf } from "../connect/lookups.ts";
import { clockTime, dayName, formatAge, printable } from "../text/format.ts";
import { BODY_INDENT, messageLine } from "../text/messages.ts";
import { personStatus } from "../text/people.ts";
import { roomTitle, roomTopic, threadNews } from "../text/rooms.ts";
import { OpenQuotes, quoteText } from "./quotes.ts";
import type { RoomBook } from "./room-book.ts";

const SHOWN_LINES = 15;
const HIDDEN = "messages from before you joined are hidden";
const MARKED = "── marked unread ──";
const MARK_READ_DELAY_MS = 500;
const HISTORY_ON_OPEN = 15;
/** A room opens with its unread messages and a few before them, up to this limit. */
const HISTORY_ON_OPEN_MAX = 50;
const NEWS_PAGE = 50;
const READ_BEFORE_UNREAD = 5;

export interface OpenRoomParts {
  readonly client: ParleyClient;
  readonly book: RoomBook;
  readonly print: (text: string) => void;
  /** The open room or its read marker has changed. */
  readonly onChange: () => void;
  readonly named: (message: Message) => Message;
  readonly isBlocked: (accountId: number) => boolean;
}

export class OpenRoom {
  readonly #parts: OpenRoomParts;
  #room: Room | undefined;
  /** Sequence numbers of the first and last message that is shown; 0 = none yet. */
  #oldestShown = 0;
  #newestShown = 0;
  /** Unread messages above the first page. They start after `from`; shown up to `shownTo`. */
  #newsAbove: { readonly from: number; readonly shownTo: number } | undefined;
  /** The day of the message that was shown last. */
  #day = "";
  /** Shows the messages that are held back while history or a quote is loading. */
  #early: (() => void)[] | undefined;
  readonly quotes: OpenQuotes;
  #markTimer: NodeJS.Timeout | undefined;

  constructor(parts: OpenRoomParts) {
    this.#parts = parts;
    this.quotes = new OpenQuotes(parts.client);
  }

  /** 0 = none is open. */
  get id(): number {
    return this.#room?.id ?? 0;
  }

  get #current(): Room | undefined {
    return this.#parts.book.get(this.id) ?? this.#room;
  }

  get title(): string {
    return this.#current === undefined ? "" : printable(roomTitle(this.#current));
  }

  get heading(): string {
    const topic = roomTopic(this.require());
    return topic === "" ? this.title : `${this.title}: ${printable(topic)}`;
  }

  /** Throws a ParleyError that says what to do when none is open. */
  require(): Room {
    if (this.#current !== undefined) return this.#current;
    const message = "Open a room first: /rooms lists them, /join ROOM opens one.";
    throw new ParleyError("INVALID_ARGUMENT", message);
  }

  /** Calls an operation on this room. */
  call<N extends CallName>(name: N, fields: Partial<RequestOf<N>> = {}): Promise<CallResult<N>> {
    return this.#parts.client.call(name, { ...fields, roomId: this.require().id });
  }

  async members(): Promise<RoomMember[]> {
    return (await this.call("listMembers", { pageSize: LIMITS.membersPageMax })).members;
  }

  /** A failure closes the current room, so that text meant for the new one can't end up there. */
  async switchTo(find: () => Promise<Room | undefined>): Promise<void> {
    const room = await find().catch((cause: unknown) => {
      this.close();
      throw cause;
    });
    if (room !== undefined) await this.open(room);
  }

  /** Shows the newest messages, and from then on each as it comes. */
  async open(room: Room): Promise<void> {
    const { book, client, print } = this.#parts;
    book.put({ ...room, ...book.get(room.id) });
    this.#room = room;
    this.#oldestShown = 0;
    this.#newestShown = 0;
    this.#newsAbove = undefined;
    this.#day = dayName(Date.now());
    const release = this.#holdBack();
    this.quotes.reset(room.id);
    this.#parts.onChange();
    print(pc.bold(this.heading));
    for (const person of othersIn(this.require())) {
      const status = personStatus(person, serverTime(client));
      if (status !== "") print(`-- ${printable(person.username)}'s status: ${status}`);
    }
    await this.#showNewest().finally(release);
    this.#markReadSoon();
  }

  /** Returns how to release new messages. That does nothing once another room was opened. */
  #holdBack(): () => void {
    const early: (() => void)[] = [];
    this.#early = early;
    return () => {
      if (this.#early !== early) return;
      this.#early = undefined;
      for (const show of early) show();
    };
  }

  close(): void {
    this.#room = undefined;
    this.#parts.onChange();
  }

  stop(): void {
    clearTimeout(this.#markTimer);
  }

  /** Shows a new message, unless the history already has. */
  show(message: Message, suffix: string): void {
    if (message.roomId !== this.id || message.seq <= this.#newestShown) return;
    if (message.threadRootSeq > 0) return;
    if (this.#early === undefined && this.quotes.lacks(message)) {
      void this.quotes.lookUp([message]).then(this.#holdBack());
    }
    if (this.#early !== undefined) {
      this.#early.push(() => this.show(message, suffix));
      return;
    }
    if (this.#oldestShown === 0) this.#oldestShown = message.seq;
    this.#newestShown = message.seq;
    this.#print(message, suffix);
    this.#markReadSoon();
  }

  #print(message: Message, suffix = ""): void {
    this.quotes.keep(message);
    const day = dayName(message.sentAtMs);
    if (day !== this.#day) this.#rule(day);
    this.#day = day;
    const quote = quoteText(this.quotes.of(message));
    const isBlocked = this.#parts.isBlocked(message.authorId) && !message.deleted;
    const unsaid = {
      body: `(blocked; /show ${message.seq})`,
      card: undefined,
      poll: undefined,
      previews: undefined,
    };
    const shown = isBlocked ? { ...message, ...unsaid } : message;
    const line = messageLine(this.#parts.named(shown), clockTime(message.sentAtMs), quote);
    this.#parts.print(`${process.stdout.isTTY ? shortened(line, message.seq) : line}${suffix}`);
  }

  #rule(text: string): void {
    this.#parts.print(pc.dim(`── ${text} ──`));
  }

  async #showNewest(): Promise<void> {
    const { client, book, print } = this.#parts;
    const { id, lastSeq, markedSeq: marked, readSeq, unreadCount: unread } = this.require();
    const news = Math.max(unread, marked === 0 ? 0 : lastSeq - marked + 1);
    const wanted = news === 0 ? 0 : news + READ_BEFORE_UNREAD;
    const count = Math.min(HISTORY_ON_OPEN_MAX, Math.max(HISTORY_ON_OPEN, wanted));
    const messages = await this.#fetchInRoom(count);
    if (messages.length === 0) print(pc.dim(`-- ${this.#isHidden ? HIDDEN : "no messages yet"}`));
    const isFurtherUp = marked > 0 && marked < (messages[0]?.seq ?? 0);
    if (isFurtherUp) await this.#showMarked(id, marked);
    const isOwn = (message: Message) => message.authorId === client.account?.id;
    const newHere = messages.filter((one) => one.seq > readSeq && !isOwn(one) && !one.deleted);
    const from = Math.max(readSeq, book.get(id)?.hiddenUpToSeq ?? 0);
    const isCut = (messages[0]?.seq ?? 0) > from + 1;
    const above = isCut ? Math.max(0, unread - newHere.length) : 0;
    if (above > 0) this.#newsAbove = { from, shownTo: from };
    const firstMarked = marked > 0 && !isFurtherUp && messages.find(({ seq }) => seq >= marked);
    const firstNew = messages.find((one) => one.seq > readSeq && (above > 0 || !isOwn(one)));
    const further = above > 0 ? `, the first ${above} further up: /history new` : "";
    for (const message of messages) {
      if (message === firstMarked) print(pc.yellow(MARKED));
      if (message === firstNew && unread > 0) print(pc.yellow(`── ${unread} new${further} ──`));
      this.#print(message);
    }
    // If this fails, the mark stays for next time.
    if (marked > 0) client.call("setRoomPreference", { roomId: id, markedSeq: 0 }).catch(() => {});
    for (const line of threadNews(this.require())) print(pc.yellow(line));
  }

  /** Shows the marked message alone, because too many have come since. */
  async #showMarked(roomId: number, seq: number): Promise<void> {
    const message = await messageOf(this.#parts.client, roomId, seq);
    if (message === undefined) return;
    this.#parts.print(pc.yellow(MARKED));
    this.#print(message);
    this.#rule("type /history for the messages in between");
  }

  /** `count` messages before those that have been shown. */
  async showHistory(count: number): Promise<void> {
    const messages = await this.#fetchInRoom(count);
    if (messages.length === 0) {
      this.#parts.print(pc.dim(`-- ${this.#isHidden ? HIDDEN : "no older messages"}`));
      return;
    }
    const from = this.#newsAbove?.from ?? 0;
    const isWhereNewsBegin = this.#newsAbove !== undefined && this.#oldestShown <= from + 1;
    if (isWhereNewsBegin) this.#newsAbove = undefined;
    this.#showEarlier(messages, "end of older messages", isWhereNewsBegin ? from : undefined);
  }

  /** Shows the next page of the unread messages that did not fit when the room opened. */
  async showNews(): Promise<void> {
    let messages: readonly Message[] = [];
    while (messages.length === 0 && this.#newsAbove !== undefined) {
      const { from, shownTo } = this.#newsAbove;
      const end = Math.min(this.#oldestShown, shownTo + NEWS_PAGE + 1);
      const range = { afterSeq: shownTo, beforeSeq: end, limit: NEWS_PAGE };
      messages = (await this.#page(range)).filter(({ threadRootSeq }) => threadRootSeq === 0);
      if (end < this.#oldestShown) this.#newsAbove = { from, shownTo: end - 1 };
      else {
        this.#newsAbove = undefined;
        this.#oldestShown = from + 1;
      }
    }
    const isMore = this.#newsAbove !== undefined;
    if (messages.length === 0) this.#parts.print(pc.dim("-- no older unread messages"));
    else
      this.#showEarlier(messages, isMore ? "type /history new for more" : "end of older messages");
  }

  /** Older messages are printed below newer ones, so rules mark where they start and end. */
  #showEarlier(messages: readonly Message[], end: string, newFrom = Infinity): void {
    const [first] = messages;
    if (first === undefined) return;
    const day = this.#day;
    const last = messages.at(-1) ?? first;
    this.#rule(`earlier: #${first.seq} to #${last.seq}, ${dayName(first.sentAtMs)}`);
    this.#day = dayName(first.sentAtMs);
    const firstNew = messages.find(({ seq }) => seq > newFrom);
    for (const message of messages) {
      if (message === firstNew) this.#parts.print(pc.yellow("── new messages ──"));
      this.#print(message);
    }
    this.#rule(end);
    this.#day = day;
  }

  get #isHidden(): boolean {
    return (this.#parts.book.get(this.id)?.hiddenUpToSeq ?? 0) > 0;
  }

  /** Pages back until it finds messages outside threads. They then count as shown. */
  async #fetchInRoom(count: number): Promise<readonly Message[]> {
    for (;;) {
      const messages = await this.#page({ limit: count, beforeSeq: this.#oldestShown });
      this.#oldestShown = messages[0]?.seq ?? this.#oldestShown;
      this.#newestShown = Math.max(this.#newestShown, messages.at(-1)?.seq ?? 0);
      const inRoom = messages.filter(({ threadRootSeq }) => threadRootSeq === 0);
      if (inRoom.length > 0 || messages.length === 0) return inRoom;
    }
  }

  /** Also loads the messages that the page quotes. */
  async #page(range: Partial<HistoryRequest>): Promise<readonly Message[]> {
    const { client, print } = this.#parts;
    const reply = await client.call("history", { roomId: this.require().id, ...range });
    if (reply.staleMs > 0) print(pc.yellow(`(as of ${formatAge(reply.staleMs)} ago)`));
    for (const message of reply.messages) this.quotes.keep(message);
    await this.quotes.lookUp(reply.messages);
    return reply.messages;
  }

  async markRead(room: Room): Promise<void> {
    const { client, book, onChange } = this.#parts;
    const { readSeq } = await client.call("markRead", { roomId: room.id, seq: room.lastSeq });
    book.markRead(room.id, readSeq);
    onChange();
  }

  #markReadSoon(): void {
    this.#markTimer ??= setTimeout(() => {
      this.#markTimer = undefined;
      const room = this.#parts.book.get(this.id);
      // A failure is harmless: the next message marks both.
      if (room !== undefined && room.lastSeq > room.readSeq) this.markRead(room).catch(() => {});
    }, MARK_READ_DELAY_MS);
  }
}

/** One long message must not push the conversation off the screen. */
function shortened(text: string, seq: number): string {
  const lines = text.split("\n");
  if (lines.length <= 2 * SHOWN_LINES) return text;
  const more = pc.dim(`… ${lines.length - SHOWN_LINES} more lines (/show ${seq})`);
  return [...lines.slice(0, SHOWN_LINES), " ".repeat(BODY_INDENT) + more].join("\n");
}
