// The generated parts of the manual's pages, and of this folder's README.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Plot, svgOf } from "./plot.ts";

export const ROOT = fileURLToPath(new URL("..", import.meta.url));

const PAGES = {
  performance: "docs/performance.md",
  scaling: "docs/scaling.md",
  team: "docs/operating/two-hundred-people.md",
  developers: "bench/README.md",
} as const;
export type Page = keyof typeof PAGES;

const read = (page: Page): string => readFileSync(join(ROOT, PAGES[page]), "utf8");

/** The manual has the tables that its readers need. */
export function pageOf(section: string): Page {
  return read("performance").includes(`<!-- ${section} -->`) ? "performance" : "developers";
}

/** Replaces the text between `<!-- section -->` and `<!-- /section -->`. */
export function writeSection(page: Page, section: string, markdown: string): void {
  const text = read(page);
  const opening = `<!-- ${section} -->`;
  const [from, to] = [text.indexOf(opening), text.indexOf(`<!-- /${section} -->`)];
  if (from < 0 || to < from) throw new Error(`${PAGES[page]} has no markers for "${section}"`);
  const written = `${text.slice(0, from)}${opening}\n\n${markdown}\n\n${text.slice(to)}`;
  writeFileSync(join(ROOT, PAGES[page]), written);
}

/** How a table was measured. */
export interface Run {
  readonly machine: string;
  /** The day and the command. */
  readonly occasion: string;
}

/** Notes a run on a page. Each machine is named once. Tables of one run share a line. */
export function writeRun(page: Page, section: string, run: Run): void {
  const text = read(page);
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
  writeSection(page, "runs", blocks.join("\n\n"));
}

/** Each page has one plot, which bears its name. */
export function writePlot(page: Page, plot: Plot): void {
  writeFileSync(join(ROOT, `docs/images/${page}.svg`), svgOf(plot));
}
