import { Card, LIMITS } from "@parley/protocol";
import { elementsIn, isCardUrl, partsOf, spansOf } from "@parley/protocol/cards";
import type { Names } from "@parley/slack";
import { emojiNamed, nameOfEmoji } from "@parley/slack";
import type { Fields } from "@parley/slack/values";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { objectIn } from "./arguments.ts";
import { contentOf, sourceOf, sourceOfWebhook } from "./content.ts";
import { SlackError } from "./errors.ts";
import { parseTs, tsOf } from "./ids.ts";

const NAMES: Names = {
  person: (id) => (id === "U00000002" ? { accountId: 2, username: "ann" } : undefined),
  room: (id) => (id === "C00000005" ? { id: 5, name: "ops" } : undefined),
};
const convert = (args: Fields) => contentOf(sourceOf(args), args, NAMES);

/** Styles as tags, and parts on lines of their own. */
function shown(args: Fields): string {
  const { card, body } = convert({ username: "x", ...args });
  if (card === undefined) return body;
  const lines = partsOf(card).map((part) => {
    const spans = spansOf(part).map(({ text, url, bold, italic, struck, code }) => {
      const tags = [bold && "b", italic && "i", struck && "s", code && "c", url].filter(Boolean);
      return tags.length === 0 ? text : `{${tags} ${text}}`;
    });
    return `${["", "", "# ", "note: ", "> ", "code: ", "fields: ", "table: ", "buttons: "][part.kind] ?? "—"}${spans.join("")}${part.buttons.map(({ label }) => label)}`;
  });
  return lines.join("\n");
}

test.each([
  ["*a* _b_ ~c~ `*d*` **e** *_f_*", "{b a} {i b} {s c} {c *d*} {b e} {b,i f}"],
  ["__init__ a_b_c 2*3*4 *.yaml and *.yml", "__init__ a_b_c 2*3*4 *.yaml and *.yml"],
  ["*one\ntwo*", "*one\ntwo*"],
  ["&amp;lt; <nil> a < b &gt; c", "&lt; <nil> a < b > c"],
  [
    "<https://a.test/?x=1&amp;y|*a* | b>",
    "{b,https://a.test/?x=1&y a}{https://a.test/?x=1&y  | b}",
  ],
  ["<javascript:alert(1)|click>", "<javascript:alert(1)|click>"],
  ["(see *https://a.test/x_(y)*).", "(see {b,https://a.test/x_(y) https://a.test/x_(y)})."],
  ["<@U00000002> <@U0UNKNOWN|bo> <#C00000005>", "@ann @bo {/r/5 #ops}"],
  [":tada: 10:30:45 a:100:b :nope: :+1::skin-tone-2:", "🎉 10:30:45 a:100:b :nope: 👍🏻"],
  ["a ```b\n&lt;c``` d ``` e", "a\ncode: b\n<c\n d ``` e"],
  ["&gt; a\n> b\nc\n>>> d\ne", "> a\nb\nc\n> d\ne"],
  ["\x1b[31mred\x1b[0m\0\r\nnext", "red\nnext"],
])("mrkdwn: %j", (text, expected) => {
  expect(shown({ text })).toBe(expected);
});

test("a webhook shows an attachment's keys at the top level of its body", () => {
  const fields = [{ title: "Cause", value: "disk" }];
  const body = { text: "Failed", color: "danger", pretext: "pre", fields };
  const { card, body: text } = contentOf(sourceOfWebhook(body), body, NAMES);
  expect(text).toMatch(/Failed.*pre.*Cause.*disk/s);
  expect(card?.sections.at(-1)?.colour).toBe("#d50200");
  expect(sourceOfWebhook({ fields }).attachments).toHaveLength(1);
  expect(sourceOfWebhook({ text: "a", color: "good", fields: [] }).attachments).toBeUndefined();
});

test.each(["1234567890123456789", "1.10", "-0.50", "1e3", "7"])("a field shows %s", (number) => {
  for (const fields of [`[{"title": "n", "value": ${number}}]`, `{"n": ${number}}`]) {
    expect(shown(objectIn(`{"attachments": [{"fields": ${fields}}]}`))).toBe(`fields: n${number}`);
  }
});

test("an app's own data keeps its numbers, also under the name fields", () => {
  const own = '{"fields": [{"value": 20.0}]}';
  const json = `{"metadata": {"event_payload": ${own}},
    "attachments": [{"actions": [{"integration": {"context": ${own}}}]}]}`;
  expect(objectIn(json)).toEqual(JSON.parse(json));
});

test("fields may be one object, a time may be in milliseconds, and a log may erase its line", () => {
  const attachment = { text: "\x1b[2Kdone", fields: { Cause: "disk" }, ts: 1_700_000_000_000 };
  expect(shown({ attachments: [attachment] })).toBe(
    "done\nfields: Causedisk\nnote: 2023-11-14 22:13 UTC",
  );
});

test("no words of a block are dropped in silence", () => {
  const text = (words: string) => ({ type: "plain_text", text: words });
  const blocks = [
    { type: "carousel", cards: [{ title: text("inside") }] },
    { type: "actions", elements: [{ type: "datepicker", placeholder: text("When") }] },
    { type: "image", image_url: "https://a.test/p.png", alt_text: "chart" },
    { type: "markdown", text: "1. **a**\n   - b" },
  ];
  expect(shown({ blocks }).split("\n")).toEqual([
    "inside",
    "note: {i Parley can't show a block of the type “carousel”.}",
    "buttons: When",
    "{https://a.test/p.png chart}",
    "1. {b a}",
    "    • b",
  ]);
});

test("P11: a long log is cut, with a note, and what follows it stays", () => {
  const actions = [{ type: "button", text: "Retry", url: "https://a.test/" }];
  const lines = shown({
    attachments: [{ title: "Failed", text: "größe\n".repeat(5_000), actions }],
  }).split("\n");
  expect([lines[0], ...lines.slice(-2)]).toEqual([
    "# Failed",
    "buttons: Retry",
    expect.stringContaining("too long"),
  ]);
  expect(lines.length).toBeGreaterThan(1_500);
});

test("an emoji's name leads back to it", () => {
  for (const name of [
    "+1",
    "heart",
    "hash",
    "de",
    "male-technologist::skin-tone-5",
    "v::skin-tone-2",
  ]) {
    expect(nameOfEmoji(emojiNamed(name) ?? "")).toBe(name);
  }
});

test("a ts names its message, also after it was read as a float, and across a restore", async () => {
  const ranges = [
    [6e11, 6e11 + 3e6],
    [1, 5e7],
  ] as const;
  const stamp = fc.record({
    id: fc.oneof(...ranges.map(([min, max]) => fc.integer({ min, max }))),
    sentAtMs: fc.integer({ min: 1e12, max: 4e12 }),
  });
  await fc.assert(
    fc.property(stamp, (message) => {
      const ts = parseTs(String(Number(tsOf(message))), ranges);
      expect(ts?.text).toBe(tsOf(message));
      expect(ts?.ids).toContain(message.id);
    }),
  );
});

const PIECES = [
  ..."*_~`<>|:@#!^&\n (",
  "```",
  "&gt;",
  "https://a.test/",
  "<@U00000002>",
  "javascript:",
  "a",
  "\ud800",
  ":tada:",
];
const markup = fc
  .tuple(fc.array(fc.constantFrom(...PIECES), { maxLength: 30 }), fc.constantFrom(1, 1, 1, 3_000))
  .map(([pieces, times]) => pieces.join("").repeat(times));
const KEYS =
  "text fields elements accessory options title value url title_link image_url rows blocks actions color ts style confirm footer".split(
    " ",
  );
const TYPES =
  "section context actions header image table markdown rich_text rich_text_list link emoji date button static_select mrkdwn plain_text".split(
    " ",
  );
const { fields } = fc.letrec((again) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    markup,
    fc.jsonValue({ maxDepth: 1 }),
    again("fields"),
    fc.array(again("fields"), { maxLength: 3 }),
  ),
  fields: fc
    .tuple(
      fc.constantFrom(...TYPES),
      fc.dictionary(fc.constantFrom(...KEYS), again("value"), { maxKeys: 4 }),
    )
    .map(([type, rest]) => ({ type, ...rest })),
}));

test("P11: whatever is sent becomes a post within the limits, whose links are safe", async () => {
  await fc.assert(
    fc.property(
      markup,
      fc.array(fields, { maxLength: 4 }),
      fc.array(fields, { maxLength: 4 }),
      (text, blocks, attachments) => {
        const { body, card, source } = convert({ text, blocks, attachments, link_names: 1 });
        expect(body.isWellFormed() && !body.includes("\0")).toBe(true);
        expect(Buffer.byteLength(body)).toBeLessThanOrEqual(LIMITS.bodyBytesMax);
        expect(Buffer.byteLength(source)).toBeLessThanOrEqual(LIMITS.postSourceBytesMax);
        if (card === undefined) return;
        expect(Card.encode(card).finish().length).toBeLessThanOrEqual(LIMITS.cardBytesMax);
        expect(elementsIn(card)).toBeLessThanOrEqual(LIMITS.cardElementsMax);
        const urls = partsOf(card).flatMap((part) =>
          [...spansOf(part), ...part.buttons].map(({ url }) => url),
        );
        expect(urls.filter((url) => url !== "" && !isCardUrl(url))).toEqual([]);
      },
    ),
  );
});

test("a body is read as JSON reads it, or refused with a word", async () => {
  await fc.assert(
    fc.property(fc.json({ maxDepth: 5 }), fc.nat(40), (json, cut) => {
      const whole = `{"a": ${json}}`;
      expect(objectIn(whole, "bad")).toEqual(JSON.parse(whole));
      expect(() => objectIn(whole.slice(0, -1 - cut), "bad")).toThrow(SlackError);
    }),
  );
});

test("rich text alone is an ordinary message, unless only a card can show it", () => {
  const rich = (...elements: object[]) => ({
    blocks: [{ type: "rich_text", elements: [{ type: "rich_text_section", elements }] }],
  });
  const ann = { type: "user", user_id: "U00000002" };
  const price = rich(
    { type: "text", text: "40", style: { strike: true } },
    { type: "text", text: "35 " },
    ann,
  );
  expect(convert(price)).toMatchObject({
    body: "~~40~~35 @ann",
    exact: true,
    card: undefined,
    mentionIds: [2],
  });
  for (const { card, exact } of [
    contentOf(sourceOf(price), {}, NAMES, false),
    convert({ ...price, username: "shop" }),
    convert(rich({ type: "date", timestamp: 1 })),
    convert(rich(ann, { type: "text", text: "a" })),
  ]) {
    expect(card).toBeDefined();
    expect(exact).toBeUndefined();
  }
});
