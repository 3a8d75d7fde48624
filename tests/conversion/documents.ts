// Generated HTML, as web pages, word processors and spreadsheets put it on the clipboard.
import * as fc from "fast-check";
import { grids, phrase, some, word } from "./phrases.ts";

export interface Pasted {
  /** The browser copies from a page. A program writes the clipboard's HTML itself. */
  readonly from: "page" | "program";
  readonly html: string;
  /** The clipboard's plain text; left out: the browser's. */
  readonly plain?: string | undefined;
  /** The cells of its table. The first row has a filled one. */
  readonly grid?: readonly (readonly string[])[];
  /** What an icon in it stands for. */
  readonly label?: string;
}
type Html = fc.Arbitrary<string>;

const within = (tag: string, inner: string): string => `<${tag}>${inner}</${tag.split(" ")[0]}>`;
const escaped = (text: string): string => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

function tableOf(grid: readonly (readonly string[])[], from: Pasted["from"]): Pasted {
  const rows = grid.map((cells) => cells.map((cell) => within("td", escaped(cell))).join(""));
  const table = within("table", rows.map((row) => within("tr", row)).join(""));
  if (from === "page") return { from, grid, html: `<p>Sums</p>${table}<p>End</p>` };
  return { from, grid, html: table, plain: grid.map((cells) => `${cells.join("\t")}\n`).join("") };
}

function wrapped(tags: readonly string[], inner: Html): Html {
  return fc.tuple(fc.constantFrom(...tags), inner).map(([tag, html]) => within(tag, html));
}

function run(part: Html, gap: string): Html {
  return some(part, 3).map((parts) => parts.join(gap));
}

const text: Html = phrase.map(escaped);
const line: Html = run(
  fc.oneof(
    { arbitrary: text, weight: 6 },
    {
      arbitrary: wrapped(["b", "i", "s", "code", 'a href="https://example.org/"'], text),
      weight: 3,
    },
    fc.constantFrom("10<sup>6</sup>", "<s>40</s>35", 'a<span style="display:none">88</span>'),
  ),
  " ",
);
const LISTS = ["ul", "ol", 'ol start="7"', 'ol type="a"', 'ol type="I"', "ol reversed"];
const listOf = (content: Html): Html =>
  wrapped(
    [...LISTS, 'ol style="list-style:none"', 'ol style="list-style-type:lower-alpha"'],
    run(wrapped(["li", "li", "li", 'li value="17"'], content), ""),
  );
const nested: Html = fc.tuple(text, listOf(text)).map((parts) => parts.join(""));
const block: Html = fc.oneof(
  wrapped(["p", "div", "h2", "blockquote"], run(line, "<br>")),
  wrapped(["pre"], run(fc.oneof(text, fc.constant("# step 1")), "\n")),
  { arbitrary: listOf(fc.oneof(text, line, nested)), weight: 2 },
);
const origin = fc.constantFrom<Pasted["from"]>("page", "program");
const cell = fc.oneof(fc.constant(""), fc.constantFrom("100", "-200", "3.", "0.50"), phrase);
const isFilled = (cells: readonly string[] = []): boolean => cells.some((one) => one !== "");

export const documents: fc.Arbitrary<Pasted> = fc.oneof(
  {
    // A browser leaves a list's own tag out if nothing else is selected.
    arbitrary: fc.record({
      from: origin,
      html: run(block, "").map((html) => `<p>Plan</p>${html}`),
    }),
    weight: 2,
  },
  fc
    .tuple(
      grids(cell, 2).filter((grid) => isFilled(grid[0])),
      origin,
    )
    .map(([grid, from]) => tableOf(grid, from)),
);

/** Each has bold words and a list. */
export const plainDocuments: fc.Arbitrary<Pasted> = fc.record({
  from: origin,
  html: fc
    .tuple(wrapped(["b", "strong"], word), wrapped(["ul", "ol"], run(wrapped(["li"], word), "")))
    .map(([bold, list]) => `<p>See ${bold}</p>${list}`),
});

const COUNTER =
  "ol{list-style:none;counter-reset:n 6}li:before{counter-increment:n;content:counter(n)}";
const ICON = '<svg role="img" aria-label="included" width="9" height="9"><circle r="4"/></svg>';

/** The kinds that other products' users have reported. */
export const REPORTED: readonly Pasted[] = [
  tableOf(
    [
      ["40", ""],
      ["", "15"],
      ["70", ""],
    ],
    "program",
  ),
  tableOf(
    [
      ["40", ""],
      ["", "15"],
      ["70", ""],
    ],
    "page",
  ),
  tableOf([["5"], [""], ["9"]], "program"),
  { from: "page", html: `<style>${COUNTER}</style><p>Terms</p><ol><li>Rent<li>Notice</ol>` },
  { from: "program", html: '<ol start="12"><li>Rent<li value="30">Notice</ol>' },
  { from: "program", html: '<ol style="list-style:none"><li>2.3 Rent<li>2.4 Notice</ol>' },
  { from: "page", html: "<div># step 1</div><div>- 5 °C</div><div>&gt; 50 %</div>" },
  {
    from: "page",
    html: `<table><tr><td>Plan<td>Backups<tr><td>Basic<td>${ICON}</table>`,
    label: "included",
  },
];
