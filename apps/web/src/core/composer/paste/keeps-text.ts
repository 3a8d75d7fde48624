// The rule for pastes: every word and line of the clipboard's plain text stays, in order.
import { formatNumber, type Numbering, type Syntax, textIn } from "@parley/protocol/text";
import { BULLET } from "./lists.ts";

/** A pattern stands for the ways in which plain text spells a marker that the tree draws. */
type Word = string | RegExp;

/**
 * Whether the tree shows each word of `text` whole and in order, and begins a line wherever `text`
 * does. It may show more, since browsers leave the numbers of a list out of the plain text.
 */
export function keepsText(tree: readonly Syntax[], text: string): boolean {
  const shown = toLines(tree).flatMap((words, line) => words.map((word) => ({ word, line })));
  let next = 0;
  for (const line of splitWords(text)) {
    const lineBefore = shown[next - 1]?.line ?? -1;
    while (shown[next]?.line === lineBefore) next += 1;
    for (const wanted of line) {
      for (let isFound = false; !isFound; next += 1) {
        const word = shown[next]?.word;
        if (word === undefined) return false;
        isFound = typeof word === "string" ? word === wanted : word.test(wanted);
      }
    }
  }
  return true;
}

function splitWords(text: string): string[][] {
  // Programs differ in whether they copy soft hyphens and the placeholders of objects.
  const visible = text.replace(/[\u00ad\u200b\ufffc]/g, "").replaceAll("[ ]", "☐");
  return visible.split(/[\n-\r\u0085\u2028\u2029]/).map((line) => line.match(/\S+/g) ?? []);
}

/** Each cell begins a line, as it does in the plain text of Google Docs. */
function toLines(blocks: readonly Syntax[], numbering?: Numbering): Word[][] {
  return blocks.flatMap((block): Word[][] => {
    if (typeof block === "string" || ["p", "pre", "th", "td"].includes(block.kind))
      return splitWords(textIn(block));
    if (block.kind === "hr") return [[/^[-_*]{3,}$/]];
    const lines = toLines(block.children, block.kind === "ol" ? block.numbering : undefined);
    if (block.kind === "blockquote") return lines.map((line) => [/^>+$/, ...line]);
    if (block.kind !== "li") return lines;
    const { value, isDone } = block;
    const label = formatNumber(value ?? 0, numbering);
    const marker = value === undefined ? BULLET : new RegExp(`^\\(?(?:${label}|${value})[.)]$`);
    const box = isDone === undefined ? [] : [isDone ? /^(?:[☑☒]|\[x\])$/i : "☐"];
    return [[marker, ...box, ...(lines[0] ?? [])], ...lines.slice(1)];
  });
}
