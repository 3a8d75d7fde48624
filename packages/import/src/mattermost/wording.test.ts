import { LIMITS } from "@parley/protocol";
import { fromCommonMark } from "@parley/protocol/commonmark";
import { kindOf, parse, textIn } from "@parley/protocol/text";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Report } from "../report.ts";
import { type Post, PostDecoder, PostEncoder } from "./posts.ts";
import { readWording } from "./wording.ts";

const NAMES = {
  person: (name: string) => (name === "sue" ? { accountId: 7, username: "sue2" } : undefined),
  channel: (name: string) => (name === "dev" ? { id: 3, name: "eng-dev" } : undefined),
};

function piecesOf(text: string, fields: Partial<Post> = {}) {
  const { sequels = [], ...first } = readWording({ text, ...fields } as Post, [], NAMES);
  return [first, ...sequels];
}

test.each([
  ["*a* __b__ ~~c~~\nd", "_a_ **b** ~~c~~\nd"],
  ["![i](https://a.test/a.png =50x50) `![i](a =5)`", "[i](https://a.test/a.png) `![i](a =5)`"],
  ["# Title\n* a\n+ b", "**Title**\n- a\n- b"],
  ["@sue, @sue.x `@sue` sue@sue.org", "@sue2, @sue.x `@sue` sue@sue.org"],
  [
    "~dev ~other `~dev` https://a.example/~dev",
    "[#eng-dev](/r/3) ~other `~dev` https://a.example/~dev",
  ],
  [":tada: :ours: `:tada:` 10:100:30", "🎉 :ours: `:tada:` 10:100:30"],
])("%j becomes %j", (text, body) => {
  expect(piecesOf(text)).toMatchObject([{ body }]);
});

test.each([
  ["\\\\server\\share\\$old", "\\\\server\\share\\$old"],
  ['echo \\"a\\" \\\nb', 'echo \\"a\\" \\\nb'],
  ["\\*a\\* ¯\\\\\\_(ツ)\\_/¯ `\\$`", "*a* ¯\\_(ツ)_/¯ \\$"],
])("%j keeps the backslashes that Mattermost shows", (text, shown) => {
  expect(piecesOf(text).flatMap(parse).map(textIn)).toEqual([shown]);
});

test.each([
  ["1) yes\n3) no\n4) only after March", "1) yes\n3) no\n4) only after March"],
  ["Replace each <br> with a space", "Replace each <br> with a space"],
  [
    "1. Backup\n - db\n1. Upgrade\n - app\n1. Verify",
    "1. Backup\n   - db\n2. Upgrade\n   - app\n3. Verify",
  ],
])("%j has the numbers and words that Mattermost shows", (text, body) => {
  expect(piecesOf(text)).toMatchObject([{ body }]);
});

test("a text that skips the parser reads as it would with it", async () => {
  const unit = fc.constantFrom(
    ..."qqqqqqé東   \n\n\t\u00a0\u2028.,:;!?'\"()]/=+-1%$^{",
    "www",
    "http",
    "q) ",
    "q. ",
  );
  const property = fc.property(fc.string({ unit }), (text) => {
    expect(piecesOf(text).flatMap(parse)).toEqual(fromCommonMark(text.trimEnd(), "mattermost"));
  });
  await fc.assert(property, { seed: 75, numRuns: 3_000 });
});

test.each([
  { blocks: [{ fields: [{ text: "b" }], text: { text: "a" }, type: "section" }] },
  { cards: [{ body: [{ text: "a" }, { columns: [{ items: [{ text: "b" }] }] }] }] },
])("a post keeps the words of %j", (props) => {
  const [line = ""] = new PostEncoder(new Report()).encode({ create_at: 1, props }, "a/b", 1, "");
  expect(new PostDecoder().decode(line).text).toBe("a\n\nb");
});

const WORDS = "長い文章です ".repeat(10).trim();

test.each([
  ["pre", `\`\`\`js\n${`${WORDS}\n`.repeat(200)}\`\`\``],
  ["blockquote", `> **${`${WORDS} `.repeat(200)}a**`],
  ["ol", `1. ${WORDS}\n`.repeat(200)],
  ["p", "*_".repeat(8_000)],
  ["p", `https://a.example/${"é".repeat(16_000)}`],
  ["p", "a".repeat(200_000)],
])("a long %s is cut into several, and keeps every character (%#)", (kind, text) => {
  const pieces = piecesOf(text);
  const tree = pieces.flatMap(parse);
  const charactersIn = (nodes: typeof tree) => nodes.map(textIn).join("").replace(/\s/g, "");
  for (const { body } of pieces)
    expect(Buffer.byteLength(body)).toBeLessThanOrEqual(LIMITS.bodyBytesMax);
  expect(new Set(tree.map(kindOf))).toEqual(new Set([kind]));
  expect(charactersIn(tree)).toBe(charactersIn(fromCommonMark(text)));
});

test("a long table repeats its head, and a long list goes on counting", () => {
  const tables = piecesOf(`| head |\n| - |\n${`| ${WORDS} |\n`.repeat(100)}`);
  expect(tables.map(({ body }) => body)).toEqual(
    Array(2).fill(`| head |\n| --- |${`\n| ${WORDS} |`.repeat(50)}`),
  );
  expect(piecesOf(`1. ${WORDS}\n`.repeat(100)).at(-1)?.body).toContain("\n100. ");
});

test("a webhook's post that no card holds becomes text", () => {
  const attachments = [{ title: "Log", text: "x".repeat(60_000), fields: [{ value: "end" }] }];
  const bodies = piecesOf("", { isByProgram: true, shownName: "CI", attachments }).map(
    ({ body }) => body,
  );
  expect(bodies.join("").replace(/\s/g, "")).toBe(`CI:Log${"x".repeat(60_000)}end`);
});
