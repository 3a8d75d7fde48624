// Generated Markdown, as people and assistants write it.
import * as fc from "fast-check";
import { grids, numbers, phrase, some, word } from "./phrases.ts";

type Texts = fc.Arbitrary<string>;

function lines(content: Texts): Texts {
  const formatted = fc
    .tuple(fc.constantFrom("**", "*", "_", "~~", "`"), content)
    .map(([mark, text]) => mark + text + mark);
  const link = word.map((label) => `[${label}](https://example.org/7)`);
  const part = fc.oneof(
    { arbitrary: content, weight: 8 },
    { arbitrary: formatted, weight: 3 },
    link,
  );
  return some(part, 3).map((parts) => parts.join(" "));
}

function tables(cell: Texts): Texts {
  const rowOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return grids(fc.oneof(cell, cell, fc.constant("")), 2).map((rows) => {
    const head = rows[0]?.map((_, at) => "ABC".charAt(at)) ?? [];
    return [head, head.map(() => "---"), ...rows].map(rowOf).join("\n");
  });
}

/** `indents` are those of the items within an item. */
function lists(line: Texts, signs: readonly string[], indents: readonly number[]): Texts {
  const markers = fc.oneof(
    fc.tuple(numbers, fc.constantFrom(...signs)).map(([all, sign]) => all.map((n) => n + sign)),
    fc.constantFrom(["-", "-"], ["*", "*", "*"], ["-"]),
  );
  const itemsOf = (content: Texts): fc.Arbitrary<string[]> =>
    fc
      .tuple(markers, fc.array(content, { minLength: 4, maxLength: 4 }))
      .map(([all, texts]) => all.map((marker, at) => `${marker} ${texts[at]}`));
  if (indents.length === 0) return itemsOf(line).map((items) => items.join("\n"));
  const nested = fc
    .tuple(line, itemsOf(line), fc.constantFrom(...indents))
    .map(([first, items, indent]) => [first, ...items].join(`\n${" ".repeat(indent)}`));
  return fc
    .tuple(itemsOf(fc.oneof({ arbitrary: line, weight: 5 }, nested)), fc.constantFrom("\n", "\n\n"))
    .map(([items, gap]) => items.join(gap));
}

function blocks(content: Texts, list: Texts): Texts {
  const line = lines(content);
  return fc.oneof(
    { arbitrary: some(line, 3).map((all) => all.join("\n")), weight: 3 },
    { arbitrary: list, weight: 3 },
    line.map((text) => `## ${text}`),
    fc.oneof(line, list).map((text) => text.replace(/^/gm, "> ")),
    some(content, 3).map((all) => ["```", ...all, "```"].join("\n")),
    tables(content),
  );
}

const oddity: Texts = fc.constantFrom(
  "**注意：**正文",
  "**「A」**なので**「B」**",
  "- [x] book\n- [ ] pay 20",
  "    if (a < 3) b *= 2;",
  "```sh\n# step 1\nls *.md\n```",
  "![plan 2](https://example.org/p.png)",
  "Total\n---",
  "a | b\n--- | ---\n1 | 2 | 3",
  "[1]: https://example.org/source",
  "2.\n5.",
  "- a\n3. b",
  String.raw`\*not bold\* 1\. May`,
);

/** Dense in what can be mistaken for marks. */
export const hardTexts: Texts = fc
  .tuple(
    some(
      fc.oneof(
        {
          arbitrary: blocks(phrase, lists(lines(phrase), [".", ".", ")"], [1, 2, 3, 4])),
          weight: 9,
        },
        oddity,
      ),
      3,
    ),
    fc.constantFrom("\n\n", "\n\n", "\n"),
  )
  .map(([all, gap]) => all.join(gap));

/** Each of their signs is plainly a mark. */
export const plainTexts: Texts = some(blocks(word, lists(lines(word), ["."], [])), 2).map((all) =>
  all.join("\n\nand\n\n"),
);
