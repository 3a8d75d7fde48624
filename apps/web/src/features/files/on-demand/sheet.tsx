// A CSV file as a table. Its cells stay text.
// biome-ignore-all lint/suspicious/noArrayIndexKey: a file's cells never move
import { parse } from "csv-parse/browser/esm/sync";
import { t } from "./texts.ts";

/** More would take the browser seconds to lay out. */
const [ROWS_MAX, COLUMNS_MAX] = [500, 50];
const NUMBER = /^[-+]?\d[\d.,]*%?$/;

type Rows = readonly (readonly string[])[];

const OPTIONS = {
  record_delimiter: ["\r\n", "\n", "\r"],
  relax_column_count: true,
  relax_quotes: true,
  skip_empty_lines: true,
  to: ROWS_MAX + 1,
};

/** `isCut`: the text may end within a cell. Undefined if it has no rows. */
export function rowsOf(text: string, isCut: boolean): Rows | undefined {
  // Excel may name the delimiter in a first line.
  const [line = "", delimiter = delimiterOf(text)] = /^sep=(.)\r?\n/.exec(text) ?? [];
  const read = (more: object): Rows =>
    parse(text.slice(line.length), { ...OPTIONS, delimiter, ...more });
  try {
    const rows = read({ skip_records_with_error: isCut });
    return rows.length > 0 ? rows : undefined;
  } catch {
    // A quotation mark is never closed, so it is just a character.
    return read({ quote: false });
  }
}

/** The sign that most of the first lines have. Among equals the comma loses, as in "1,50". */
function delimiterOf(text: string): string {
  const lines = text
    .slice(0, 16_384)
    .replace(/"[^"]*"/g, "")
    .split(/[\r\n]+/, 20);
  const countOf = (sign: string) => lines.filter((line) => line.includes(sign)).length;
  return ["\t", ";", ","].sort((one, other) => countOf(other) - countOf(one))[0] ?? ",";
}

export function Sheet({ rows, isCut }: { readonly rows: Rows; readonly isCut: boolean }) {
  const [head = [], ...body] = rows.slice(0, ROWS_MAX).map((row) => row.slice(0, COLUMNS_MAX));
  const isPart = isCut || rows.length > ROWS_MAX || rows.some((row) => row.length > COLUMNS_MAX);
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboards must reach what scrolls */}
      <div className="sheet" tabIndex={0}>
        <table>
          <thead>
            <tr>{head.map((cell, at) => (cell ? <th key={at}>{cell}</th> : <td key={at} />))}</tr>
          </thead>
          <tbody>
            {body.map((row, line) => (
              <tr key={line}>
                {row.map((cell, at) => (
                  <td key={at} className={NUMBER.test(cell) ? "number" : undefined}>
                    {cell}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {isPart && <small>{t("files.partOfTable")}</small>}
    </>
  );
}
