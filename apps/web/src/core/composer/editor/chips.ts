// A name is a chip only while readers would take it for one. In a quotation, in code, in a link or
// within a word, it turns back into text.
import { foldName, MENTION_SIGN, NAMINGS_MAX, namingsIn, whoIs } from "@parley/protocol/text";
import { Mark, type Node } from "prosemirror-model";
import type { Transaction } from "prosemirror-state";
import { addressesIn } from "./addresses.ts";
import { nodes, schema } from "./schema.ts";

/** What `@ann` or `#lobby` is shown as; undefined if it names nothing. */
export type FindLabel = (word: string) => string | undefined;

const NAME = new RegExp(
  String.raw`((?:${MENTION_SIGN.source}|#)[\p{L}\p{M}\p{N}._-]{0,63}[\p{L}\p{M}\p{N}])[._-]?`,
  "gu",
);
/** How much of a name's surroundings can change its meaning. */
const AROUND_MAX = 80;

export function updateChips(tr: Transaction, findLabel: FindLabel): void {
  const { doc, selection } = tr;
  const changes: [from: number, to: number, node: Node][] = [];
  let lookups = 0;
  doc.descendants((node, at) => {
    if (node.type === nodes.chip && !isName(doc, at, at + 1))
      changes.push([at, at + 1, schema.text(node.attrs.word, node.marks)]);
    if (node.text && !/[@＠#]/.test(node.text)) return false;
    for (const { index, 0: typed, 1: word = "" } of node.text?.matchAll(NAME) ?? []) {
      const from = at + index;
      const to = from + word.length;
      const isBeingTyped = selection.to > from && selection.from <= from + typed.length;
      const label = isBeingTyped || ++lookups > NAMINGS_MAX ? undefined : findLabel(word);
      if (label !== undefined && isName(doc, from, to))
        changes.push([from, to, nodes.chip.create({ word, label }, null, node.marks)]);
    }
    return node.type !== nodes.pre;
  });
  for (const change of changes.reverse()) tr.replaceWith(...change);
}

function isName(doc: Node, from: number, to: number): boolean {
  const $from = doc.resolve(from);
  const { parent, parentOffset } = $from;
  const { marks } = parent.child($from.index());
  if (marks.some(({ type }) => ["a", "code", "span"].includes(type.name))) return false;
  if (addressesIn(parent).some((one) => one.from <= parentOffset && parentOffset <= one.to))
    return false;
  const word = doc.textBetween(from, to);
  // Readers look for names in each stretch that has the same formats.
  const textBetween = (start: number, end: number) =>
    doc
      .slice(start, end)
      .content.content.map((node) => (Mark.sameSet(node.marks, marks) ? node.textContent : " "))
      .join("");
  const before = textBetween(Math.max($from.start(), from - AROUND_MAX), from);
  const after = textBetween(to, Math.min($from.end(), to + AROUND_MAX));
  if (word.startsWith("#")) return !/[^\s(]$/.test(before) && !/^-?[\p{LC}\p{N}_]/u.test(after);
  if ($from.blockRange($from, ({ type }) => type === nodes.blockquote)) return false;
  const naming = [...namingsIn(before + word + after)].find(({ at }) => at === before.length);
  const key = foldName(word.slice(1));
  return whoIs(naming?.word ?? "", (one) => one === key || undefined)?.key === key;
}
