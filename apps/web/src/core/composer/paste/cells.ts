// Spreadsheets copy cells as tab-separated text.
import type { Syntax } from "@parley/protocol/text";
import { linkAddresses } from "./paragraphs.ts";
import { toTable } from "./tables.ts";

/** A cell is in quotes if it contains a tab or a line break. */
const CELL = /(?:"((?:[^"\t\n]|"")*[\t\n](?:[^"]|"")*)"|([^\t\n]*))([\t\n])/gy;
/** Declarations, macros and comments that are aligned with tabs. */
const CODE = /[;{}]$|^#\s*(?:define|include)\b|\t(?:\/\/ |\/\*|:?=[ \t])/m;

function splitRows(text: string): string[][] {
  const rows: string[][] = [[]];
  for (const [, quoted, plain = "", end] of text.replace(/(?<!\n)\n*$/, "\n").matchAll(CELL)) {
    rows.at(-1)?.push((quoted?.replaceAll('""', '"') ?? plain).trim());
    if (end === "\n") rows.push([]);
  }
  return rows.slice(0, -1);
}

export function unquoteCells(text: string): string {
  return splitRows(text)
    .map((row) => row.join("\t"))
    .join("\n");
}

/** A table with the first row as its head, or undefined if the text does not look like cells. */
export function readCells(text: string): Syntax | undefined {
  const rows = splitRows(text);
  const [head = [], ...body] = rows;
  const isGrid = rows.every((row) => row.length === head.length);
  const isIndented = body.every(([first]) => first === "");
  if (!isGrid || isIndented || CODE.test(text)) return undefined;
  const cells = rows.map((row) =>
    row.map((cell): Syntax[] => (cell ? [{ kind: "p", children: linkAddresses(cell) }] : [])),
  );
  return toTable(cells, true);
}
