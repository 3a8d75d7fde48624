// Pasted plain text is read as Markdown. If it then becomes code or a file, its signs come back.
import { parseInline } from "@parley/protocol/text";
import { Fragment, type Node } from "prosemirror-model";
import { type EditorState, Plugin, type Transaction } from "prosemirror-state";
import { marks, nodes, schema } from "./schema.ts";
import { toLines } from "./to-document.ts";
import { type TextForm, toText } from "./to-text.ts";

const REMEMBERED_MAX = 20;

export interface PastedSource {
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

/** Formatted text without a gap, and where it begins. */
interface Phrase {
  readonly from: number;
  content: Fragment;
}

/** Spells each selected phrase that a paste has formatted as it was on the clipboard, as code. */
export function restoreSignsAsCode(state: EditorState, tr: Transaction): Transaction {
  const pastes: readonly PastedSource[] = pastedSources.getState(state);
  const lines = pastes.flatMap(({ source }) => source.split("\n"));
  const spellings = new Map<string, string>(lines.flatMap(spellingsIn));
  const phrases = state.selection.ranges.flatMap(({ $from, $to }) =>
    phrasesBetween(state.doc, $from.pos, $to.pos),
  );
  for (const { from, content } of phrases.sort((one, other) => other.from - one.from)) {
    const source = spellings.get(toMarkdown(content));
    if (source)
      tr.replaceWith(from, from + content.size, schema.text(source, [marks.code.create()]));
  }
  return tr;
}

function phrasesBetween(parent: Node, from: number, to: number): Phrase[] {
  const phrases: Phrase[] = [];
  parent.nodesBetween(from, to, (node, at) => {
    if (node.marks.length === 0 || at < from || at + node.nodeSize > to) return;
    const last = phrases.at(-1);
    if (last && last.from + last.content.size === at) last.content = last.content.addToEnd(node);
    else phrases.push({ from: at, content: Fragment.from(node) });
  });
  return phrases;
}

const readLine = (source: string): Node => toLines(parseInline(source))[0] ?? nodes.line.create();

const toMarkdown = (inline: Fragment): string =>
  toText(Fragment.from(nodes.line.create(null, inline)), "typed");

function spellingsIn(source: string): [markdown: string, spelling: string][] {
  const line = readLine(source);
  const shown = line.textContent;
  // Where each character that is shown stands in the source.
  const offsets: number[] = [];
  for (let at = 0; at < source.length; at++)
    if (source[at] === shown[offsets.length]) offsets.push(at);
  const spellings: [string, string][] = [];
  for (const { from, content } of phrasesBetween(line, 0, shown.length)) {
    const spelling = source.slice((offsets[from - 1] ?? -1) + 1, offsets[from + content.size]);
    if (readLine(spelling).content.eq(content)) spellings.push([toMarkdown(content), spelling]);
  }
  return spellings;
}
