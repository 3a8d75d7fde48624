// Collects the names for Tab completion.
import { type NamedEmoji, othersIn } from "@parley/client";
import { listRooms, roomTitle } from "../connect/rooms.ts";
import { emojiNames } from "../text/emoji.ts";
import { printable } from "../text/format.ts";
import type { Chat } from "./chat.ts";
import { completions } from "./completion.ts";
import { filesFrom } from "./file-names.ts";

const PEOPLE_MAX = 1_000;

export class TabNames {
  readonly #chat: Chat;
  /** Usernames by account. */
  readonly people = new Map<number, string>();
  /** The room whose members were loaded last. */
  #roomId = 0;
  #emoji: readonly NamedEmoji[] = [];
  /** Public rooms, loaded when the user starts typing `/join`. */
  #joinable: readonly string[] = [];
  #isJoining = false;

  constructor(chat: Chat) {
    this.#chat = chat;
  }

  see(id: number, username: string): void {
    if (id !== this.#chat.ownId && this.people.size < PEOPLE_MAX) this.people.set(id, username);
  }

  /** Members can be mentioned before they have said anything. A failure only costs names. */
  async seeMembers(): Promise<void> {
    if (this.#roomId === this.#chat.open.id) return;
    this.#roomId = this.#chat.open.id;
    for (const { account } of this.#roomId === 0 ? [] : await this.#chat.members()) {
      if (account !== undefined) this.see(account.id, account.username);
      this.#chat.people.add(account);
    }
  }

  /** Loads the names that the line is about to need. */
  async typing(line: string): Promise<void> {
    const wasJoining = this.#isJoining;
    this.#isJoining = /^\/j/i.test(line);
    if (this.#isJoining && !wasJoining) {
      this.#joinable = (await listRooms(this.#chat.client, { public: true })).rooms.map(roomTitle);
    } else if (line.includes(":")) this.#emoji = await emojiNames();
  }

  complete(text: string): readonly string[] {
    const { rooms } = this.#chat.book;
    const others = this.#chat.people.active.filter(({ id }) => id !== this.#chat.ownId);
    // A command can name anyone. A mention is for people the user has met.
    const known = text.startsWith("/")
      ? others
      : rooms.flatMap(othersIn).filter((one) => !one.deleted);
    const joinable = this.#isJoining ? this.#joinable : [];
    return completions(text, {
      rooms: [...new Set([...rooms.map(roomTitle), ...joinable])].map(printable),
      people: [...new Set([...known.map((one) => one.username), ...this.people.values()])].map(
        printable,
      ),
      emoji: this.#emoji,
      files: filesFrom,
    });
  }
}
