// Slack's rich text and markup as a message's tree. export/rich-text.ts is the way back.
import { type CardPart, CardPartKind, type CardSpan, LIMITS } from "@parley/protocol";
import {
  childrenOf,
  isTooIntricate,
  kindOf,
  type MessageText,
  namingsIn,
  normalize,
  type Syntax,
  write,
} from "@parley/protocol/text";
import type { Draft } from "./draft.ts";
import { indentOf, numberingAt } from "./lists.ts";
import { spansIn, spansOfElement } from "./rich-text.ts";
import { type Fields, isTrue, textOf } from "./values.ts";

const { CARD_PART_KIND_QUOTE: QUOTE, CARD_PART_KIND_CODE: CODE } = CardPartKind;

/** May change a span before it becomes a node. */
type OnSpan = (span: CardSpan) => void;

/** Undefined if no message can hold the tree. */
export function writeIfFits(tree: readonly Syntax[]): MessageText | undefined {
  const normal = normalize(tree);
  // Each line of a label repeats its address, so a small tree can take megabytes to write (P11).
  if (isTooIntricate(normal) || writtenLengthMin(normal) > LIMITS.bodyBytesMax) return undefined;
  const text = write(tree);
  return new TextEncoder().encode(text.body).length <= LIMITS.bodyBytesMax ? text : undefined;
}

/** A bare address is written once, and maybe without its scheme. */
function writtenLengthMin(nodes: readonly Syntax[]): number {
  let length = 0;
  for (const node of nodes) {
    if (typeof node === "string") length += node.length;
    else {
      const address = node.kind === "a" ? node.url.length - "https://".length : 0;
      length += Math.max(address, writtenLengthMin(node.children));
    }
  }
  return length;
}

/** Adds parts with text, quotations and code, as Slack's markup has them. */
export function appendParts(tree: Syntax[], parts: readonly CardPart[]): void {
  for (const { kind, spans } of parts) {
    if (kind === CODE) tree.push(toCodeBlock(spans, ""));
    else if (kind === QUOTE)
      tree.push({ kind: "blockquote", children: spans.map((one) => toNode(one)) });
    else
      appendLines(
        tree,
        spans.map((one) => toNode(one)),
      );
  }
}

export function treeOfRichText(draft: Draft, blocks: readonly Fields[], onSpan: OnSpan): Syntax[] {
  const tree: Syntax[] = [];
  let wasQuote = false;
  for (const element of blocks.flatMap((block) => draft.list(block.elements))) {
    const isQuote = element.type === "rich_text_quote";
    // A list or code with a border lies within a quotation.
    const isQuoted = isQuote || isTrue(element.border);
    if (isQuoted && (kindOf(tree.at(-1)) !== "blockquote" || (isQuote && wasQuote)))
      tree.push({ kind: "blockquote", children: [] });
    wasQuote = isQuote;
    const siblings = isQuoted ? childrenOf(tree.at(-1)) : tree;
    if (element.type === "rich_text_list") {
      const items = draft.list(element.elements).map((item) => nodesIn(draft, item, onSpan));
      appendList(siblings, element, items);
    } else if (element.type === "rich_text_preformatted") {
      siblings.push(toCodeBlock(spansIn(draft, element), textOf(element.language)));
    } else appendLines(siblings, nodesIn(draft, element, onSpan));
  }
  return tree;
}

function appendLines(siblings: Syntax[], nodes: Syntax[]): void {
  const last = siblings.at(-1);
  if (kindOf(last) === "p") childrenOf(last).push("\n", ...nodes);
  else siblings.push({ kind: "p", children: nodes });
}

/** Slack's lists are flat. One with an indent belongs to the last item before it. */
function appendList(tree: Syntax[], list: Fields, items: readonly Syntax[][]): void {
  if (items.length === 0) return;
  const toItem = (children: Syntax[], value?: number): Syntax => ({
    kind: "li",
    value,
    isDone: undefined,
    children,
  });
  const indent = indentOf(list);
  let siblings = tree;
  for (let level = 0; level < indent; level += 1) {
    const kind = kindOf(siblings.at(-1));
    if (kind !== "ul" && kind !== "ol") siblings.push({ kind: "ul", children: [toItem([])] });
    siblings = childrenOf(childrenOf(siblings.at(-1)).at(-1));
  }
  const first = (Number(textOf(list.offset)) || 0) + 1;
  const children = items.map((nodes, at) => toItem(nodes, first + at));
  const numbering = numberingAt(indent);
  if (list.style !== "ordered") siblings.push({ kind: "ul", children });
  else siblings.push(numbering ? { kind: "ol", numbering, children } : { kind: "ol", children });
}

function nodesIn(draft: Draft, section: Fields, onSpan: OnSpan): Syntax[] {
  const elements = draft.list(section.elements);
  return elements.flatMap((element, at) =>
    spansOfElement(draft, element).map((span) => {
      // A section ends its line anyway.
      if (at === elements.length - 1) span.text = span.text.replace(/\n$/, "");
      onSpan(span);
      return toNode(span, element.type === "text");
    }),
  );
}

/** In a literal text, an `@name` mentions nobody. */
function toNode({ text, url, bold, italic, struck, code }: CardSpan, isLiteral = false): Syntax {
  const looksLikeMention = isLiteral && !namingsIn(text).next().done;
  let node: Syntax = looksLikeMention ? { kind: "span", children: [text] } : text;
  if (code) node = { kind: "code", children: [node] };
  if (bold) node = { kind: "strong", children: [node] };
  if (italic) node = { kind: "em", children: [node] };
  if (struck) node = { kind: "del", children: [node] };
  // Parsing has added the slash to a bare host.
  return url === "" ? node : { kind: "a", url: url === `${text}/` ? text : url, children: [node] };
}

function toCodeBlock(spans: readonly CardSpan[], language: string): Syntax {
  return { kind: "pre", language, children: [spans.map(({ text }) => text).join("")] };
}
