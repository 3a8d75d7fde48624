// Which way a paragraph runs. A browser's `dir="auto"` asks only the first letter, which is often
// that of a name.
import { INLINE_KINDS } from "./runs.ts";
import type { Syntax } from "./tree.ts";

/** The ranges that Unicode reserves for scripts that run from right to left. */
const RIGHT_TO_LEFT =
  /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
/** Mentions, rooms, addresses, and the names of custom emoji. */
const NOT_A_WORD = /[@＠].|:\/\/|^\P{L}?(?:#|www\.)|^:[\w+-]+:/iu;

/**
 * The direction of most words, or of the first one in a tie. Mentions, code and addresses don't
 * count. Undefined if there is no word. Blocks count as a whole, which gives a list its direction.
 */
export function directionOf(nodes: readonly Syntax[]): "ltr" | "rtl" | undefined {
  let first = 0;
  let lead = 0;
  const text = nodes.map(textWithoutCode).join("");
  const isAllLeftToRight = !RIGHT_TO_LEFT.test(text);
  for (const [word] of text.matchAll(/\S+/g)) {
    const [letter] = /\p{L}/u.exec(word) ?? [];
    if (letter === undefined || NOT_A_WORD.test(word)) continue;
    if (isAllLeftToRight) return "ltr";
    const vote = RIGHT_TO_LEFT.test(letter) ? -1 : 1;
    first ||= vote;
    lead += vote;
  }
  if (first === 0) return undefined;
  return (lead || first) > 0 ? "ltr" : "rtl";
}

function textWithoutCode(node: Syntax): string {
  if (typeof node === "string") return node;
  if (node.kind === "code" || node.kind === "pre") return " ";
  const text = node.children.map(textWithoutCode).join("");
  return INLINE_KINDS.includes(node.kind) ? text : `${text} `;
}
