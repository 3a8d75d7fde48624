// The table of contents, as docs/README.md has it: a guide for each heading, with its pages.
import { readFileSync } from "node:fs";
import { join } from "node:path/posix";
import { placeOf, ROOT } from "./places.ts";

export interface Entry {
  readonly title: string;
  readonly url: string;
}

export interface Guide {
  readonly title: string;
  readonly pages: readonly Entry[];
}

export function readContents(): readonly Guide[] {
  const [, ...guides] = readFileSync(join(ROOT, "docs/README.md"), "utf8").split(/^## /m);
  return guides.map((guide) => {
    const [title = "", ...lines] = guide.split("\n");
    return { title, pages: lines.flatMap((line) => pagesIn(line.split("|")[1] ?? "")) };
  });
}

function pagesIn(cell: string): readonly Entry[] {
  return [...cell.matchAll(/\[(.)(.*?)\]\((.+?)\)/g)].flatMap(([, first = "", rest, path = ""]) => {
    const place = placeOf(join("docs", path));
    return place ? { title: first.toUpperCase() + rest, url: place.url } : [];
  });
}
