// Renders Markdown as GitHub does, with links that work under /help and without inline styles.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import GithubSlugger from "github-slugger";
import highlighter from "highlight.js/lib/core";
import bash from "highlight.js/lib/languages/bash";
import diff from "highlight.js/lib/languages/diff";
import json from "highlight.js/lib/languages/json";
import typescript from "highlight.js/lib/languages/typescript";
import yaml from "highlight.js/lib/languages/yaml";
import { imageSize } from "image-size";
import type MarkdownIt from "markdown-it";
import type { StateCore, Token } from "markdown-it";
import { type PageData, sourceOf } from "./layout.ts";
import { placeOf, ROOT } from "./places.ts";

/** Adds the repository's file `source` to the site, as `name`. */
type Carry = (name: string, source: string) => void;

const SHORT_CELL_MAX = 50;

for (const [name, language] of Object.entries({ bash, diff, json, typescript, yaml })) {
  highlighter.registerLanguage(name, language);
}

export function parleyMarkdown(markdown: MarkdownIt, carry: Carry): void {
  markdown.set({
    highlight: (code, language) =>
      highlighter.getLanguage(language) ? highlighter.highlight(code, { language }).value : "",
  });
  markdown.core.ruler.push("anchors", addAnchors);
  markdown.core.ruler.push("alignment", alignByClass);
  markdown.core.ruler.push("wide tables", labelWideTables);
  markdown.core.ruler.push("links", (state) => relink(state, carry));
  // What scrolls sideways must take the focus, or a keyboard could not scroll it.
  const { rules } = markdown.renderer;
  const { fence } = rules;
  rules.fence = (...all) => fence?.(...all).replace("<pre>", '<pre tabindex="0">') ?? "";
  rules.table_open = (tokens, at, options, _, renderer) =>
    `<div class="table" tabindex="0">${renderer.renderToken(tokens, at, options)}`;
  rules.table_close = () => "</table></div>\n";
}

function wordsOf(inline: Token | undefined): string {
  return inline?.children?.map(({ content }) => content).join("") ?? "";
}

function addAnchors({ tokens }: StateCore): void {
  const slugger = new GithubSlugger();
  for (const [at, token] of tokens.entries()) {
    if (token.type !== "heading_open") continue;
    token.attrSet("id", slugger.slug(wordsOf(tokens[at + 1])));
  }
}

/** The content security policy forbids the `style` that aligns a column. */
function alignByClass({ tokens }: StateCore): void {
  for (const token of tokens) {
    const [, side] = token.attrGet("style")?.split(":") ?? [];
    if (side !== undefined) token.attrs = [["class", side]];
  }
}

/** A phone stacks the cells of a table with many columns and long texts, each under its label. */
function labelWideTables({ tokens }: StateCore): void {
  for (const [start, table] of tokens.entries()) {
    if (table.type !== "table_open") continue;
    const end = tokens.findIndex(({ type }, at) => at > start && type === "table_close");
    const inside = tokens.slice(start, end);
    const texts = inside.filter(({ type }) => type === "inline").map(wordsOf);
    const columns = inside.filter(({ type }) => type === "th_open").length;
    if (columns < 3 || texts.every(({ length }) => length <= SHORT_CELL_MAX)) continue;
    table.attrSet("class", "wide");
    for (const [at, cell] of inside.filter(({ type }) => type === "td_open").entries()) {
      cell.attrSet("data-label", texts[at % columns] ?? "");
    }
  }
}

function relink({ tokens, env, md }: StateCore, carry: Carry): void {
  const folder = dirname(sourceOf(env as PageData));
  const follow = (token: Token, siblings: readonly Token[]) => {
    const attribute = token.type === "image" ? "src" : "href";
    const link = token.attrGet(attribute);
    if (link === null || /^(?:\w+:|#)/.test(link)) return;
    const [path = "", anchor] = link.split("#");
    const source = join(folder, decodeURI(path));
    const place = placeOf(source);
    if (place === undefined) return nameInstead(token, siblings, md.utils.escapeHtml(source));
    token.attrSet(attribute, anchor === undefined ? place.url : `${place.url}#${anchor}`);
    if (place.copy !== undefined) carry(place.copy, source);
    if (token.type === "image") reserveSpace(token, source);
  };
  for (const { children } of tokens)
    for (const token of children ?? []) follow(token, children ?? []);
}

/** A link to what the manual lacks becomes its words, followed by the path in the source code. */
function nameInstead(link: Token, siblings: readonly Token[], path: string): void {
  // A missing picture is for the check of links to report. It must not keep a server from starting.
  if (link.type === "image") return;
  const rest = siblings.slice(siblings.indexOf(link));
  const close = rest.find(({ type }) => type === "link_close");
  const content = ` <span class="source">(<code>${path}</code> in the source)</span>`;
  Object.assign(link, { type: "html_inline", content: "" });
  Object.assign(close ?? {}, { type: "html_inline", content });
}

/** Otherwise a picture that loads late would push an anchor out of view. */
function reserveSpace(image: Token, source: string): void {
  const { width, height } = imageSize(readFileSync(join(ROOT, source)));
  image.attrSet("width", String(width));
  image.attrSet("height", String(height));
}
