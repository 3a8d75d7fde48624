import { parse, textIn, write } from "@parley/protocol/text";
import { writeIfFits } from "@parley/slack";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { a, plainTextOf, texts, trees } from "../../../protocol/test/trees.ts";
import { toSlackText } from "../../../slack/src/export/mrkdwn.ts";
import type { SlackReferences } from "./references.ts";
import { wordingOf } from "./wording.ts";

const RUNS = { seed: 72, numRuns: 500 };
const NAMES = {
  person: (id: string) => (id === "U1" ? { accountId: 1, username: "ann" } : undefined),
  fromSlack: () => undefined,
} as unknown as SlackReferences;

const text = (words: string, style?: object) => ({ type: "text", text: words, style });
const section = (...elements: object[]) => ({ type: "rich_text_section", elements });
const list = (fields: object, ...items: string[]) => ({
  type: "rich_text_list",
  indent: 0,
  ...fields,
  elements: items.map((item) => section(text(item))),
});
const imported = (elements: unknown, hasExactForm = true) =>
  wordingOf({ blocks: [{ type: "rich_text", elements }] }, [], NAMES, hasExactForm);
const exported = (message: { body: string }) =>
  toSlackText(message, (name) => (name === "ann" ? "U1" : undefined)).blocks?.[0]?.elements ?? [
    section(text(message.body)),
  ];

test.each<[string, ...object[]]>([
  ["~~40~~35 \\*a\\* <&>", section(text("40", { strike: true }), text("35 *a* <&>"))],
  [
    ":partyparrot: at 10:30:45 `:own:`",
    section(
      { type: "emoji", name: "partyparrot" },
      text(" at 10:30:45 "),
      text(":own:", { code: true }),
    ),
  ],
  ["@ann, not \\@ann", section({ type: "user", user_id: "U1" }, text(", not @ann"))],
  [
    "**[a](https://a.example/)**\n\n\n  b",
    section(
      { type: "link", url: "https://a.example/", text: "a", style: { bold: true } },
      text("\n\n\n  b"),
    ),
  ],
  [
    "3. a\n   a) b\n   b) c\n      - d\n4. e",
    list({ style: "ordered", offset: 2 }, "a"),
    list({ style: "ordered", offset: 0, indent: 1 }, "b", "c"),
    list({ style: "bullet", indent: 2 }, "d"),
    list({ style: "ordered", offset: 3 }, "e"),
  ],
  [
    "> a\n> - b\n>\n> ````js\n> ```\n> ````",
    { type: "rich_text_quote", elements: [text("a")] },
    list({ style: "bullet", border: 1 }, "b"),
    { type: "rich_text_preformatted", border: 1, language: "js", elements: [text("```")] },
  ],
])("rich text comes in as %j, and goes out as it was", (body, ...elements) => {
  expect(imported(elements).body).toBe(body);
  expect(exported(imported(elements))).toEqual(elements);
});

test("what rich text lacks goes out as text", () => {
  const message = { body: "B) [x] a\n\n| b | c |\n\n---", exact: true };
  expect(exported(message)).toEqual([
    list({ style: "bullet" }, "B. ☑ a"),
    section(text("b | c\n\n---")),
  ]);
});

test("P11: a label with many formats does not multiply its address", () => {
  const message = { body: `[${"**a**b".repeat(500)}](https://a.example)`, exact: true };
  expect(exported(message)).toEqual([
    section({ type: "link", url: "https://a.example", text: "ab".repeat(500) }),
  ]);
});

test("P11: addresses that can't fit are not written out, and a bare one counts once", () => {
  const url = `https://a.example/${"a".repeat(1_500)}`;
  // The writer begins by serializing its tree.
  const stringify = vi.spyOn(JSON, "stringify");
  const written = writeIfFits([a(url, "a\n".repeat(16))]);
  const calls = stringify.mock.calls.length;
  stringify.mockRestore();
  expect([written, calls]).toEqual([undefined, 0]);
  expect(writeIfFits(Array.from({ length: 10 }, () => [a(url), "\n"]).flat())).toBeDefined();
});

test("a cluster without the exact form gets a card where typed text would differ", () => {
  const { body, card, exact } = imported([section(text("_x_"))], false);
  expect([body, card?.sections.length, exact]).toEqual(["_x_", 1, undefined]);
});

test("any rich text keeps its characters, and is the same message after going out and in", async () => {
  const flag = fc.boolean();
  const leaves = fc.array(
    fc.record({
      type: fc.constantFrom("text", "text", "link"),
      url: fc.constant("https://b.example/c"),
      text: texts(4).map((words) => `${words.replace(/[@＠]/g, "")}a`),
      style: fc.record({ bold: flag, italic: flag, strike: flag, code: flag }),
    }),
    { minLength: 1, maxLength: 3 },
  );
  const parts = fc.oneof(
    fc.record({
      type: fc.constantFrom("rich_text_section", "rich_text_quote", "rich_text_preformatted"),
      elements: leaves,
    }),
    fc.record({
      type: fc.constant("rich_text_list"),
      style: fc.constantFrom("bullet", "ordered"),
      indent: fc.nat(3),
      offset: fc.nat(3),
      border: fc.nat(1),
      elements: fc.array(
        leaves.map((all) => section(...all)),
        { minLength: 1, maxLength: 2 },
      ),
    }),
  );
  const property = fc.property(fc.array(parts, { maxLength: 4 }), (elements) => {
    const message = imported(elements);
    expect(plainTextOf(message).replace(/\s/g, "")).toBe(charactersIn(elements));
    expect(imported(exported(message))).toEqual(message);
  });
  await fc.assert(property, RUNS);
});

test("any message's characters go out in their order", async () => {
  const property = fc.property(trees(), (tree) => {
    const message = write(tree);
    const { text: plain, blocks } = toSlackText(message, () => undefined);
    const written = blocks ? charactersIn(blocks) : plain;
    let end = 0;
    for (const character of parse(message).map(textIn).join("").replace(/\s/g, "")) {
      end = written.indexOf(character, end) + 1;
      expect(end).toBeGreaterThan(0);
    }
  });
  await fc.assert(property, RUNS);
});

function charactersIn(
  elements: readonly { text?: string; name?: string; elements?: object[] }[],
): string {
  return elements
    .map(
      (one) =>
        (one.name ? `:${one.name}:` : one.text)?.replace(/\s/g, "") ??
        charactersIn(one.elements ?? []),
    )
    .join("");
}

test.each([true, false])("blocks count where the text only sums them up (%#)", (hasExactForm) => {
  const bodyOf = (summary: string, ...elements: object[]) => {
    const blocks = [{ type: "rich_text", elements: [section(...elements)] }];
    const names = { ...NAMES, group: () => undefined } as unknown as SlackReferences;
    return wordingOf({ bot_id: "B1", text: summary, blocks }, [], names, hasExactForm).body;
  };
  const group = { type: "usergroup", usergroup_id: "S1" };
  expect(bodyOf("Daily report", text("Revenue 40, refunds 3"))).toBe("Revenue 40, refunds 3");
  expect(bodyOf("Daily report", text("Revenue 40 "), group)).toBe("Revenue 40 @group");
  expect(bodyOf("Ask <!subteam^S1|@ops>", text("Ask "), group)).toBe("Ask @ops");
  const link = { type: "link", url: "https://a.example/9", text: "down" };
  expect(bodyOf("Alert", group, text(" "), link)).toBe("@group [down](https://a.example/9)");
  const bold = text("do", { bold: true });
  expect(bodyOf("<!subteam^S1|@ops> un*do*", group, text(" un"), bold)).not.toContain("\\*");
});

test.each([true, false])("an element without words is named and reported (%#)", (hasExactForm) => {
  const wording = imported([section({ type: "canvas", file_id: "F1" })], hasExactForm);
  expect(plainTextOf(wording).trim()).toBe("[canvas F1]");
  expect(wording.problem).toBeDefined();
});
