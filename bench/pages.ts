// The generated parts of the pages under docs/.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Plot, svgOf } from "./plot.ts";

export const ROOT = fileURLToPath(new URL("..", import.meta.url));

export type Page = "performance" | "scaling" | "operating/two-hundred-people";

/** Replaces the text between `<!-- section -->` and `<!-- /section -->`. */
export function writeSection(page: Page, section: string, markdown: string): void {
  const path = join(ROOT, `docs/${page}.md`);
  const text = readFileSync(path, "utf8");
  const opening = `<!-- ${section} -->`;
  const [from, to] = [text.indexOf(opening), text.indexOf(`<!-- /${section} -->`)];
  if (from < 0 || to < from) throw new Error(`${path} has no markers for "${section}"`);
  writeFileSync(path, `${text.slice(0, from)}${opening}\n\n${markdown}\n\n${text.slice(to)}`);
}

/** Notes how a table of performance.md was measured. Tables of the same run share a line. */
export function writeRun(section: string, circumstances: string): void {
  const text = readFileSync(join(ROOT, "docs/performance.md"), "utf8");
  const list = text.slice(text.indexOf("<!-- runs -->"), text.indexOf("<!-- /runs -->"));
  const runs = new Map<string, string>();
  for (const [, sections = "", run = ""] of list.matchAll(/^- ([\w, ]+): (.*)$/gm)) {
    for (const name of sections.split(", ")) runs.set(name, run);
  }
  runs.set(section, circumstances);
  const lines = [...new Set(runs.values())].map((run) => {
    const sections = [...runs.keys()].filter((name) => runs.get(name) === run);
    return `- ${sections.join(", ")}: ${run}`;
  });
  writeSection("performance", "runs", lines.join("\n"));
}

/** Each page has one plot, which bears its name. */
export function writePlot(page: Page, plot: Plot): void {
  writeFileSync(join(ROOT, `docs/images/${page}.svg`), svgOf(plot));
}
