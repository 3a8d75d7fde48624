// Puts what is pasted, dropped or dictated in the selection's place.
import { parse, parseInline, type Syntax } from "@parley/protocol/text";
import { Fragment, type Node, Slice } from "prosemirror-model";
import { type EditorState, Selection, type Transaction } from "prosemirror-state";
import { mapLines, withoutAddressMarks } from "./addresses.ts";
import { isLiteralCommand } from "./inline-rules.ts";
import { marks, nodes } from "./schema.ts";
import { emptyLinesAtEnd, toBlocks, toLines, withLineToGoOn } from "./to-document.ts";

export function isInCode({ selection: { $from }, storedMarks }: EditorState): boolean {
  return $from.parent.type === nodes.pre || !!marks.code.isInSet(storedMarks ?? $from.marks());
}

/** Whether the cursor is in code, also in code whose backticks are still open. */
export function takesTextOnly(state: EditorState): boolean {
  const { parent, parentOffset } = state.selection.$from;
  const last = parseInline(parent.textBetween(0, parentOffset)).at(-1);
  return isInCode(state) || (typeof last === "string" && /(?<![^\s(])`+[^`]*$/.test(last));
}

/** It follows the rules for typed text. */
export function insertPlainText(state: EditorState, given: string): Transaction {
  const text = given.replace(/\r\n?/g, "\n");
  const {
    selection: { $from, empty },
    doc,
    tr,
  } = state;
  if ($from.parent.type === nodes.pre) return tr.insertText(text);
  const isOneLine = !text.includes("\n");
  const isAfterFence = empty && /^```\w*$/.test($from.parent.textContent) && $from.depth === 1;
  if (isAfterFence && !isOneLine) {
    const language = $from.parent.textContent.slice(3);
    tr.delete($from.start(), $from.end());
    return tr.setNodeMarkup($from.before(), nodes.pre, { language }).insertText(text);
  }
  const isCommand = isLiteralCommand(doc.textBetween(0, $from.pos, "\n") + text);
  if (takesTextOnly(state) || isCommand || text.trim() === "")
    return insertBlocks(tr, toLines([text]));
  // In the middle of a line, a dash begins no list.
  if (isOneLine && $from.parentOffset > 0) return insertBlocks(tr, toLines(parseInline(text)));
  const above = emptyLinesAtEnd(text.slice(0, text.search(/\S/)));
  return insertBlocks(tr, [...above, ...toBlocksFor(tr, parse(text)), ...emptyLinesAtEnd(text)]);
}

export function insertTree({ tr }: EditorState, tree: Syntax[]): Transaction {
  return insertBlocks(tr, toBlocksFor(tr, tree));
}

/** A cell holds only lines. */
function toBlocksFor({ selection }: Transaction, tree: Syntax[]): Node[] {
  const isInCell = selection.$from.node(-1)?.type.spec.tableRole !== undefined;
  return toBlocks(isInCell ? [{ kind: "p", children: tree }] : tree);
}

function insertBlocks(tr: Transaction, converted: readonly Node[]): Transaction {
  const given = converted.map((block) => mapLines(block, withoutAddressMarks));
  const [first] = given;
  if (first === undefined) return tr;
  const isLine = (block?: Node | null) => block?.type === nodes.line;
  // Words without formats of their own take those of their surroundings.
  if (given.length === 1 && isLine(first) && first.children.every((one) => one.marks.length === 0))
    return tr.insertText(first.textContent);
  const blocks = Fragment.from(withLineToGoOn(given));
  const { $from } = tr.deleteSelection().selection;
  if ($from.depth <= 1 && $from.parent.textContent === "") {
    const from = $from.before(1);
    tr.replaceWith(from, from + (tr.doc.nodeAt(from)?.nodeSize ?? 0), blocks);
    return tr.setSelection(Selection.near(tr.doc.resolve(from + blocks.size), -1));
  }
  return tr.replaceSelection(
    new Slice(blocks, Number(isLine(first)), Number(isLine(blocks.lastChild))),
  );
}
