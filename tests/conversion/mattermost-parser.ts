// What Mattermost's own parser shows. It is outside data.
import { createRequire } from "node:module";
import { DomUtils, ElementType, parseDocument } from "htmlparser2";
import { outsideData } from "../harness/outside-data.ts";
import { numberOfItem, type Piece } from "./verdict.ts";

interface Marked {
  readonly defaults: object;
  readonly Lexer: new (
    options: object,
  ) => { rules: { item: object }; lex(text: string): { tokens: unknown; links: unknown } };
  readonly Renderer: new () => object;
  parser(tokens: unknown, links: unknown, options: object): string;
}
type HtmlNode = ReturnType<typeof parseDocument>["children"][number];

const FILE = outsideData("conformance/mattermost-marked/marked.cjs");
export const MARKED: Marked | undefined =
  FILE === undefined ? undefined : createRequire(import.meta.url)(FILE);

const INLINE: readonly string[] = ["strong", "em", "del", "a"];
/** Mattermost's page draws these, and not its parser. A name between `::` must arrive. */
const EMOJI = /(?<![\p{L}\p{N}:])(?::[\w+-]+:)+(?![\p{L}\p{N}])/gu;
/** A backslash that begins a word is in no path. */
const LONE_BACKSLASH_AT_END = /\s\\$/;

export function shownByMattermost(marked: Marked, source: string): Piece[] {
  // The parser's own renderer misspells a list that has a start.
  const renderer = Object.assign(new marked.Renderer(), {
    list: (items: string): string => `<ol>${items}</ol>`,
  });
  const options = { ...marked.defaults, sanitize: true, mangle: false, renderer };
  const lexer = new marked.Lexer(options);
  // Tokens lack the numbers that were written, so they are noted when a list is split into items.
  const lists: string[][] = [];
  const itemRule = lexer.rules.item as RegExp;
  const splitAndNote = (list: string): string[] | null => {
    const items = list.match(itemRule);
    lists.push(items ?? []);
    return items;
  };
  lexer.rules = { ...lexer.rules, item: { [Symbol.match]: splitAndNote } };
  const { tokens, links } = lexer.lex(source);
  const html = marked.parser(tokens, links, options);
  return parseDocument(html).children.flatMap((node) => piecesOf(node, lists));
}

/** Takes the source of each list's items from the front of `lists`. */
function piecesOf(node: HtmlNode, lists: string[][]): Piece[] {
  if (node.type === ElementType.Text) return [node.data.replace(EMOJI, " ")];
  if (node.type !== ElementType.Tag) return [];
  const inner = (child: HtmlNode): Piece[] => piecesOf(child, lists);
  const elements = node.children.filter((child) => child.type === ElementType.Tag);
  if (node.name === "code") return [DomUtils.textContent(node)];
  if (node.name === "img") return [node.attribs.alt ?? ""];
  if (node.name === "tr") {
    const last = elements.findLastIndex((cell) => DomUtils.textContent(cell).trim() !== "");
    return elements.slice(0, last + 1).flatMap((cell, at) => [at === 0 ? "" : "|", ...inner(cell)]);
  }
  if (node.name === "ol") {
    const written = (lists.shift() ?? []).slice(0, elements.length).map(writtenNumberOf);
    return elements.flatMap((item, at) => [numberOfItem(written, at), ...inner(item)]);
  }
  const pieces = node.children.flatMap(inner);
  const end = node.children.at(-1);
  if (
    node.name === "em" &&
    end?.type === ElementType.Text &&
    LONE_BACKSLASH_AT_END.test(end.data)
  ) {
    // Mattermost ends italics at an escaped mark, as in `b *= 2; \*a`, and shows the backslash.
    // The manual: "Outside a path, `\_`, `\*` […] lose a backslash". Then the sign must arrive.
    return [...pieces.slice(0, -1), String(pieces.at(-1)).slice(0, -1), ["\\", "*", "_"]];
  }
  return INLINE.includes(node.name) ? pieces : ["\n", ...pieces, "\n"];
}

function writtenNumberOf(item: string): number | undefined {
  const digits = /^ *(\d+)\./.exec(item)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
