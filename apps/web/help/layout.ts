// The HTML around every page: the search, the table of contents, and the page's own outline.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Guide, readContents } from "./contents.ts";
import { placeOf, ROOT } from "./places.ts";
import { headingsOf } from "./sections.ts";

/** What Eleventy knows of a page. */
export interface PageData {
  readonly page: { readonly filePathStem: string };
  /** Only for a page from outside docs/. */
  readonly source?: string;
  readonly content: string;
}

const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
  readonly version: string;
};
const GUIDES = readContents();

/** The page's Markdown file, relative to the root. */
export function sourceOf({ page, source }: PageData): string {
  return source ?? `docs${page.filePathStem}.md`;
}

export function layout(data: PageData): string {
  const url = placeOf(sourceOf(data))?.url ?? "";
  const [title, ...headings] = headingsOf(data.content);
  const outline = headings
    .filter(({ level }) => level === 2)
    .map(({ id, html }) => `<li><a href="#${id}">${html}</a></li>`);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="robots" content="noindex">
<title>${title?.html} · Parley Help</title>
<link rel="icon" href="/help/icon.svg" type="image/svg+xml">
<link rel="stylesheet" href="/help/help.css">
<script src="/help/help.js"></script>
</head>
<body>
<header>
<a class="skip" href="#Main">Skip to content</a>
<a class="brand" href="/help"><img src="/help/icon.svg" alt="" width="24" height="24"> <span>Parley Help</span></a>
<div role="search">
<input type="search" aria-label="Search the manual" placeholder="Search" aria-keyshortcuts="/" autocomplete="off" spellcheck="false" enterkeyhint="go">
<div class="results" hidden><p role="status"></p><ol></ol></div>
</div>
<a class="to-contents" href="#Contents">Contents</a>
<a href="/">Open chat</a>
</header>
<main id="Main"><article>
${data.content}</article></main>
${outline.length > 1 ? `<nav class="outline" aria-label="On this page"><p>On this page</p><ul>${outline.join("")}</ul></nav>` : ""}
<nav class="contents" id="Contents" aria-label="Contents">
${GUIDES.map((guide, at) => guideHtml(guide, url, at === 0 && url === "/help")).join("\n")}
<p><a href="/help/changelog">What is new in Parley ${version}</a></p>
</nav>
</body>
</html>
`;
}

/** A guide is open on its own pages, and on those below them, such as the API's operations. */
function guideHtml({ title, pages }: Guide, current: string, isOpenAnyway: boolean): string {
  const isOpen = isOpenAnyway || pages.some(({ url }) => `${current}/`.startsWith(`${url}/`));
  const items = pages.map(
    (page) =>
      `<li><a href="${page.url}"${page.url === current ? ' aria-current="page"' : ""}>${page.title}</a></li>`,
  );
  return `<details${isOpen ? " open" : ""}><summary>${title}</summary><ul>${items.join("")}</ul></details>`;
}
