// What the pages of the reference are made of.

export interface Page {
  /** Relative to docs/reference/. */
  readonly file: string;
  /** Headings, paragraphs and tables, in their order. */
  readonly blocks: readonly string[];
}

export const code = (text: string | number): string => `\`${text}\``;

/** Columns are not padded, so that one longer cell changes only one line. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const cell = (text: string) => text.replaceAll("|", "\\|").replace(/\s*\n\s*/g, " ");
  const line = (cells: readonly string[]) => `| ${cells.map(cell).join(" | ")} |`;
  return [head, head.map(() => "---"), ...rows].map(line).join("\n");
}
