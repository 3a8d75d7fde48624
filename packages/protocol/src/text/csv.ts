// Writes CSV in which what people wrote stays text.

/** Puts an apostrophe before each formula, also for a spreadsheet that splits the cell. */
export function escapeFormulas(cell: string): string {
  const oneLine = cell.replace(/\p{Cc}/gu, " ");
  return oneLine.replace(/(?:^|[,;])[\s"]*(?=[=+@＝＋＠－-])/g, "$&'");
}

/** One row, with its line break. No cell becomes a formula. */
export function toCsvLine(cells: readonly string[], delimiter = ","): string {
  const quote = (cell: string) =>
    cell.includes(delimiter) || cell.includes('"') ? `"${cell.replaceAll('"', '""')}"` : cell;
  return `${cells.map(escapeFormulas).map(quote).join(delimiter)}\n`;
}
