// The text before the cursor of either kind of field, for completion and emoji.
import { isInCode } from "./editor/insert.ts";
import { nodes, schema } from "./editor/schema.ts";
import { canBeginCommand } from "./editor/slash-commands.ts";
import { edit } from "./edits.ts";
import type { Field } from "./field.ts";

/**
 * Empty while words are selected, and in the editor's code. The editor gives only the cursor's
 * line, in which a chip is one character.
 */
export function textBeforeCursor(field: Field): string {
  if (field.editor === undefined) {
    const { value, selectionStart, selectionEnd } = field;
    return selectionStart === selectionEnd ? value.slice(0, selectionEnd) : "";
  }
  const { state } = field.editor.view;
  const { empty, $head } = state.selection;
  if (!empty || isInCode(state)) return "";
  // Commands are offered only at the very start.
  const start = $head.index(0) === 0 && canBeginCommand(state.doc.child(0)) ? "" : "\n";
  return start + $head.parent.textBetween(0, $head.parentOffset, "\n", "\ufffc");
}

export function insertAtCursor(field: Field | null, insert: string): void {
  if (field?.editor) field.editor.change(({ tr }) => tr.insertText(insert));
  else edit(field, ({ from, to }) => ({ from, to, insert }));
}

/** Replaces `token` with `word` and a space. With a `label`, the editor shows it as a chip. */
export function completeToken(field: Field, token: string, word: string, label?: string): boolean {
  field.editor?.readState();
  if (!textBeforeCursor(field).endsWith(token)) return false;
  if (field.editor === undefined) {
    return edit(field, ({ text, to }) => ({
      from: to - token.length,
      to: text[to] === " " ? to + 1 : to,
      insert: `${word} `,
    }));
  }
  return field.editor.change(({ tr, selection: { $head, head } }) => {
    const marks = $head.marks();
    const node = label ? nodes.chip.create({ word, label }) : schema.text(word);
    const to = $head.nodeAfter?.text?.startsWith(" ") ? head + 1 : head;
    return tr.replaceWith(head - token.length, to, [node.mark(marks), schema.text(" ", marks)]);
  });
}
