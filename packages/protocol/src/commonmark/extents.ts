// Finds where Mattermost's lists, tables and italics end, to convert a text as its readers saw it.
// They can swallow what CommonMark reads as separate blocks or formats. Mattermost shows the marks
// of a swallowed block as plain text, and numbers a swallowed list as part of the list above.
import type { Branch } from "./parser.ts";
import { showSigns } from "./signs.ts";

const QUOTE_MARKS = /^(?:> ?)+/;
const ITEM = /^( *)(?:[-*+]|\d+\.) /;
const NUMBERED_ITEM = /^ *\d+\. /;
const DIVIDER = /^(?:[-*_] *){3,}$/;
/** The line under the head of a table without outer bars. */
const BARE_DELIMITERS = /^ *[-:]+ *\|[-| :]*$/;

/** The lines from `start` to before `end`. */
interface Extent {
  readonly kind: "list" | "table";
  readonly start: number;
  readonly end: number;
  /** The last line that begins with an item's number, or -1. */
  readonly lastNumbered: number;
}

/** What Mattermost makes of a block. */
export interface Reading {
  /** Mattermost shows some of the block's marks as text, mostly as a block above swallows it. */
  readonly showsMarks: boolean;
  /** The block is part of a list above, or its list has more numbered items below. */
  readonly sharesList: boolean;
}

/** Mattermost's reading of each top-level block. */
export function readingsOf(branches: readonly Branch[], source: readonly string[]): Reading[] {
  const lines = source.map((line) => showSigns(line.replace(QUOTE_MARKS, "")));
  const extents = extentsByLine(branches, lines);
  let isInCode = false;
  const stars = { open: "" };
  return branches.map((branch, at): Reading => {
    const { type, map } = branch.token;
    const [start, end] = map ?? [0, 0];
    const enclosing = extents[start]?.start === start ? undefined : extents[start];
    // A new item, or the list's end, cuts fenced code short. The closing fence then opens code, and
    // all later blocks count as within it.
    if (enclosing !== undefined && type === "fence")
      isInCode ||= end > enclosing.end || lines.slice(start, end).some((line) => ITEM.test(line));
    // Mattermost allows no table in a list item or a paragraph. To it, a bare `1.` on the line
    // above is a paragraph, though the parser has read a list.
    const isBelowText =
      branches[at - 1]?.token.tag === "ol" && lines[start - 1] !== "" && !extents[start - 1];
    const isNoTable = type === "table_open" && (enclosing !== undefined || isBelowText);
    if (enclosing === undefined) stars.open = "";
    return {
      showsMarks: closesStar(branch, stars) || isInCode || isNoTable || enclosing?.kind === "table",
      sharesList: enclosing !== undefined || (extents[end - 1]?.lastNumbered ?? -1) >= end,
    };
  });
}

/**
 * Whether a lone star, as in `a *b`, precedes starred italics or bold. Mattermost pairs it with the
 * format's first star, and shows the last one as text. `stars` carries it to later blocks.
 */
function closesStar({ token, branches }: Branch, stars: { open: string }): boolean {
  if (["li", "td", "th"].includes(token.tag)) stars.open = "";
  if (token.type === "text") stars.open = openStarsAfter(token.content, stars.open);
  const isFormat = token.tag === "em" || token.tag === "strong";
  if (stars.open !== "" && isFormat && token.markup.startsWith("*")) return true;
  return branches.some((branch) => closesStar(branch, stars));
}

/** Unlike CommonMark, Mattermost ends bold after a space too, as in `**Note: **see`. */
function openStarsAfter(text: string, openBefore: string): string {
  let open = openBefore;
  for (const { 0: run, index } of showSigns(text).matchAll(/\*+/g)) {
    const canOpen = text[index] === "*" && /\S/.test(text.charAt(index + run.length));
    if (run.length > 1 && run === open) open = "";
    else if (canOpen) open ||= run;
  }
  return open;
}

function extentsByLine(
  branches: readonly Branch[],
  lines: readonly string[],
): (Extent | undefined)[] {
  const extents: (Extent | undefined)[] = [];
  for (const { token } of branches) {
    if (token.tag === "code") continue;
    const [first, last] = token.map ?? [0, 0];
    for (let start = Math.max(first, extents.length); start < last; start += 1) {
      const extent = (start === first ? tableAt(lines, start) : undefined) ?? listAt(lines, start);
      if (extent === undefined) continue;
      extents.length = extent.end;
      extents.fill(extent, start);
      start = extent.end - 1;
    }
  }
  return extents;
}

/** Without outer bars, each line that has a bar is a row. */
function tableAt(lines: readonly string[], start: number): Extent | undefined {
  if (!lines[start]?.includes("|") || !BARE_DELIMITERS.test(lines[start + 1] ?? ""))
    return undefined;
  let end = start + 2;
  while (lines[end]?.includes("|")) end += 1;
  return { kind: "table", start, end, lastNumbered: -1 };
}

/** A list ends at a divider, or at unindented text that follows an item's first line or a blank. */
function listAt(lines: readonly string[], start: number): Extent | undefined {
  const indent = ITEM.exec(lines[start] ?? "")?.[1];
  if (indent === undefined) return undefined;
  const isItem = (line = ""): boolean => ITEM.exec(line)?.[1] === indent;
  let lastNumbered = -1;
  let end = start;
  for (; end < lines.length; end += 1) {
    const line = lines[end] ?? "";
    const mayEnd = lines[end - 1] === "" || isItem(lines[end - 1]);
    if (mayEnd && /^\S/.test(line) && !isItem(line)) break;
    if (end > start && DIVIDER.test(line)) break;
    if (NUMBERED_ITEM.test(line)) lastNumbered = end;
  }
  return { kind: "list", start, end, lastNumbered };
}
