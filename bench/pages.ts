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

/** How a table was measured. */
export interface Run {
  readonly machine: string;
  /** The day and the command. */
  readonly occasion: string;
}

/** Notes a run in performance.md. Each machine is named once. Tables of one run share a line. */
export function writeRun(section: string, run: Run): void {
  const text = readFileSync(join(ROOT, "docs/performance.md"), "utf8");
  const list = text.slice(text.indexOf("<!-- runs -->"), text.indexOf("<!-- /runs -->"));
  const runs = new Map<string, Run>();
  for (const [, machine = "", lines = ""] of list.matchAll(/^On (.*):\n\n((?:- .*\n)+)/gm)) {
    for (const [, sections = "", occasion = ""] of lines.matchAll(/^- ([\w, ]+): (.*)$/gm)) {
      for (const name of sections.split(", ")) runs.set(name, { machine, occasion });
    }
  }
  runs.set(section, run);
  const blocks = [...Map.groupBy(runs, ([, { machine }]) => machine)].map(([machine, its]) => {
    const lines = [...Map.groupBy(its, ([, { occasion }]) => occasion)].map(
      ([occasion, tables]) => `- ${tables.map(([name]) => name).join(", ")}: ${occasion}`,
    );
    return `On ${machine}:\n\n${lines.join("\n")}`;
  });
  writeSection("performance", "runs", blocks.join("\n\n"));
}

/** Each page has one plot, which bears its name. */
export function writePlot(page: Page, plot: Plot): void {
  writeFileSync(join(ROOT, `docs/images/${page}.svg`), svgOf(plot));
}
