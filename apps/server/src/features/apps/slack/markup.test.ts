import { AccessCache, CACHED_USER_GROUPS } from "@parley/chat";
import { Message, messageOf } from "@parley/protocol";
import { foldDisplayName } from "@parley/protocol/text";
import { expect, test, vi } from "vitest";
import type { Bot } from "./call.ts";
import { idOf } from "./ids.ts";
import { commandTextOf, markupOf } from "./markup.ts";

test("a text goes through the user groups once, however many names it has (P11)", () => {
  const accessCache = new AccessCache();
  const readName = vi.fn(() => "crew");
  const group = {
    claim: "",
    get nameKey() {
      return readName();
    },
  };
  accessCache.advance(1, [CACHED_USER_GROUPS.change(1, group)]);
  const unknown = `@a${".".repeat(64)} `.repeat(100);
  const command = { text: `${unknown}@Crew`, accountId: 1, roomId: 1 };
  const text = commandTextOf({ bots: { accessCache } } as Bot, command, new Map());
  expect(text).toBe(`${unknown}<!subteam^${idOf("S", 1)}|@crew>`);
  expect(readName).toHaveBeenCalledOnce();
});

const PEOPLE = [
  { accountId: 1, username: "tom", displayName: "Tom Berg" },
  { accountId: 2, username: "tokafor", displayName: "Tom Okafor" },
  { accountId: 3, username: "bea", displayName: "Bea Ruiz" },
  { accountId: 4, username: "deploy", displayName: "Release Helper" },
  { accountId: 5, username: "sam1", displayName: "Tom Twin" },
  { accountId: 6, username: "sam2", displayName: "Tom Twin" },
];
const user = (id: number): string => `<@${idOf("U", id)}>`;

function botAmong(members: readonly number[]): Bot {
  const accessCache = {
    account: (id: number) => PEOPLE.find(({ accountId }) => accountId === id),
    accountByKey: (key: string) => PEOPLE.find(({ username }) => username === key),
    accountsByDisplayName: (key: string) =>
      PEOPLE.filter(({ displayName }) => foldDisplayName(displayName) === key),
    knows: () => true,
    isMember: (_roomId: number, id: number) => members.includes(id),
  };
  return { bots: { accessCache: Object.assign(new AccessCache(), accessCache) } } as unknown as Bot;
}

test.each([
  ["@Tom Okafor thanks", `<@${idOf("U", 2)}|tokafor> thanks`],
  ["@Release Helper", `<@${idOf("U", 4)}|deploy>`],
  ["@tom Okafor has left", `<@${idOf("U", 1)}|tom> Okafor has left`],
  ["@Tom Twin thanks", "@Tom Twin thanks"],
])("a command's text %j names whom a message would", (text, sent) => {
  const bot = botAmong(PEOPLE.map(({ accountId }) => accountId));
  expect(commandTextOf(bot, { text, accountId: 3, roomId: 1 }, new Map())).toBe(sent);
});

test.each([
  ["@deploy page @Tom Okafor", [4, 2], [4, 2], `${user(4)} page ${user(2)}`],
  ["@Tom Okafor ++", [1, 2], [2], `${user(2)} ++`],
  ["@Bea Ruiz ++", [3], [3], `${user(3)} ++`],
  ["@Release Helper status", [4], [4], `${user(4)} status`],
  ["@tom Okafor has left", [1, 2], [1], `${user(1)} Okafor has left`],
  ["invite @Tom Okafor", [], [], `invite ${user(2)}`],
  ["invite @tom", [], [], `invite ${user(1)}`],
  ["@Tom Twin ++", [5, 6], [], "@Tom Twin ++"],
  // Before 0.6.0, this mentioned tom.
  ["@Tom Okafor ++", [1], [1], "@Tom Okafor ++"],
])("an app gets the id of whom %j means, with the members %j", (body, members, mentions, text) => {
  const bot = botAmong(members);
  const markup = markupOf(bot, messageOf(Message, { id: 100, body, mentions }), new Map());
  expect(markup.text).toBe(text);
  const ids = (written: string): string[] => written.match(/U0\w{7}/g) ?? [];
  expect(ids(JSON.stringify(markup.blocks))).toEqual(ids(text));
});
