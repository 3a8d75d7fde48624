// Reads the blocks of the exact form (docs/integrations/message-format.md). Stored messages depend
// on this grammar, so it never changes, and it uses none of Unicode's tables.
import { endOf } from "./blocks.ts";
import { readExactLine } from "./exact-inline.ts";
import { type Numbering, parseNumber } from "./numbering.ts";
import { DEPTH_MAX, joined, type Syntax } from "./tree.ts";

type Lines = readonly string[];
/** A block, and the index of the line after it. */
type Found = [Syntax, number];

export const LANGUAGE = /^[\w+#-]{0,32}$/;
export const CHECKBOX = /^\[([ x])\](?: |$)/;
export const DASHES = /^-{3,}$/;
const FENCE = /^(`{3,})([\w+#-]{0,32})$/;
const QUOTE = /^>(?: |$)/;
const ROW = /^\|.*(?<!\\)\|$/;
/** The bracket tells the ninth letter, `i)`, from the first roman numeral, `i.`. */
const MARKER = /^(?:-|(-?\d{1,9})\.|([a-z]{1,2})\)|([ivxlcdm]{1,15})\.)(?= |$)/i;

interface Marker {
  readonly kind: "ul" | "ol";
  /** With the space after it. */
  readonly width: number;
  readonly value?: number;
  readonly numbering?: Numbering | undefined;
}

export function readExact(lines: Lines, depth = 0): Syntax[] {
  const blocks: Syntax[] = [];
  for (let end = 0; ; ) {
    const at = endOf(lines, end, (line) => line === "");
    if (at >= lines.length) return blocks;
    // The first empty line only separates two blocks.
    if (blocks.length > 0)
      for (let empty = end + 1; empty < at; empty += 1) blocks.push({ kind: "p", children: [] });
    const read = readerFor(lines[at] ?? "", depth) ?? readParagraph;
    const [block, next] = read(lines, at, depth);
    blocks.push(block);
    end = next;
  }
}

/** Whether the line would be read as something other than a paragraph's. */
export function beginsBlock(line: string): boolean {
  return readerFor(line, 0) !== undefined;
}

function readerFor(line: string, depth: number): typeof readParagraph | undefined {
  if (depth >= DEPTH_MAX) return undefined;
  if (line === "---") return (_, at) => [{ kind: "hr", children: [] }, at + 1];
  if (FENCE.test(line)) return readCode;
  if (QUOTE.test(line)) return readQuote;
  if (ROW.test(line)) return readTable;
  return markerOf(line) && readList;
}

function readParagraph(lines: Lines, at: number, depth: number): Found {
  const end = endOf(lines, at + 1, (line) => line !== "" && !readerFor(line, depth));
  const nodes: Syntax[] = [];
  for (const line of lines.slice(at, end)) {
    if (nodes.length > 0) nodes.push("\n");
    for (const node of readExactLine(line)) nodes.push(node);
  }
  return [{ kind: "p", children: joined(nodes) }, end];
}

function readCode(lines: Lines, at: number): Found {
  const [, fence, language = ""] = FENCE.exec(lines[at] ?? "") ?? [];
  const end = endOf(lines, at + 1, (line) => line !== fence);
  return [{ kind: "pre", language, children: [lines.slice(at + 1, end).join("\n")] }, end + 1];
}

function readQuote(lines: Lines, at: number, depth: number): Found {
  const end = endOf(lines, at, (line) => QUOTE.test(line));
  const inside = lines.slice(at, end).map((line) => line.slice(2));
  return [{ kind: "blockquote", children: readExact(inside, depth + 1) }, end];
}

function markerOf(line = ""): Marker | undefined {
  const [marker, digits, letters, roman] = MARKER.exec(line) ?? [];
  if (marker === undefined) return undefined;
  const width = marker.length + 1;
  const number = digits ?? letters ?? roman;
  if (number === undefined) return { kind: "ul", width };
  const isUpper = /[A-Z]/.test(number);
  let numbering: Numbering | undefined;
  if (letters) numbering = isUpper ? "A" : "a";
  if (roman) numbering = isUpper ? "I" : "i";
  const value = parseNumber(number, numbering);
  return value === undefined ? undefined : { kind: "ol", width, value, numbering };
}

function readList(lines: Lines, at: number, depth: number): Found {
  let marker = markerOf(lines[at]);
  const kind = marker?.kind ?? "ul";
  const numbering = marker?.numbering;
  const children: Syntax[] = [];
  let end = at;
  while (marker?.kind === kind && marker.numbering === numbering) {
    const { width, value } = marker;
    const indent = " ".repeat(width);
    const start = end;
    end = endOf(lines, start + 1, (line) => line.startsWith(indent));
    const inside = lines.slice(start, end).map((line) => line.slice(width));
    const [first = ""] = inside;
    const [checkbox = "", tick] = CHECKBOX.exec(first) ?? [];
    inside[0] = first.slice(checkbox.length);
    const isDone = tick === undefined ? undefined : tick === "x";
    children.push({ kind: "li", value, isDone, children: readExact(inside, depth + 1) });
    marker = markerOf(lines[end]);
  }
  return [numbering ? { kind: "ol", numbering, children } : { kind, children }, end];
}

function readTable(lines: Lines, at: number): Found {
  const end = endOf(lines, at, (line) => ROW.test(line));
  const rows = lines.slice(at, end).map(cellsOf);
  const children: Syntax[] = [];
  if (rows[1]?.every((cell) => DASHES.test(cell))) {
    const [names = []] = rows.splice(0, 2);
    children.push({ kind: "thead", children: [rowOf(names, "th")] });
  }
  children.push({ kind: "tbody", children: rows.map((cells) => rowOf(cells, "td")) });
  return [{ kind: "table", children }, end];
}

function cellsOf(line: string): Lines {
  const cells = line.slice(1, -1).split(/(?<!\\)\|/);
  return cells.map((cell) => cell.replace(/^ | $|\\(?=\|)/g, ""));
}

function rowOf(cells: Lines, kind: "th" | "td"): Syntax {
  return { kind: "tr", children: cells.map((cell) => ({ kind, children: readExactLine(cell) })) };
}
