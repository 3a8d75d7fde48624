// Aligned columns of text.
import { stripVTControlCharacters } from "node:util";

/** Cells may be coloured. */
export type Column<Row> = readonly [title: string, cell: (row: Row) => unknown, align?: "right"];

function width(text: string): number {
  return stripVTControlCharacters(text).length;
}

/** The line of titles, then a line for each row. */
export function formatTable<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): string[] {
  const padded = columns.map(([title, cell, align]) => {
    const texts = [title, ...rows.map((row) => String(cell(row)))];
    const widest = Math.max(...texts.map(width));
    const gap = (text: string) => " ".repeat(widest - width(text));
    return texts.map((text) => (align === "right" ? gap(text) + text : text + gap(text)));
  });
  const line = (at: number) => padded.map((texts) => texts[at]).join("  ");
  return Array.from({ length: rows.length + 1 }, (_, at) => line(at).trimEnd());
}
