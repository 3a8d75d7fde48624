// Fits text to a terminal's columns. Only the chat imports this, because the widths load slowly.
import stringWidth from "string-width";
import { graphemes } from "../../text/graphemes.ts";

// biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences begin with one
const SGR = /(\u001b\[[0-9;]*m)/;

const COLUMNS_FOR_INDENT_MIN = 24;

/** Graphemes and colour codes, each with its width. */
function* cells(text: string): Generator<[string, number]> {
  // Beyond ASCII the library is slow, and a text has few different letters.
  const widths = new Map<string, number>();
  for (const [at, piece] of text.split(SGR).entries()) {
    if (at % 2 === 1) {
      yield [piece, 0];
      continue;
    }
    for (const one of graphemes(piece)) {
      const width = widths.get(one) ?? stringWidth(one);
      widths.set(one, width);
      yield [one, width];
    }
  }
}

/** A syllable of Hindi may take two columns too, but its first letter takes one. */
function startsWide([first = ""]: string): boolean {
  return stringWidth(first) > 1;
}

function wrapLine(line: string, columns: number, indent: number): string {
  let [done, out, column] = ["", "", 0];
  let [word, wordWidth] = ["", 0];
  const endWord = () => {
    if (column + wordWidth > columns && column > indent) {
      done += `${out.replace(/(?<! ) +$/, "")}\n`;
      out = " ".repeat(indent);
      column = indent;
    }
    out += word;
    column += wordWidth;
    [word, wordWidth] = ["", 0];
  };
  for (const [cell, width] of cells(line)) {
    // A word that fits on no line is broken anywhere.
    if (cell === " " || wordWidth + width > columns - indent) endWord();
    // A space at the end of a line is the break itself.
    if (cell === " " && column >= columns) continue;
    word += cell;
    wordWidth += width;
    // East Asian text has no spaces, and may break after any character.
    if (cell === " " || (width > 1 && startsWide(cell))) endWord();
  }
  endWord();
  return done + out;
}

/** Wraps words, with a hanging indent. */
export function wrap(text: string, columns: number, indent: number): string {
  const room = Math.max(1, columns);
  const margin = room < COLUMNS_FOR_INDENT_MIN ? 0 : indent;
  const lines = text.split("\n").map((line) => wrapLine(line, room, margin));
  return lines.join("\n");
}

/** Breaks `text` as a terminal does, filling each row. */
export function rowsOf(text: string, columns: number): readonly string[] {
  const rows: string[] = [];
  let row = "";
  let rowWidth = 0;
  for (const [cell, width] of cells(text)) {
    if (rowWidth + width > columns) {
      rows.push(row);
      [row, rowWidth] = ["", 0];
    }
    row += cell;
    rowWidth += width;
  }
  return [...rows, row];
}

/** Cuts text without colours to fit. */
export function truncate(text: string, columns: number): string {
  if (stringWidth(text) <= columns) return text;
  let [cut, cutWidth] = ["", 0];
  for (const [cell, width] of cells(text)) {
    cutWidth += width;
    if (cutWidth > columns - 1) break;
    cut += cell;
  }
  return `${cut}…`;
}
