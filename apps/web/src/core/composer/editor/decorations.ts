// What follows from the text, as for readers: each block's direction, and addresses as links.
import { directionOf, type Syntax } from "@parley/protocol/text";
import type { Node } from "prosemirror-model";
import { Decoration, DecorationSet } from "prosemirror-view";
import { addressesIn } from "./addresses.ts";
import { perNode } from "./per-node.ts";
import { nodes } from "./schema.ts";
import { groupLines, toSyntax } from "./to-message.ts";

const directionOfBlock = perNode((block: Exclude<Syntax, string>) => directionOf([block]));

export function decorationsOf(doc: Node, pageDirection: string): DecorationSet {
  const all: Decoration[] = [];
  const visit = (parent: Node, start: number, inherited: string) => {
    let at = start;
    let dir = inherited;
    for (const group of groupLines(parent)) {
      // A new line has no words yet, and runs like the one above.
      if (group[0].type !== nodes.li && group[0].type !== nodes.tr)
        dir = directionOfBlock(toSyntax(group)) ?? dir;
      for (const block of group) {
        // The styles align items by their list's own attribute.
        const isList = block.type === nodes.ul || block.type === nodes.ol;
        if ((dir !== inherited || isList) && block.type !== nodes.pre)
          all.push(Decoration.node(at, at + block.nodeSize, { dir }));
        if (!block.isTextblock) visit(block, at + 1, dir);
        for (const { from, to } of block.type === nodes.line ? addressesIn(block) : [])
          all.push(Decoration.inline(at + 1 + from, at + 1 + to, { class: "written-address" }));
        at += block.nodeSize;
      }
    }
  };
  visit(doc, 0, pageDirection);
  return DecorationSet.create(doc, all);
}
