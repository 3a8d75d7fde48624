// Decides which events are shown, and how.
import { followedThread, isToldOf, mentionsAccount, type SubscriptionItem } from "@parley/client";
import { pc } from "@parley/platform/colours";
import { type Event, type Message, RoomRole } from "@parley/protocol";
import { serverTime } from "../connect/connection.ts";
import { mutedText } from "../features/rooms.ts";
import { clockTime, messageLine, printable } from "../text/format.ts";
import { changeLines } from "./changes.ts";
import type { Chat } from "./chat.ts";

const FOR_ME = pc.yellow("  @you");

export class Incoming {
  readonly #chat: Chat;
  #blocked = { accountIds: new Set<number>(), revision: 0 };
  /** The revision of the latest thread reply. */
  #repliedAt = 0;
  /** The latest reply that was not shown. The next event may say that we now follow its thread. */
  #skipped: Message | undefined;

  constructor(chat: Chat) {
    this.#chat = chat;
  }

  take(item: SubscriptionItem): void {
    if (item.kind === "event") {
      this.#chat.book.apply(item.event, this.#chat.ownId);
      this.#chat.people.apply(item.event);
      this.#show(item.event);
      this.#chat.showStatus();
    } else this.#resync().catch(() => {});
  }

  isBlocked(accountId: number): boolean {
    return this.#blocked.accountIds.has(accountId);
  }

  async loadBlocked(): Promise<void> {
    const { accounts, revision } = await this.#chat.client.call("listBlocked");
    const ids = accounts.map(({ id }) => id);
    this.#setBlocked(ids, revision);
  }

  #setBlocked(ids: readonly number[], revision: number): void {
    if (revision >= this.#blocked.revision) this.#blocked = { accountIds: new Set(ids), revision };
  }

  /** Reopens the room, or the messages we missed would count as read with the next one. */
  async #resync(): Promise<void> {
    const chat = this.#chat;
    chat.note("rooms reloaded");
    await chat.loadRooms();
    await chat.people.load(chat.client);
    const room = chat.book.get(chat.open.id);
    if (room !== undefined && room.unreadCount > 0) await chat.open.open(room);
  }

  #show({ event, revision }: Event): void {
    const chat = this.#chat;
    const { open, book } = chat;
    switch (event?.$case) {
      case "message":
        this.#showMessage(event.value);
        return;
      case "messageChanged":
        this.#showChange(event.value, revision);
        return;
      case "threadMarker": {
        const reply = this.#skipped;
        if (!event.value.following || reply?.id !== revision) return;
        this.#skipped = undefined;
        this.#showMessage(reply);
        return;
      }
      case "blocked":
        this.#setBlocked(event.value.accountIds, revision);
        return;
      case "roomReset": {
        const { room } = event.value;
        // A command shows its own result, and a direct room appears with its first message.
        if (room === undefined || chat.isHandling || room.id === open.id || room.peer) return;
        chat.note(`you joined ${book.title(room.id)}`);
        return;
      }
      case "roomRemoved":
        if (event.value.roomId !== open.id) return;
        chat.note("you are no longer in this room");
        open.close();
        return;
      case "roomChanged":
        if (event.value.id === open.id) chat.note(`room updated: ${open.heading}`);
        return;
      case "roomWriting": {
        const { roomId, forbidden, untilMs } = event.value;
        const muted = `${mutedText({ writeForbiddenUntilMs: untilMs })} by an admin`;
        chat.note(`you are ${forbidden ? muted : "no longer muted"}: ${book.title(roomId)}`);
        return;
      }
      case "membershipChanged": {
        const { roomId, account, role } = event.value;
        if (account === undefined || account.id === chat.ownId) return;
        chat.names.see(account.id, account.username);
        const verb = role === RoomRole.ROOM_ROLE_UNSPECIFIED ? "left" : "is here";
        if (roomId === open.id) chat.note(`${printable(account.username)} ${verb}`);
      }
    }
  }

  #showMessage(message: Message): void {
    const chat = this.#chat;
    const { ownId: accountId, open, book } = chat;
    const { authorId, roomId, threadRootSeq, mentions } = message;
    const room = book.get(roomId);
    const isHere = roomId === open.id;
    const isOwn = authorId === accountId;
    const isBlocked = this.isBlocked(authorId);
    chat.names.see(authorId, message.author);
    if (isBlocked && !isHere) return;
    const nowMs = serverTime(chat.client);
    const rings = !isBlocked && isToldOf(chat.notify, { message, room, accountId, nowMs });
    if (rings) chat.screen.ring(isHere);

    // In a thread, only a mention by name counts.
    const isReply = threadRootSeq > 0;
    const namesMe = isReply ? mentions.includes(accountId) : mentionsAccount(message, accountId);
    const isForMe = namesMe && !isOwn && !isBlocked;
    const late = chat.waiting.arrived(message.clientMessageId) ? pc.green("  sent") : "";
    const suffix = isForMe ? FOR_ME : late;
    if (isReply) {
      this.#repliedAt = message.id;
      open.quotes.keep(message);
      if (!isOwn && !isForMe && !(room && followedThread(room, threadRootSeq))) {
        this.#skipped = message;
        return;
      }
    }

    const line = () =>
      messageLine(chat.named(message), isReply ? clockTime(message.sentAtMs) : undefined);
    if (isHere && isReply) chat.print(line() + suffix);
    else if (isHere) open.show(message, suffix);
    else if (!isOwn && (isForMe || !room?.muted)) {
      chat.print(pc.dim(`[${book.title(roomId)}] `) + line() + suffix);
    }
  }

  #showChange(message: Message, revision: number): void {
    const { open, ownId, names } = this.#chat;
    const before = open.quotes.changed(message);
    // A reply also changes its thread's root, which needs no line of its own.
    if (message.roomId !== open.id || revision === this.#repliedAt) return;
    if (this.isBlocked(message.authorId) && !message.deleted) return;
    const nameOf = (id: number) => names.people.get(id);
    for (const line of changeLines(before, message, { ownId, nameOf })) this.#chat.note(line);
  }
}
