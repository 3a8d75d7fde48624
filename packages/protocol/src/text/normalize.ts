// One tree for all that mean the same.
import { LANGUAGE } from "./exact-blocks.ts";
import { memoizable } from "./memo.ts";
import { canExpress, NUMBER_MAX } from "./numbering.ts";
import { cleanText, fromRuns, INLINE_KINDS, type Run, toRuns } from "./runs.ts";
import {
  childrenOf,
  DEPTH_MAX,
  type Element,
  isEmptyLine,
  kindOf,
  numberingOf,
  type Syntax,
} from "./tree.ts";

/**
 * Two trees are the same message if this gives equal results. It keeps the words of any tree.
 *
 * - An empty line ends a paragraph, and each further one is an empty paragraph. Those at the ends
 *   of a message, a quotation or an item are dropped, like empty formats, code, lists and
 *   quotations.
 * - Formats end with their line, and the one that reaches farthest lies outside.
 * - Neighbouring lists of one kind are one list. An item without a number gets the next one.
 * - Blocks that lie too deep or in a cell become lines. A link that `isLinkUrl` refuses is text.
 */
export function normalize(tree: readonly Syntax[]): Syntax[] {
  return normalizeBlocks(tree, 0);
}

function normalizeBlocks(nodes: readonly Syntax[], depth: number): Element[] {
  const blocks: Element[] = [];
  for (const block of wrapInlineNodes(nodes).flatMap((node) => normalizeBlock(node, depth))) {
    const last = blocks.at(-1);
    const isList = block.kind === "ul" || block.kind === "ol";
    if (isList && last?.kind === block.kind && numberingOf(last) === numberingOf(block))
      for (const item of block.children) childrenOf(last).push(item);
    else if (last !== undefined || !isEmptyLine(block)) blocks.push(block);
  }
  while (isEmptyLine(blocks.at(-1))) blocks.pop();
  return blocks;
}

/** Puts what stands between blocks into paragraphs. */
function wrapInlineNodes(nodes: readonly Syntax[]): Element[] {
  const blocks: Element[] = [];
  let children: Syntax[] | undefined;
  for (const node of nodes) {
    if (typeof node !== "string" && !INLINE_KINDS.includes(node.kind)) {
      blocks.push(node);
      children = undefined;
    } else if (children !== undefined) children.push(node);
    else if (node !== "") {
      children = [node];
      blocks.push({ kind: "p", children });
    }
  }
  return blocks;
}

function normalizeBlock(node: Element, depth: number): Element[] {
  if (depth >= DEPTH_MAX) return toParagraphs(node);
  switch (node.kind) {
    case "hr":
      return [{ kind: "hr", children: [] }];
    case "pre": {
      const code = cleanText(node.children[0]);
      const language = LANGUAGE.test(node.language) ? node.language : "";
      return code === "" ? [] : [{ kind: "pre", language, children: [code] }];
    }
    case "blockquote": {
      const children = normalizeBlocks(node.children, depth + 1);
      return children.length === 0 ? [] : [{ kind: "blockquote", children }];
    }
    case "ul":
    case "ol":
      return node.children.length === 0 ? [] : [normalizeList(node, depth)];
    case "table":
      return normalizeTable(node);
    default:
      return toParagraphs(node);
  }
}

const toParagraphs = memoizable((node: Element): Element[] => {
  const isSpace = ({ text, style }: Run) => !style.code && !style.url && /^[ \t]*$/.test(text);
  const paragraphs: Run[][][] = [];
  let wasEmpty = false;
  for (const line of toRuns([node])) {
    const isEmpty = line.every(isSpace);
    if (wasEmpty || (paragraphs.length === 0 && !isEmpty)) paragraphs.push([]);
    if (!isEmpty) paragraphs.at(-1)?.push(line);
    wasEmpty = isEmpty;
  }
  if (paragraphs.length === 0) paragraphs.push([]);
  return paragraphs.map((lines) => ({ kind: "p", children: fromRuns(lines) }));
});

function normalizeList(list: Element, depth: number): Element {
  let numbering = numberingOf(list);
  let number = 0;
  const children = list.children.map((child): Syntax => {
    const item = typeof child !== "string" && child.kind === "li" ? child : undefined;
    const given = item?.value ?? Number.NaN;
    number = Math.abs(given) <= NUMBER_MAX ? given | 0 : Math.min(number + 1, NUMBER_MAX);
    if (numbering && !canExpress(numbering, number)) numbering = undefined;
    return {
      kind: "li",
      value: list.kind === "ol" ? number : undefined,
      isDone: item?.isDone,
      children: normalizeBlocks(item?.children ?? [child], depth + 1),
    };
  });
  if (list.kind !== "ol") return { kind: "ul", children };
  return numbering ? { kind: "ol", numbering, children } : { kind: "ol", children };
}

const normalizeCell = memoizable((cell: Syntax): Syntax[] => fromRuns(toRuns([cell])));

/** Only the first row can be the head, which it is if all its cells are `th`. */
function normalizeTable(table: Element): Element[] {
  const rows = table.children
    .flatMap((part) =>
      kindOf(part) === "thead" || kindOf(part) === "tbody" ? childrenOf(part) : part,
    )
    .map((row) => (kindOf(row) === "tr" ? childrenOf(row) : [row]))
    .filter((cells) => cells.length > 0);
  const [first] = rows;
  if (first === undefined) return [];
  const rowOf = (cells: Syntax[], kind: "th" | "td"): Syntax => ({
    kind: "tr",
    children: cells.map((cell) => ({ kind, children: normalizeCell(cell) })),
  });
  const hasHead = first.every((cell) => kindOf(cell) === "th");
  const head: Syntax[] = hasHead ? [{ kind: "thead", children: [rowOf(first, "th")] }] : [];
  const body = rows.slice(head.length).map((cells) => rowOf(cells, "td"));
  return [{ kind: "table", children: [...head, { kind: "tbody", children: body }] }];
}
