// Finds the room that `#name` means, by its current or a former name.
import type { Room } from "../generated/messages.ts";
import { visibleOnly } from "../unseen.ts";
import { foldName } from "./names.ts";

/** It does not count inside a word. */
export const ROOM_SIGN = /(?<![\p{LC}\p{N}&/#])#(?=[^\s#])/gu;
const NAME_CHARACTERS_MAX = 128;
const WORD_END = /(?<=\S)(?![\p{M}\p{N}\p{LC}_]|-[\p{L}\p{N}])/gu;

export const roomKeyOf = (name: string) => foldName(visibleOnly(name)).replaceAll(" ", "-");

type Index = Map<string, { readonly room: Room; readonly untilMs: number }[]>;
const indexes = new WeakMap<readonly Room[], Index>();

function indexOf(rooms: readonly Room[]): Index {
  const index: Index = indexes.get(rooms) ?? new Map();
  if (indexes.has(rooms)) return index;
  for (const room of rooms.filter(({ name }) => name !== "")) {
    const current = { name: room.name, untilMs: Number.MAX_VALUE };
    for (const { name, untilMs } of [...(room.former?.names ?? []), current]) {
      const key = roomKeyOf(name);
      index.set(key, [...(index.get(key) ?? []), { room, untilMs }]);
    }
  }
  indexes.set(rooms, index);
  return index;
}

/** The longest name that `text` begins with. A reused name means the room that had it at `atMs`. */
export function findRoom(text: string, lists: readonly (readonly Room[])[], atMs: number) {
  const starts: { readonly key: string; readonly end: number }[] = [];
  for (const { index: end } of text.slice(0, NAME_CHARACTERS_MAX).matchAll(WORD_END)) {
    const key = roomKeyOf(text.slice(0, end));
    // Folding can make a text many times longer, and slow to fold.
    if (key.length > NAME_CHARACTERS_MAX) break;
    starts.push({ key, end });
  }
  for (const { key, end } of starts.reverse()) {
    const named = lists.flatMap((rooms) => indexOf(rooms).get(key) ?? []);
    named.sort((one, other) => one.untilMs - other.untilMs);
    const then = named.find(({ room, untilMs }) => room.createdAtMs <= atMs && atMs <= untilMs);
    const room = (then ?? named.at(-1))?.room;
    if (room !== undefined) return { room, end };
  }
  return undefined;
}
