import { expect, test } from "vitest";
import { Room } from "../generated/messages.ts";
import { messageOf } from "../message-of.ts";
import { findRoom } from "./room-names.ts";

const NAMES = ["plans", "Plans 2.0", "Straße", "회의", "バグ", "café"];
const ROOMS = NAMES.map((name) => messageOf(Room, { name }));

test.each([
  ["plans-2.0", ", please", "Plans 2.0"],
  ["plans", "\n2.0", "plans"],
  ["STRASSE", ".", "Straße"],
  ["회의".normalize("NFD"), "에서", "회의"],
  ["ﾊﾞｸﾞ", "です", "バグ"],
  ["ca\u00adfe\u0301", "!", "café"],
])("%j before %j is the room %j", (typed, rest, name) => {
  expect(findRoom(typed + rest, [ROOMS], 0)).toMatchObject({ room: { name }, end: typed.length });
});
