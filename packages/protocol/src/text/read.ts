// Reads a message's text in either form. No function takes a bare body, which has lost its flag.
import { readTyped } from "./blocks.ts";
import { readExact } from "./exact-blocks.ts";
import { formatNumber, type Numbering } from "./numbering.ts";
import { isTooIntricate, LINE_END, numberingOf, type Syntax } from "./tree.ts";

export interface MessageText {
  readonly body: string;
  /** The body follows the exact form's grammar, instead of the rules for typed text. */
  readonly exact?: boolean | undefined;
}

const NOT_PROSE = ["a", "code", "pre", "blockquote"];

function blocksOf(text: MessageText): Syntax[] {
  const lines = text.body.split(LINE_END);
  return text.exact ? readExact(lines) : readTyped(lines);
}

/** The tree that readers see. Any text has one, and reading takes linear time (P11). */
export function parse(text: MessageText): Syntax[] {
  const blocks = blocksOf(text);
  if (!isTooIntricate(blocks)) return blocks;
  return [{ kind: "p", children: [text.body.split(LINE_END).join("\n")] }];
}

/** What the author says in their own words, in pieces: no code, quotations or links. */
export function proseOf(text: MessageText): string[] {
  const pieces: string[] = [];
  const collect = (node: Syntax) => {
    if (typeof node === "string") pieces.push(node);
    else if (!NOT_PROSE.includes(node.kind)) node.children.forEach(collect);
  };
  blocksOf(text).forEach(collect);
  return pieces;
}

/** Where the text's links lead, in their order. Code has none. */
export function linksIn(text: MessageText): string[] {
  const urlsOf = (node: Syntax): string[] =>
    typeof node === "string" ? [] : node.kind === "a" ? [node.url] : node.children.flatMap(urlsOf);
  return parse(text).flatMap(urlsOf);
}

/** The text on one line, without formatting. */
export function lineOf(text: MessageText): string {
  const line = parse(text)
    .map((node) => summaryOf(node))
    .join("");
  return (line.trim() || text.body.trim()).replace(/\s+/g, " ");
}

function summaryOf(node: Syntax, numbering?: Numbering): string {
  if (typeof node === "string") return node;
  const text = node.children.map((child) => summaryOf(child, numberingOf(node))).join("");
  if (node.kind === "li" && node.value !== undefined)
    return `${formatNumber(node.value, numbering)}. ${text}`;
  // Without their marks, these would pass for what the author says.
  if (node.kind === "del") return `~${text}~`;
  if (node.kind === "blockquote" && text.trim() !== "") return `“${text.trim()}” `;
  return ["p", "pre", "th", "td"].includes(node.kind) ? `${text} ` : text;
}
