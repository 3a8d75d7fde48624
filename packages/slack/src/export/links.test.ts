import { messageOf, Room } from "@parley/protocol";
import { NAMINGS_MAX } from "@parley/protocol/text";
import { expect, test, vi } from "vitest";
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
  expect(withLinksById({ body }, atMs, HERE).body).toBe(linked);
});

test("only the signs that the page shows as links become links, and code uses none up", () => {
  const code = "`#plans` ".repeat(NAMINGS_MAX);
  expect(withLinksById({ body: code + "#plans ".repeat(NAMINGS_MAX + 1) }, 10, HERE).body).toBe(
    `${code}${"[#plans](/r/7) ".repeat(NAMINGS_MAX)}#plans `,
  );
});

test.each(["#a ", "#é ", `#é${".".repeat(76)} `])(
  "each character of %j is folded only a few times (P11)",
  (unit) => {
    const body = unit.repeat(16_000 / unit.length);
    using normalize = vi.spyOn(String.prototype, "normalize");
    withLinksById({ body }, 10, HERE);
    expect(normalize.mock.contexts.join("").length).toBeLessThan(12 * body.length);
  },
);

test("after the first message, no room is looked at unless it is named (P11)", () => {
  const get = vi.fn(Reflect.get);
  const other = new Proxy<Room>(messageOf(Room, { id: 11, name: "other" }), { get });
  const here = { ...HERE, rooms: [other, ...HERE.rooms] };
  withLinksById({ body: "#plans" }, 10, here);
  get.mockClear();
  withLinksById({ body: "#plans #unknown" }, 10, here);
  expect(get).not.toHaveBeenCalled();
});

test("an exact message gets its links by its own tree", () => {
  const link = (body: string) => withLinksById({ body, exact: true }, 10, HERE);
  const address = `https://${[...HERE.hosts][0]}/r/7`;
  expect(link(`a\`#plans\` #plans ${address} <${address}>`)).toEqual({
    body: `a\`#plans\` ${withLinksById({ body: "#plans" }, 10, HERE).body} ${address} [${address}](/r/7)`,
    exact: true,
  });
});
