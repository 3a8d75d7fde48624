// Typed Markdown signs, such as `*`, become formats (ProseMirror's marks). The parser that shows
// messages decides, so sums and paths stay as typed.
import { parseInline, type Syntax, textIn } from "@parley/protocol/text";
import { InputRule } from "prosemirror-inputrules";
import type { Fragment, Node } from "prosemirror-model";
import { type EditorState, Plugin, type Transaction } from "prosemirror-state";
import { withoutAddressMarks } from "./addresses.ts";
import { marks } from "./schema.ts";
import { toLines } from "./to-document.ts";

const SOURCE_LENGTH_MAX = 2_000;
const OPENERS_MAX = 30;
/** An unclosed backtick. Signs after it may turn out to be code. */
const OPEN_CODE = /(?<![`\\a-z\d])`+[^`]+$/i;

/** The format that the last key has made, and the text that it was made of. */
interface Formatted {
  readonly from: number;
  readonly to: number;
  readonly typed: Fragment;
  readonly source: string;
}

/** Remembers the last format for `restoreMarks`, also over one of `./-`, as in `_config_.yml`. */
export const lastFormatted: Plugin = new Plugin<Formatted | undefined>({
  state: {
    init: () => undefined,
    apply(tr, last) {
      const made: Formatted | undefined = tr.getMeta(lastFormatted);
      if (made || !last) return made;
      if (!tr.docChanged) return tr.selectionSet || tr.storedMarksSet ? undefined : last;
      const { head } = tr.selection;
      const isNextSign = tr.doc.nodeSize === tr.before.nodeSize + 1 && head === last.to + 1;
      return isNextSign && /^[./-]$/.test(tr.doc.textBetween(last.to, head)) ? last : undefined;
    },
  },
});

/** Whether this is a slash command that stays as typed. /me, /shrug and /dm take formats. */
export function isLiteralCommand(text: string): boolean {
  return /^\/(?!me |shrug |dm )[\w-]+\s/.test(text);
}

/** `format` gets a transaction that has the typed text, and returns whether it has changed more. */
export function typingRule(
  pattern: RegExp,
  format: (tr: Transaction, match: RegExpMatchArray, state: EditorState) => boolean,
  options: { readonly inCode?: "only"; readonly undoable?: boolean } = {},
): InputRule {
  const handler = (
    state: EditorState,
    match: RegExpMatchArray,
    start: number,
    end: number,
    text: string,
  ) => {
    const { head, $head } = state.selection;
    const isInCode = marks.code.isInSet(state.storedMarks ?? $head.marks());
    if (isInCode || end !== head || isLiteralCommand(`${state.doc.child(0).textContent}\n`))
      return null;
    const tr = state.tr;
    if (text !== "") tr.insertText(text, start + match[0].length - text.length, end);
    return format(tr, match, state) ? tr.scrollIntoView() : null;
  };
  return new InputRule(pattern, handler, options);
}

export const INLINE_RULES: readonly InputRule[] = [
  typingRule(/.$/u, restoreMarks, { undoable: false }),
  typingRule(/[*_~`)>]$/, formatLastPhrase),
  typingRule(
    // Signs escaped with backslashes, as in \*word\* or \@name, become literal text.
    /(?<!\S)(?:\\[*_~`]){1,3}[^\\]+(?:\\[*_~`]){1,3}$|(?<![\w\\:])\\[@＠].$/u,
    (tr, [typed]) => applyMarks(tr, sourceBeforeCursor(tr).slice(-typed.length)),
  ),
];

/** The next sign can show that the marks were none, as in `_private_name`. */
function restoreMarks(tr: Transaction, _: unknown, state: EditorState): boolean {
  const last: Formatted | undefined = lastFormatted.getState(state);
  if (last === undefined) return false;
  const following = tr.doc.textBetween(last.to, tr.selection.head);
  if (isSame(parseInline(last.source + following)[0], parseInline(last.source)[0])) return false;
  tr.replaceWith(last.from, last.to, last.typed);
  formatLastPhrase(tr);
  return true;
}

const isSame = (one?: Syntax, other?: Syntax) => JSON.stringify(one) === JSON.stringify(other);

/** The line up to the cursor. Chips and code become "x"s, so that their signs don't count. */
function sourceBeforeCursor({ selection: { $head } }: Transaction): string {
  const { parent, parentOffset } = $head;
  const sourceOf = (node: Node) =>
    node.isText && !marks.code.isInSet(node.marks) ? node.text : "x".repeat(node.nodeSize);
  return parent
    .cut(Math.max(0, parentOffset - SOURCE_LENGTH_MAX), parentOffset)
    .children.map(sourceOf)
    .join("");
}

function formatLastPhrase(tr: Transaction): boolean {
  const source = sourceBeforeCursor(tr);
  const phrase = parseInline(source).at(-1);
  if (typeof phrase !== "object" || OPEN_CODE.test(source)) return false;
  const opener = [...source.matchAll(/\*+|_+|~+|`+|!?\[|</g)]
    .slice(-OPENERS_MAX)
    .findLast(({ index }) => {
      const [first, second] = parseInline(source.slice(index));
      return second === undefined && isSame(first, phrase);
    });
  if (opener === undefined) return false;
  const own = source.slice(opener.index);
  const from = tr.selection.head - own.length;
  const typed = tr.doc.slice(from, tr.selection.head).content;
  if (!applyMarks(tr, own)) return false;
  tr.setMeta(lastFormatted, { from, to: tr.selection.head, typed, source: own });
  return true;
}

/** Formats `source`, which ends at the cursor. Its chips and earlier formats stay. */
function applyMarks(tr: Transaction, source: string): boolean {
  const inline = parseInline(source);
  const shown = inline.map(textIn).join("");
  if (shown === source || source.includes("\n")) return false;
  const marksBefore = tr.selection.$head.marks();
  const from = tr.selection.head - source.length;
  let kept = 0;
  for (const unit of source.split("")) {
    if (unit === shown[kept]) kept += 1;
    else tr.delete(from + kept, from + kept + 1);
  }
  toLines(inline)
    .map(withoutAddressMarks)[0]
    ?.forEach((node, at) => {
      for (const mark of node.marks) tr.addMark(from + at, from + at + node.nodeSize, mark);
    });
  tr.setStoredMarks(marksBefore);
  return true;
}
