// Makes markdown-it obey the rule of text/emphasis.ts, on top of CommonMark's own.
import type MarkdownIt from "markdown-it";
import { rolesOfMarks } from "../text/emphasis.ts";
import { hide, showSigns } from "./signs.ts";

export function onlyAroundPhrases(parser: MarkdownIt): void {
  const { State } = parser.inline;
  parser.inline.State = class extends State {
    readonly #written = showSigns(this.src);

    override scanDelims(start: number, canSplitWord: boolean) {
      const { can_open, can_close, length } = super.scanDelims(start, canSplitWord);
      const { canOpen, canClose } = rolesOfMarks(this.#written, start, start + length);
      return { can_open: can_open && canOpen, can_close: can_close && canClose, length };
    }
  };
  // Stars that the rule refuses are hidden like other signs, so that none counts as left open.
  parser.inline.ruler.before("emphasis", "literal_stars", (state, isSilent) => {
    if (isSilent || state.src[state.pos] !== "*") return false;
    const ours = state.scanDelims(state.pos, true);
    if (ours.can_open || ours.can_close) return false;
    state.pending += hide("*").repeat(ours.length);
    state.pos += ours.length;
    return true;
  });
}
