// How the editor draws its text. A format's marks show only while the cursor touches it.
import { LIMITS } from "@parley/client/browser";
import { type Format, formatsIn, MENTION_SIGN } from "@parley/protocol/text";
import type { Node } from "prosemirror-model";
import { type EditorState, Plugin } from "prosemirror-state";
import { Decoration, DecorationSet } from "prosemirror-view";

/** What `@ann` or `#lobby` is shown as; undefined if it names nothing. */
export type Chips = (word: string) => string | undefined;

const NAME = new RegExp(
  String.raw`(?:${MENTION_SIGN.source}|(?<![^\s(])#)[\p{L}\p{M}\p{N}._-]{0,63}[\p{L}\p{M}\p{N}]`,
  "gu",
);
const BULLET = /^ {0,24}[-*](?= (?!\[[ xX]\]))/gm;
/** A name in one of these is only text. */
const NOT_PROSE = ["a", "code", "pre", "blockquote"];
/** Drawing more would slow every key down. */
const DECORATED_MAX = 300;

/** A move of the cursor need not parse the text again. */
const known = new WeakMap<Node, readonly Format[]>();

/** In a longer text, a key only moves the decorations. They are worked out anew in a pause. */
const AT_ONCE_MAX = 1_000;
const PAUSE_MS = 150;

type Drawn = { readonly set: DecorationSet; readonly isMoved: boolean };

export function decorating(chips: Chips): Plugin {
  const plugin: Plugin<Drawn> = new Plugin<Drawn>({
    state: {
      init: (_, state) => ({ set: decorationsOf(state, chips), isMoved: false }),
      apply({ before, doc, mapping }, { set }, _, state) {
        const { size } = doc.content;
        const isMoved = size > AT_ONCE_MAX && Math.abs(size - before.content.size) === 1;
        return { set: isMoved ? set.map(mapping, doc) : decorationsOf(state, chips), isMoved };
      },
    },
    props: { decorations: (state) => plugin.getState(state)?.set },
    view() {
      let timer: ReturnType<typeof setTimeout> | undefined;
      return {
        update(view) {
          clearTimeout(timer);
          if (!plugin.getState(view.state)?.isMoved) return;
          timer = setTimeout(() => view.dispatch(view.state.tr), PAUSE_MS);
        },
        destroy: () => clearTimeout(timer),
      };
    },
  });
  return plugin;
}

function decorationsOf({ doc, selection }: EditorState, chips: Chips): DecorationSet {
  const text = doc.textContent;
  if (text.length > LIMITS.bodyBytesMax) return DecorationSet.empty;
  const formats = known.get(doc) ?? formatsIn(text).slice(0, DECORATED_MAX);
  known.set(doc, formats);
  const isTouched = (from: number, to: number) => selection.from <= to && selection.to >= from;
  const all: Decoration[] = [];
  const add = (from: number, to: number, attributes: Record<string, string>) =>
    from < to && all.push(Decoration.inline(from, to, attributes));
  for (const { kind, from, to, innerFrom, innerTo } of formats) {
    const marks = { class: isTouched(from, to) ? "marks" : "folded-marks" };
    add(innerFrom, innerTo, { class: `as-${kind}` });
    add(from, innerFrom, marks);
    add(innerTo, to, marks);
  }
  const isProse = (at: number) =>
    !formats.some(({ kind, from, to }) => NOT_PROSE.includes(kind) && from <= at && at < to);
  for (const { index, 0: start } of [...text.matchAll(BULLET)].slice(0, DECORATED_MAX)) {
    if (isProse(index)) add(index + start.length - 1, index + start.length, { class: "bullet" });
  }
  for (const { index, 0: word } of [...text.matchAll(NAME)].slice(0, DECORATED_MAX)) {
    const name = isProse(index) ? chips(word) : undefined;
    const end = index + word.length;
    if (name === undefined) continue;
    const isAsTyped = name === word || isTouched(index, end);
    add(index, end, isAsTyped ? { class: "chip" } : { class: "named-chip", "data-name": name });
  }
  return DecorationSet.create(doc, all);
}
