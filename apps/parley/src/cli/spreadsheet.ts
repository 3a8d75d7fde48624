// CSV as spreadsheets save and open it.
import { isUtf8 } from "node:buffer";
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import { printable } from "./format.ts";
import { UsageError } from "./usage-error.ts";

export interface Row {
  readonly line: number;
  readonly cells: readonly string[];
}

export interface Sheet {
  readonly delimiter: string;
  /** Without the blank ones. */
  readonly rows: readonly Row[];
  /** The file has a quotation mark that is never closed. */
  readonly isCutOff: boolean;
}

/** The comma is last, since names contain it. */
const DELIMITERS = ["\t", ";", "|", ","];
/** Further columns are ignored. */
const COLUMNS_MAX = 500;
const LINES_MAX = 50_000;

function decode(bytes: Buffer): string {
  const mark = bytes.toString("hex", 0, 2);
  if (mark === "fffe" || bytes[1] === 0) return new TextDecoder("utf-16le").decode(bytes);
  if (mark === "feff" || bytes[0] === 0) return new TextDecoder("utf-16be").decode(bytes);
  return new TextDecoder(isUtf8(bytes) ? "utf-8" : "windows-1252").decode(bytes);
}

function tidy(cell: string): string {
  return printable(cell.replace(/\s+/g, " ")).replaceAll("\u200b", "").normalize("NFC").trim();
}

/** The file as read with each delimiter that it may have. */
export function readingsOf(bytes: Buffer): Sheet[] {
  const text = decode(bytes).replace(/\r\n?/g, "\n");
  if (text.includes("\0") || /^\s*(<[?!]|[[{])/.test(text)) {
    throw new UsageError("This is not a CSV file. In your spreadsheet, save it as CSV UTF-8.");
  }
  if (text.split("\n", LINES_MAX + 1).length > LINES_MAX) {
    throw new UsageError(`The file has more than ${LINES_MAX} lines. Split it.`);
  }
  const [hint = "", declared] = /^"?sep=(.).*/i.exec(text) ?? [];
  return (declared ? [declared] : DELIMITERS).map((delimiter) => {
    const rows: Row[] = [];
    let isCutOff = false;
    parse(text.slice(hint.length), {
      delimiter,
      ltrim: delimiter !== "\t",
      relax_quotes: true,
      relax_column_count: true,
      skip_empty_lines: true,
      skip_records_with_error: true,
      on_skip() {
        isCutOff = true;
        return undefined;
      },
      on_record(record: string[], { lines }) {
        const cells = record.slice(0, COLUMNS_MAX).map(tidy);
        if (cells.some(hasText)) rows.push({ line: lines, cells });
        return null;
      },
    });
    return { delimiter, rows, isCutOff };
  });
}

export function hasText(cell: string): boolean {
  return /[\p{L}\p{N}]/u.test(cell);
}

/** No cell becomes a formula, even in a spreadsheet that splits at another delimiter. */
export function csvLine(cells: readonly string[], delimiter: string): string {
  const safe = cells.map((cell) => tidy(cell).replace(/[,;][ "]*(?=[=+@-])/g, "$&'"));
  return stringify([safe], { delimiter, escape_formulas: true });
}
