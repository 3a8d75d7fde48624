// Finds the room that `#name` means. Servers keep no former names, so the browser remembers them.
import type { Room } from "@parley/client/browser";
import { keptValue, roomNamesKey, write } from "../../chat/saved.ts";

const NAMES_MAX = 5_000;
const NAME_CHARACTERS_MAX = 128;
const WORD_END = /(?<=\S)(?![\p{M}\p{N}\p{LC}_]|-[\p{L}\p{N}])/gu;

export const foldName = (name: string) => name.normalize("NFKC").toUpperCase().toLowerCase();

/** Only hashes are stored, so a private room's name does not stay behind. */
function hashOf(name: string): number {
  const signs = [...foldName(name).replaceAll(" ", "-")];
  return signs.reduce(
    (hash, sign) => (hash * 8_191 + (sign.codePointAt(0) ?? 0)) % (2 ** 39 - 7),
    0,
  );
}

export class RoomNames {
  readonly #key: string;
  /** The rooms that have had each name, the latest last. */
  readonly #ids = new Map<number, number[]>();

  constructor(scope: string) {
    this.#key = roomNamesKey(scope);
    const kept = keptValue(this.#key);
    for (const entry of Array.isArray(kept) ? kept : []) {
      if (Array.isArray(entry?.[1])) this.#ids.set(entry[0], entry[1]);
    }
  }

  learn(rooms: readonly Room[]): void {
    let isChanged = false;
    for (const { id, name } of rooms) {
      const ids = this.#ids.get(hashOf(name)) ?? [];
      if (name === "" || ids.at(-1) === id) continue;
      this.#ids.set(hashOf(name), [...ids.filter((one) => one !== id), id]);
      isChanged = true;
    }
    if (isChanged) write(this.#key, JSON.stringify([...this.#ids].slice(-NAMES_MAX)));
  }

  /** The longest name that `text` begins with. A room that existed at `atMs` wins a reused name. */
  find(text: string, rooms: readonly Room[], atMs: number) {
    const ends = [...text.slice(0, NAME_CHARACTERS_MAX).matchAll(WORD_END)];
    for (const { index: end } of ends.reverse()) {
      const ids = this.#ids.get(hashOf(text.slice(0, end))) ?? [];
      const named = ids.flatMap((id) => rooms.find((room) => room.id === id) ?? []);
      const room = named.findLast(({ createdAtMs }) => createdAtMs <= atMs) ?? named[0];
      if (room !== undefined) return { room, end };
    }
    return undefined;
  }
}
