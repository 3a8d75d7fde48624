import { isLinkUrl } from "@parley/protocol/text";
import type { Node } from "prosemirror-model";
import { type EditorState, Selection, type Transaction } from "prosemirror-state";
import { withAddressMarks } from "./addresses.ts";
import { selectedText } from "./formats.ts";
import { marks, nodes } from "./schema.ts";

export interface Link {
  readonly text: string;
  /** Empty for words that are no link. */
  readonly url: string;
}

/** `start` is the position of the line's first character. */
export function linksIn(line: Node, start: number): { from: number; to: number; url: string }[] {
  const links: { from: number; to: number; url: string }[] = [];
  let at = start;
  for (const node of line.children) {
    const url = marks.a.isInSet(node.marks)?.attrs.url;
    const last = links.at(-1);
    if (last?.to === at && last.url === url) last.to += node.nodeSize;
    else if (url) links.push({ from: at, to: at + node.nodeSize, url });
    at += node.nodeSize;
  }
  return links;
}

/** The whole link that the selection lies in, or else the selected words. */
export function selectedLink(state: EditorState): Link & { from: number; to: number } {
  const { $from, from, to } = selectedText(state);
  const links =
    $from.parent.type === nodes.line ? linksIn(withAddressMarks($from.parent), $from.start()) : [];
  const link = links.find((one) => one.from <= from && to <= one.to) ?? { from, to, url: "" };
  return { ...link, text: state.doc.textBetween(link.from, link.to, " ") };
}

/** Replaces `selectedLink`. Words that have not changed keep their formats. */
export function setLink(state: EditorState, { text, url }: Link): Transaction {
  const old = selectedLink(state);
  const { tr } = state;
  if (text !== old.text) tr.insertText(text, old.from, old.to);
  const to = tr.mapping.map(old.to);
  tr.removeMark(old.from, to, marks.a);
  tr.addMark(old.from, to, url === "" ? marks.unlinked.create() : marks.a.create({ url }));
  return tr.setSelection(Selection.near(tr.doc.resolve(to), -1));
}

/** People leave out the scheme. Undefined if a message can't link there. */
export function toLinkUrl(typed: string): string | undefined {
  const address = typed.trim();
  if (isLinkUrl(address))
    return /:\/*$/.test(address) ? undefined : address.replace(/\s/g, encodeURI);
  if (/^[^\s@:/]+@[^\s@:/]+\.\p{L}+$/u.test(address)) return `mailto:${address}`;
  const isHost = /^[\p{L}\p{N}-]+(?:\.[\p{L}\p{N}-]+)+(?::\d+)?(?:[/?#]\S*)?$/u.test(address);
  return isHost ? `https://${address}` : undefined;
}
