// What the editor puts on the clipboard.
import { DOMSerializer, type Fragment, type ResolvedPos, type Slice } from "prosemirror-model";
import { nodes, schema } from "./schema.ts";
import { itemNumbers, toText } from "./to-text.ts";

/** What was last copied from any editor of this page. It is pasted as it was, with its chips. */
let copied: { readonly text: string; readonly slice: Slice } | undefined;

export function findOwnCopy(text: string, html: string): Slice | undefined {
  const isOwn = html.includes("data-pm-slice") && copied?.text === text.replaceAll("\r", "");
  return isOwn ? copied?.slice : undefined;
}

/** Remembers the slice, which begins at `$from`, and returns its plain text. */
export function copySlice(slice: Slice, $from: ResolvedPos): string {
  let inner = slice.content;
  for (let depth = 1; depth < slice.openStart && inner.childCount === 1; depth += 1)
    inner = inner.child(0).content;
  // Words from within one item or cell are just words.
  const isOneLine = inner.childCount === 1 && inner.child(0).isTextblock;
  const text = toText(isOneLine ? inner : withShownNumbers(slice.content, $from, 1), "plain");
  copied = { text, slice };
  return text;
}

/** A list that is copied from its third item on begins with 3. */
function withShownNumbers(blocks: Fragment, $from: ResolvedPos, depth: number): Fragment {
  const first = blocks.firstChild;
  if (!first || depth >= $from.depth || first.type !== $from.node(depth).type) return blocks;
  const content = withShownNumbers(first.content, $from, depth + 1);
  if (first.type !== nodes.ol) return blocks.replaceChild(0, first.copy(content));
  const start = itemNumbers($from.node(depth))[$from.index(depth)];
  return blocks.replaceChild(0, nodes.ol.create({ ...first.attrs, start }, content));
}

/** Its HTML has the words of the plain text, and needs none of the page's styles. */
export const clipboardSerializer: DOMSerializer = new DOMSerializer(
  {
    ...DOMSerializer.nodesFromSchema(schema),
    line: ({ childCount }) => (childCount > 0 ? ["div", 0] : ["div", ["br"]]),
    chip: ({ attrs }) => ["span", attrs.word],
    li: ({ attrs: { value, isDone } }) => [
      "li",
      { value, role: isDone === null ? null : "checkbox", "aria-checked": isDone },
      0,
    ],
  },
  DOMSerializer.marksFromSchema(schema),
);
