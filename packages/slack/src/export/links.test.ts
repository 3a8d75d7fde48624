import { messageOf, Room } from "@parley/protocol";
import { expect, test } from "vitest";
import { withLinksById } from "./links.ts";

const HERE = {
  hosts: new Set(["chat.example.org"]),
  rooms: [
    messageOf(Room, { id: 7, name: "launch", former: { names: [{ name: "plans", untilMs: 50 }] } }),
    messageOf(Room, { id: 9, name: "plans", createdAtMs: 60 }),
  ],
};
const URL = "https://chat.example.org/r/7/3?thread=2";

test.each([
  [`See ${URL}.`, 70, `See [${URL}](/r/7/3?thread=2).`],
  [`<${URL}> or [this](${URL})`, 70, `[${URL}](/r/7/3?thread=2) or [this](/r/7/3?thread=2)`],
  ["#plans, #launch and `#plans`", 10, "[#plans](/r/7), #launch and `#plans`"],
  ["#plans", 70, "#plans"],
  [`\`${URL}\` https://other.example.org/r/7`, 70, `\`${URL}\` https://other.example.org/r/7`],
])("%j, sent at %i", (body, atMs, linked) => {
  expect(withLinksById(body, atMs, HERE)).toBe(linked);
});
