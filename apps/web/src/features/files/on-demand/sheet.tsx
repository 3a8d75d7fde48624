// A CSV file as a table. Its cells stay text.
// biome-ignore-all lint/suspicious/noArrayIndexKey: a file's cells never move
import { parse } from "csv-parse/browser/esm/sync";
import { t } from "./texts.ts";

/** More would take the browser seconds to lay out. */
const [ROWS_MAX, COLUMNS_MAX] = [500, 50];
const NUMBER = /^[-+]?\d[\d.,]*%?$/;

type Rows = readonly (readonly string[])[];

/** Undefined if it is no table. In many countries, spreadsheets write semicolons. */
export function rowsOf(text: string): Rows | undefined {
  const head =
    text
      .slice(0, 4_096)
      .replace(/"[^"]*"/g, "")
      .split(/[\r\n]/, 1)[0] ?? "";
  const countOf = (sign: string) => head.split(sign).length;
  const [delimiter = ","] = [",", ";", "\t"].sort((one, other) => countOf(other) - countOf(one));
  const lenient = { relax_column_count: true, relax_quotes: true, skip_empty_lines: true };
  try {
    const rows = parse(text, { delimiter, to: ROWS_MAX + 1, ...lenient });
    return rows.length > 0 ? rows : undefined;
  } catch {
    return undefined;
  }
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
