// How a message's Markdown looks on a terminal. It has the page's parser, so both show the same.

import { stripVTControlCharacters } from "node:util";
import { pc } from "@parley/platform/colours";
import {
  formatNumber,
  type MessageText,
  type Numbering,
  parse,
  type Syntax,
  typedFormOf,
} from "@parley/protocol/text";
import { graphemes } from "./graphemes.ts";

type Colours = typeof pc;
type Element = Exclude<Syntax, string>;

/** One long cell must not push the others of its column off the screen. */
const PADDED_MAX = 40;
/** What takes two columns. The exact widths load too slowly for a command. */
const WIDE = /[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{Emoji_Presentation}]/u;

/** Without colours the marks stay, because nothing else would show what they mean. */
export function markdownText(text: MessageText, colours: Colours = pc): string {
  if (!colours.isColorSupported) return typedFormOf(text);
  const blocks = parse(text);
  const [first] = blocks;
  const shown = blocksText(blocks, colours);
  // Rows that began beside the author would not line up with the rest.
  const isProse = typeof first !== "object" || first.kind === "p";
  return isProse || !shown.includes("\n") ? shown : `\n${shown}`;
}

function blocksText(blocks: readonly Syntax[], colours: Colours): string {
  return blocks.map((block) => textOf(block, colours)).join("\n");
}

function textOf(node: Syntax, colours: Colours, numbering?: Numbering): string {
  if (typeof node === "string") return node;
  const { bold, italic, strikethrough, cyan, dim } = colours;
  const inline = () => node.children.map((child) => textOf(child, colours)).join("");
  switch (node.kind) {
    case "strong":
    case "th":
      return eachLine(inline(), bold);
    case "em":
      return eachLine(inline(), italic);
    case "del":
      return eachLine(inline(), strikethrough);
    case "code":
      return eachLine(inline(), cyan);
    case "pre":
      return eachLine(inline(), (line) => `  ${cyan(line)}`);
    case "a":
      return linkText(inline(), node.url, colours);
    case "hr":
      return dim("────────");
    case "blockquote":
      return eachLine(blocksText(node.children, colours), (line) => dim("> ") + line);
    case "ul":
      return blocksText(node.children, colours);
    case "ol":
      return node.children.map((item) => textOf(item, colours, node.numbering)).join("\n");
    case "li":
      return itemText(node, colours, numbering);
    case "table":
      return tableText(node, colours);
    default:
      return inline();
  }
}

/** A terminal has nothing to hover over, so the address follows a label that differs from it. */
function linkText(label: string, url: string, { dim }: Colours): string {
  const isShown = ["", "https://", "http://", "mailto:"].some((start) => start + label === url);
  return isShown || url.startsWith("/") ? label : `${label} ${dim(`<${url}>`)}`;
}

function itemText(
  item: Extract<Syntax, { kind: "li" }>,
  colours: Colours,
  numbering?: Numbering,
): string {
  const { value, isDone, children } = item;
  const box = isDone === undefined ? "" : `[${isDone ? "x" : " "}] `;
  const marker = value === undefined ? "• " : `${formatNumber(value, numbering)}. `;
  const text = blocksText(children, colours).replaceAll("\n", `\n${" ".repeat(marker.length)}`);
  return marker + box + text;
}

const elementsIn = ({ children }: Element): Element[] =>
  children.flatMap((child) => (typeof child === "string" ? [] : child));

function tableText(table: Element, colours: Colours): string {
  const rows = elementsIn(table)
    .flatMap(elementsIn)
    .map(({ children }) => children.map((cell) => textOf(cell, colours).replaceAll("\n", " ")));
  const widths: number[] = [];
  for (const row of rows)
    for (const [at, cell] of row.entries())
      widths[at] = Math.min(PADDED_MAX, Math.max(widths[at] ?? 0, widthOf(cell)));
  const padded = (cell: string, at: number, { length }: readonly string[]) =>
    at === length - 1 ? cell : cell + " ".repeat(Math.max(0, (widths[at] ?? 0) - widthOf(cell)));
  return rows.map((row) => row.map(padded).join(colours.dim(" │ "))).join("\n");
}

function widthOf(text: string): number {
  const letters = [...graphemes(stripVTControlCharacters(text))];
  return letters.length + letters.filter((letter) => WIDE.test(letter)).length;
}

/** So that no style runs on into the next line's margin. */
export function eachLine(text: string, style: (line: string) => string): string {
  return text
    .split("\n")
    .map((line) => style(line))
    .join("\n");
}
