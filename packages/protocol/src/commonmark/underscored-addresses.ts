// markdown-it takes a last `_` into a bare address, which a video's id may need. That would break
// the link of `_https://a.example/b_`, so an address ends before underscores that close a format.
import type MarkdownIt from "markdown-it";

/** So much of an address is looked at, which keeps the time linear (P11). */
const CONTEXT = 512;
/** The rest of the word, its last underscores, and any punctuation of the sentence. */
const ENDING = /^(\S*[^\s_\\])(_+)[.,:;!?)*~]*(?!\S)/;

export function endAddressesAtUnderscores(parser: MarkdownIt): void {
  const [, linkify] = parser.inline.ruler.getRules("");
  parser.inline.ruler.at("linkify", (state, isSilent) => {
    const { src, pos, posMax } = state;
    if (linkify === undefined || !src.startsWith("://", pos)) return false;
    const [, rest = "", closing] = ENDING.exec(src.slice(pos, pos + CONTEXT)) ?? [];
    const mark = state.delimiters.at(-1);
    if (mark?.open && String.fromCharCode(mark.marker).repeat(mark.length) === closing)
      state.posMax = Math.min(posMax, pos + rest.length);
    const isLink = linkify(state, isSilent);
    state.posMax = posMax;
    return isLink;
  });
}
