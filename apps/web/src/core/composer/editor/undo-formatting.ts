// Takes back the formats that typed or pasted marks have just made, and keeps the marks as text.
import { chainCommands } from "prosemirror-commands";
import { undo } from "prosemirror-history";
import { undoInputRule } from "prosemirror-inputrules";
import { type Command, EditorState, Plugin, type Transaction } from "prosemirror-state";
import type { EditorView } from "prosemirror-view";
import { replaceDocument } from "./changes.ts";
import { insertLiteralText } from "./insert.ts";
import { type PastedSource, pastedSources } from "./pasted-sources.ts";

interface FormattedPaste {
  readonly source: string;
  readonly before: EditorState;
}

/** A paste that has lost signs, until the text changes or the cursor moves. */
export const lastPaste: Plugin = new Plugin<FormattedPaste | undefined>({
  state: {
    init: () => undefined,
    apply(tr, last, { doc, selection }) {
      const pasted: PastedSource | undefined = tr.getMeta(pastedSources);
      if (pasted && hasLostSigns(pasted))
        return { source: pasted.source, before: EditorState.create({ doc, selection }) };
      const isUnchanged = !tr.docChanged && tr.selection.eq(selection);
      return isUnchanged || tr.getMeta("appendedTransaction") ? last : undefined;
    },
  },
});

function hasLostSigns({ source, blocks }: PastedSource): boolean {
  return source.replace(/\s/g, "") !== blocks.textBetween(0, blocks.size).replace(/\s/g, "");
}

/** In the history too, so that the next undo does not bring the formats back. */
function replaceLastChange(view: EditorView, { doc, selection }: Transaction): void {
  undo(view.state, view.dispatch);
  const tr = replaceDocument(view.state.tr, doc);
  view.dispatch(tr.setSelection(selection.getBookmark().resolve(tr.doc)).scrollIntoView());
}

const undoPastedFormats: Command = (state, dispatch, view) => {
  const last: FormattedPaste | undefined = lastPaste.getState(state);
  if (last === undefined || view === undefined) return false;
  if (dispatch) replaceLastChange(view, insertLiteralText(last.before, last.source));
  return true;
};

const undoTypedFormat: Command = (state, dispatch, view) =>
  view !== undefined &&
  undoInputRule(state, dispatch && ((tr: Transaction) => replaceLastChange(view, tr)));

export const undoFormattingFirst: Command = chainCommands(undoTypedFormat, undoPastedFormats, undo);

/** After a paste that ends with a space or a line end, Backspace is meant for that. */
export const undoFormattingOnBackspace: Command = (state, dispatch, view) => {
  const last: FormattedPaste | undefined = lastPaste.getState(state);
  if (last === undefined) return undoInputRule(state, dispatch);
  return /\S$/.test(last.source) && undoPastedFormats(state, dispatch, view);
};
