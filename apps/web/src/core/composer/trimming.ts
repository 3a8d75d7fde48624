// Removes empty parts of a text.
import { type MessageText, parse, type Syntax, write } from "@parley/protocol/text";

/** Tabs and the first line's indent stay. A tab at an edge stands for a table's empty cell. */
export function trimBody(body: string): string {
  return body.trim() === "" ? "" : body.replace(/^\n+|(?<![ \n])[ \n]+$/g, "");
}

/** For servers of 0.4.0: drops empty lines and items, if only they make the text exact. */
export function withoutEmptyParts(text: MessageText): MessageText {
  const simpler = text.exact ? write(parse(text).flatMap(dropEmptyParts)) : text;
  return simpler.exact ? text : simpler;
}

function dropEmptyParts(node: Syntax): Syntax[] {
  if (typeof node === "string" || node.kind === "pre") return [node];
  const children = node.children.flatMap(dropEmptyParts);
  const isEmpty = children.length === 0 && ["p", "li", "ul", "ol"].includes(node.kind);
  return isEmpty ? [] : [{ ...node, children }];
}
