// Makes texts from other texts. Cutting or joining bodies would change what their marks mean, so
// this works on their trees.
import { normalize } from "./normalize.ts";
import { type MessageText, parse } from "./read.ts";
import { isTooIntricate, type Syntax, textIn } from "./tree.ts";
import { write } from "./write.ts";

/** As `write`, but it keeps the spelling in `typed` if that reads as the same tree. */
export function writePreferring(typed: string, tree: readonly Syntax[]): MessageText {
  const isSame =
    JSON.stringify(normalize(parse({ body: typed }))) === JSON.stringify(normalize(tree));
  return isSame ? { body: typed } : write(tree);
}

/** One below the other. */
export function joinTexts(first: MessageText, second: MessageText): MessageText {
  if (first.body === "") return second;
  if (second.body === "") return first;
  return writePreferring(`${first.body}\n\n${second.body}`, [...parse(first), ...parse(second)]);
}

/** A quotation of the text, under a link to where it comes from. */
export function quoteWithSource(text: MessageText, label: string, url: string): Syntax {
  const source: Syntax = { kind: "p", children: [{ kind: "a", url, children: [label] }] };
  return { kind: "blockquote", children: [source, ...parse(text)] };
}

/** Its first characters with their formats, and an ellipsis if there are more. */
export function cutTree(tree: readonly Syntax[], lengthMax: number): Syntax[] {
  let left = lengthMax;
  const cut = (node: Syntax): Syntax[] => {
    if (left < 0) return [];
    if (typeof node !== "string")
      return [{ ...node, children: node.children.flatMap(cut) } as Syntax];
    left -= node.length;
    return [left < 0 ? `${node.slice(0, left).replace(/\p{Surrogate}$/u, "")}…` : node];
  };
  return tree.flatMap(cut);
}

/** Writes about as much of the tree as fits, and as readers can lay out. */
export function writeWithin(tree: readonly Syntax[], bytesMax: number): MessageText {
  for (let length = tree.map(textIn).join("").length; ; length = Math.floor(length * 0.9)) {
    const start = cutTree(tree, length);
    const text = write(start);
    const fits = new TextEncoder().encode(text.body).length <= bytesMax && !isTooIntricate(start);
    if (fits || length === 0) return text;
  }
}
