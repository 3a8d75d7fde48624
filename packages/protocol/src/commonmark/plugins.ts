// Rules that make markdown-it parse as Mattermost does. signs.ts covers the marks that stay text.
import type MarkdownIt from "markdown-it";
import type { StateBlock, StateCore, StateInline } from "markdown-it";

/** From an address's first space to the end of its link. A title is in quotes. */
const REST_OF_ADDRESS = /^(?: +[^\s"'()][^\s()]*)+(?=\))/;
const MARKER = /(?:[-*+]|\d{1,9}\.) /y;
const CODE_INDENT = 4;
const TWO_LABELS = /\[[^[\]]*\]\s+\[/y;
const FIRST_BAR = /^\s*\|/;

/** Adds the rules below. Also, a table ends no paragraph, and a link's address may have spaces. */
export function mattermostDialect(parser: MarkdownIt): void {
  const [table] = parser.block.ruler.getRules("");
  if (table) parser.block.ruler.at("table", table, { alt: [] });
  parser.block.ruler.before("list", "nested_lists", nestIndentedLists);
  parser.block.ruler.before("lheading", "code_after_text", endTextAtIndentedItem);
  parser.block.ruler.before("paragraph", "end_of_text", endsText, { alt: ["paragraph"] });
  parser.block.ruler.before("paragraph", "end_of_quotation", endsQuotation, {
    alt: ["blockquote"],
  });
  // A table asks the rules that end a quotation.
  parser.block.ruler.before("paragraph", "end_of_table", endsTable, { alt: ["blockquote"] });
  parser.core.ruler.after("block", "open_fences", showOpenFences);
  parser.inline.ruler.before("link", "first_label", showFirstLabel);
  const { parseLinkDestination } = parser.helpers;
  const allowSpaces: typeof parseLinkDestination = (source, start, end) => {
    const found = parseLinkDestination(source, start, end);
    if (!found.ok) return found;
    const [rest = ""] = REST_OF_ADDRESS.exec(source.slice(found.pos, end)) ?? [];
    return { ...found, pos: found.pos + rest.length, str: found.str + rest };
  };
  Object.assign(parser.helpers, { parseLinkDestination: allowSpaces });
}

/** The width of the line's list marker, such as `- ` or `12. `. 0 if the line has none. */
function markerWidthAt({ src, bMarks, tShift }: StateBlock, line: number): number {
  MARKER.lastIndex = (bMarks[line] ?? 0) + (tShift[line] ?? 0);
  return MARKER.exec(src)?.[0].length ?? 0;
}

/** An item with any number ends a paragraph, and a line without an indent ends a list. */
function endsText(state: StateBlock, line: number, _end: number, isSilent: boolean): boolean {
  const endsList = state.blkIndent > 0 && state.sCount[line] === 0;
  return isSilent && (endsList || markerWidthAt(state, line) > 0);
}

/** A list item, however far it is indented, ends a quotation instead of continuing its text. */
function endsQuotation(state: StateBlock, line: number, _end: number, isSilent: boolean): boolean {
  return isSilent && markerWidthAt(state, line) > 0;
}

/** In `[1] [a]`, Mattermost looks up the second name, so the first is no link by itself. */
function showFirstLabel(state: StateInline, isSilent: boolean): boolean {
  TWO_LABELS.lastIndex = state.pos;
  if (!TWO_LABELS.test(state.src)) return false;
  if (!isSilent) state.pending += "[";
  state.pos += 1;
  return true;
}

/** A line without a bar is no row. If the row above begins with a bar, so must this one. */
function endsTable(state: StateBlock, line: number, _end: number, isSilent: boolean): boolean {
  if (!isSilent || String(state.parentType) !== "table") return false;
  const [above = "", own = ""] = state.getLines(line - 1, line + 1, 0, false).split("\n");
  return FIRST_BAR.test(above) ? !FIRST_BAR.test(own) : !own.includes("|");
}

/**
 * Mattermost nests a list under the item above if it has any indent. CommonMark wants it indented
 * as far as that item's text. This rule adds the missing indent, and consumes no line.
 */
function nestIndentedLists(state: StateBlock, start: number, end: number): false {
  const outer = state.sCount[start] ?? 0;
  let textIndent = outer + markerWidthAt(state, start);
  let shift: number | undefined;
  for (let line = start + 1; line < end && textIndent > outer; line += 1) {
    if (state.isEmpty(line)) continue;
    const indent = state.sCount[line] ?? 0;
    const width = markerWidthAt(state, line);
    // Another kind of marker begins a new list, with its own run. Reading on would be quadratic.
    if (indent < outer || (indent === outer && kindAt(state, line) !== kindAt(state, start))) break;
    if (indent === outer) {
      textIndent = outer + width;
      shift = undefined;
      continue;
    }
    if (width > 0) shift ??= Math.max(0, textIndent - indent);
    else if (indent < textIndent && shift === undefined) break;
    state.sCount[line] = indent + (shift ?? 0);
  }
  return false;
}

/** A bullet, or the dot after a number. */
function kindAt(state: StateBlock, line: number): string | undefined {
  const width = markerWidthAt(state, line);
  const start = (state.bMarks[line] ?? 0) + (state.tShift[line] ?? 0);
  return width === 0 ? undefined : state.src[start + width - 2];
}

/** Outside lists, an item with an indent of four ends a paragraph, and is code. */
function endTextAtIndentedItem(state: StateBlock, start: number, end: number): boolean {
  if (state.blkIndent > 0) return false;
  const enders = state.md.block.ruler.getRules("paragraph");
  for (let line = start + 1; line < end && !state.isEmpty(line); line += 1) {
    if ((state.sCount[line] ?? 0) < CODE_INDENT) {
      const isUnderline = /^[-=]+ *$/.test(state.getLines(line, line + 1, CODE_INDENT, false));
      if (isUnderline || enders.some((rule) => rule(state, line, end, true))) break;
    } else if (markerWidthAt(state, line) > 0) {
      state.md.block.tokenize(state, start, line);
      return true;
    }
  }
  return false;
}

/** Mattermost shows an unclosed fence as text. In `info`, it becomes the code's first line. */
function showOpenFences({ tokens }: StateCore): void {
  for (const token of tokens) {
    if (token.type !== "fence") continue;
    const [start, end] = token.map ?? [0, 0];
    const codeLines = token.content.match(/\n|[^\n]$/g)?.length ?? 0;
    // The block has its opening line and its code, but no closing line.
    if (end - start === 1 + codeLines) token.info = token.markup + token.info;
  }
}
