// Writes a message's tree as CommonMark.
import { rolesOfMarks } from "../text/emphasis.ts";
import { normalize } from "../text/normalize.ts";
import { formatNumber } from "../text/numbering.ts";
import {
  childrenOf,
  type Element,
  kindOf,
  numberingOf,
  type Syntax,
  textIn,
} from "../text/tree.ts";
import { writeRow } from "../text/write.ts";
import { fenceAround, splitAtLineEnds, writeCode } from "../text/write-line.ts";
import { SERVER } from "./signs.ts";

/** Marks, entities, and what would make a text an address. */
const SPECIAL =
  /[\\`*~[\]<]|(?<![a-z\d]{2})_|_(?![a-z\d]{2})|&(?=#?\w+;)|:(?=\/\/)|(?<=www|\S@[\w-]{1,63})\./gi;
/** The sign that would make a line begin a block, or underline the line above. */
const BLOCK_SIGN = /^(?:[-+=>|]|:(?=-)|#(?=#*(?:\s|$)))|(?<=^\d{1,9})[.)](?=\s|$)/;
const SERVERS = new RegExp(SERVER, "g");
const MARKS: Readonly<Record<string, string>> = { strong: "**", em: "_", del: "~~" };
/** Holds the place of an empty paragraph or item. */
const SPACE = "&#32;";

/**
 * `fromCommonMark` reads the same tree from it, with two exceptions. Items with letters, roman
 * numerals or negative numbers become bullets that begin with those. A table's short rows are
 * filled up, and an empty head counts as none.
 */
export function toCommonMark(tree: readonly Syntax[]): string {
  return writeBlocks(normalize(tree)).join("\n");
}

function writeBlocks(blocks: readonly Syntax[]): string[] {
  return blocks.flatMap((block, at) => {
    const lines = typeof block === "string" ? [] : writeBlock(block);
    const followsDirectly = kindOf(blocks[at - 1]) === "p" && /^(?:-|1\.) /.test(lines[0] ?? "");
    return at === 0 || followsDirectly ? lines : ["", ...lines];
  });
}

function writeBlock(block: Element): string[] {
  switch (block.kind) {
    case "hr":
      return ["***"];
    case "pre": {
      const fence = fenceAround(block.children[0], 3);
      return [fence + block.language, ...block.children[0].split("\n"), fence];
    }
    case "blockquote":
      return writeBlocks(block.children).map((line) => (line === "" ? ">" : `> ${line}`));
    case "ul":
    case "ol":
      return writeList(block);
    case "table":
      return writeTable(block.children);
    default: {
      const lines = writeLines(block).map((line) => line.replace(BLOCK_SIGN, "\\$&") || SPACE);
      return lines.join("  \n").split("\n");
    }
  }
}

function writeList(list: Element): string[] {
  let delimiter = ".";
  let next: number | undefined;
  return list.children.flatMap((item) => {
    if (typeof item === "string" || item.kind !== "li") return [];
    const { value, isDone, children } = item;
    // Other readers take only a list's first number, and a new delimiter begins a new list.
    if (next !== undefined && value !== next) delimiter = delimiter === "." ? ")" : ".";
    next = (value ?? 0) + 1;
    const number = value === undefined ? "" : formatNumber(value, numberingOf(list));
    const marker = /^\d/.test(number) ? `${number}${delimiter} ` : "- ";
    const checkbox = isDone === undefined ? "" : isDone ? "[x] " : "[ ] ";
    const label = checkbox + (/^\D/.test(number) ? `${number}. ` : "");
    const lines = writeBlocks(children);
    if (label !== "" && kindOf(children[0]) !== "p") lines.unshift("", "");
    const [first = "", ...rest] = lines;
    const indent = " ".repeat(marker.length);
    return [marker + (label + first || SPACE), ...rest.map((line) => line && indent + line)];
  });
}

function writeTable(parts: readonly Syntax[]): string[] {
  const rows = parts
    .flatMap(childrenOf)
    .map((row) => childrenOf(row).map((cell) => writeLines(cell).join("<br>")));
  const length = rows.reduce((most, cells) => Math.max(most, cells.length), 0);
  const names = kindOf(parts[0]) === "thead" ? rows.shift() : [];
  const head = Array.from({ length }, (_, at) => names?.[at] ?? "");
  return [head, head.map(() => "---"), ...rows].map(writeRow);
}

const writeLines = (node: Syntax): string[] => splitAtLineEnds(childrenOf(node)).map(writeInline);
const toEntity = (character: string): string => `&#${character.codePointAt(0)};`;

/** Spaces at the ends become entities, as does a letter that would keep a mark from counting. */
function writeInline(nodes: readonly Syntax[]): string {
  const written = nodes.map((node, at) => {
    if (typeof node !== "string") return writeElement(node);
    let text = node.replace(SPECIAL, "\\$&").replace(SERVERS, toEntity);
    if (needsBoundary(nodes[at - 1])) text = text.replace(/^[^\s\p{P}$+<=>^`|~]/u, toEntity);
    if (needsBoundary(nodes[at + 1])) text = text.replace(/[^\s\p{P}$+<=>^`|~]$/u, toEntity);
    return kindOf(nodes[at + 1]) === "a" ? text.replace(/!$/, "\\!") : text;
  });
  for (const at of nodes.keys()) makeMarksCount(nodes, written, at);
  return written.join("").replace(/^\s|\s$/g, toEntity);
}

/** If a format's mark would read as a sign, its neighbours become entities: first the outer one. */
function makeMarksCount(nodes: readonly Syntax[], written: string[], at: number): void {
  const marks = MARKS[kindOf(nodes[at]) ?? ""];
  if (marks === undefined) return;
  const children = childrenOf(nodes[at]);
  const rolesAt = (isEnd: boolean) => {
    const before = written[at - 1] ?? "";
    const own = written[at] ?? "";
    const start = before.length + (isEnd ? own.length - marks.length : 0);
    return rolesOfMarks(before + own + (written[at + 1] ?? ""), start, start + marks.length);
  };
  const change = (index: number, edit: (text: string) => string, skipped = 0) => {
    const text = written[index] ?? "";
    const end = text.length - skipped;
    written[index] = text.slice(0, skipped) + edit(text.slice(skipped, end)) + text.slice(end);
  };
  if (!rolesAt(false).canOpen && typeof nodes[at - 1] === "string") change(at - 1, withLastEncoded);
  if (!rolesAt(false).canOpen && typeof children[0] === "string")
    change(at, withFirstEncoded, marks.length);
  if (!rolesAt(true).canClose && typeof nodes[at + 1] === "string")
    change(at + 1, withFirstEncoded);
}

/** A character as it is written: an entity, an escape, or itself. */
const WRITTEN_CHARACTER = /&#\d+;|\\?./gsu;

function withFirstEncoded(text: string): string {
  const [first = "", ...rest] = text.match(WRITTEN_CHARACTER) ?? [];
  return encode(first) + rest.join("");
}

function withLastEncoded(text: string): string {
  const characters = text.match(WRITTEN_CHARACTER) ?? [];
  return characters.slice(0, -1).join("") + encode(characters.at(-1) ?? "");
}

function encode(written: string): string {
  return written.startsWith("&#")
    ? written
    : written.replace(/^\\?(.)$/su, (_, one) => toEntity(one));
}

/** Within a word, only `*` and `~` format, and only text that has letters at both ends. */
function needsBoundary(node: Syntax | undefined): boolean {
  if (typeof node !== "object" || !(node.kind in MARKS)) return false;
  const [text] = node.children;
  if (node.kind === "em" || node.children.length > 1 || typeof text !== "string") return true;
  return /^[^\p{L}\p{N}]|[^\p{L}\p{N}]$/u.test(text);
}

function writeElement(node: Element): string {
  if (node.kind === "span") return textIn(node) === "@" ? "\\@" : toEntity(textIn(node));
  if (node.kind === "code") {
    const code = textIn(node);
    return /^ +$/.test(code) ? `\`${code}\`` : writeCode(code);
  }
  if (node.kind !== "a")
    return `${MARKS[node.kind]}${writeInline(node.children)}${MARKS[node.kind]}`;
  const { url, children } = node;
  if (children.length === 1 && children[0] === url && /^[hm][^<>]*$/i.test(url)) return `<${url}>`;
  return `[${writeInline(children)}](${url.replace(/[\\()`]|&(?=#?\w+;)/g, "\\$&")})`;
}
