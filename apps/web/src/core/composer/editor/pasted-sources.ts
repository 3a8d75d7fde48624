// Pasted plain text is read as Markdown. If it then becomes code or a file, its signs come back.
import type { Fragment } from "prosemirror-model";
import { type EditorState, Plugin } from "prosemirror-state";
import { type TextForm, toText } from "./to-text.ts";

const REMEMBERED_MAX = 20;

interface PastedSource {
  readonly source: string;
  readonly blocks: Fragment;
}

/** The pastes since the field was last empty. A transaction adds one as its metadata. */
export const pastedSources: Plugin = new Plugin<readonly PastedSource[]>({
  state: {
    init: () => [],
    apply(tr, all) {
      const added: PastedSource | undefined = tr.getMeta(pastedSources);
      if (added) return [added, ...all].slice(0, REMEMBERED_MAX);
      return tr.doc.content.size > 2 ? all : [];
    },
  },
});

/** As `toText`, but each paste that is still whole is spelled as it was on the clipboard. */
export function toSourceText(state: EditorState, blocks: Fragment, form: TextForm): string {
  const pastes: readonly PastedSource[] = pastedSources.getState(state);
  return pastes.reduce(
    (text, one) => {
      const shown = toText(one.blocks, form).trim();
      return shown === "" ? text : text.replace(shown, () => one.source.trim());
    },
    toText(blocks, form),
  );
}
