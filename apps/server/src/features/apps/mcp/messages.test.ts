import { Message, messageOf } from "@parley/protocol";
import { NO_NAMES } from "@parley/slack";
import { expect, test } from "vitest";
import { contentOf, sourceOf } from "../slack/content.ts";
import { Given } from "./given.ts";
import { formatText, prepareMessages } from "./messages.ts";
import type { ToolCall } from "./tool-call.ts";

test("a mention says whose account has been renamed or deleted since", async () => {
  const usernames: Record<number, string> = { 1: "Ann", 2: "robert", 3: "" };
  const accessCache = {
    hasBlocked: () => false,
    knows: () => true,
    account: (id: number) => ({ username: usernames[id] }),
  };
  const admitted = { origin: "https://chat.example", identity: {}, gateway: { accessCache } };
  const calendar = { format: String };
  const call = { admitted, may: () => true, calendar, given: new Given() } as unknown as ToolCall;
  const message = messageOf(Message, {
    body: "@ann @bob @cleo",
    mentions: [1, 2, 3],
    mentionedAs: { names: ["ann", "bob", "cleo"] },
  });
  const describe = await prepareMessages(call, [message]);
  expect(describe(message)).toHaveProperty("renamed", [
    { written: "@bob", now: "@robert" },
    { written: "@cleo", now: "a deleted account" },
  ]);
});

const ROWS = [
  ["service", "passed", "failed"],
  ["api", "12", ""],
  ["web", "", "3"],
  ["", "7", "3"],
];
const TABLE = [ROWS[0] ?? [], ["---", "---", "---"], ...ROWS.slice(1)]
  .map((cells) => `| ${cells.join(" | ")} |`)
  .join("\n");

test.each([
  {
    blocks: [
      { type: "section", text: "Tests" },
      { type: "table", rows: ROWS },
    ],
  },
  { markdown_text: `Tests\n\n${TABLE}` },
])("each cell of a card's table keeps its column, in the text and in the body: %#", (args) => {
  const { body, card } = contentOf(sourceOf(args), args, NO_NAMES);
  const text = formatText(messageOf(Message, { body, card }));
  expect(text.replace(/ +/g, " ")).toBe(`Tests\n\n${TABLE}`.replace(/ +/g, " "));
  expect(body).toBe("Tests\nservice · passed · failed\napi · 12\nweb ·  · 3\n · 7 · 3");
});

const FENCED = "````\na\n```\nb\n````";

test.each([
  [{ text: "On ~Monday~ Tuesday" }, "On ~~Monday~~ Tuesday"],
  [{ text: "Run `rm *a*`" }, "Run `rm *a*`"],
  [{ text: "a *b* c", mrkdwn: false }, "a \\*b\\* c"],
  [{ markdown_text: FENCED }, FENCED],
  [{ markdown_text: "| EUR |\n| --- |\n| ~~40~~ 35 |" }, "| EUR |\n| --- |\n| ~~40~~ 35 |"],
  [{ text: "Said:\n> ~yes~ no" }, "Said:\n\n> ~~yes~~ no"],
  [
    {
      text: "Sale",
      attachments: [{ fields: [{ title: "Price", value: "~40~ 35" }, { value: "EUR" }] }],
    },
    "Sale  \nPrice: ~~40~~ 35  \nEUR",
  ],
])("a card's text keeps its meaning: %j", (args, text) => {
  const source = { ...args, username: "Tool" };
  const { body, card } = contentOf(sourceOf(source), source, NO_NAMES);
  expect(card).toBeDefined();
  expect(formatText(messageOf(Message, { body, card }))).toBe(text);
});

test.each([
  ["On ~Monday~ Tuesday", "On ~~Monday~~ Tuesday"],
  ["~not *at* all~ now", "~~not at all~~ now"],
  ["~<https://a.test/|old>~ new", "~~[old](https://a.test/)~~ new"],
])("a card's body marks what is struck out: %j", (text, body) => {
  expect(contentOf(sourceOf({ text }), { text }, NO_NAMES).body).toBe(body);
});
