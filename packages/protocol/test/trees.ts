// Trees of messages for tests: short ways to write one, and random ones.
import * as fc from "fast-check";
import { type MessageText, type Numbering, parse, type Syntax, textIn } from "../src/text/index.ts";

const element =
  (kind: string) =>
  (...children: Syntax[]) =>
    ({ kind, children }) as Syntax;
export const p = element("p");
export const strong = element("strong");
export const em = element("em");
export const del = element("del");
export const code = element("code");
export const span = element("span");
export const quote = element("blockquote");
export const ul = element("ul");
export const hr = element("hr")();
export const a = (url: string, ...label: Syntax[]): Syntax => ({
  kind: "a",
  url,
  children: label.length > 0 ? label : [url],
});
export const pre = (text: string, language = ""): Syntax => ({
  kind: "pre",
  language,
  children: [text],
});
export const li = (children: Syntax[], value?: number, isDone?: boolean): Syntax => ({
  kind: "li",
  value,
  isDone,
  children,
});
export const ol = (children: Syntax[], numbering?: Numbering): Syntax =>
  numbering ? { kind: "ol", numbering, children } : { kind: "ol", children };

export function table(head: Syntax[] | undefined, ...rows: Syntax[][]): Syntax {
  const row = (cells: Syntax[], kind: string) =>
    element("tr")(...cells.map((cell) => element(kind)(cell)));
  const body = element("tbody")(...rows.map((cells) => row(cells, "td")));
  return head ? element("table")(element("thead")(row(head, "th")), body) : element("table")(body);
}

const UNITS = [
  ..."*_~`\\[]()<>|-.#@＠!&:+= \t\nab1é北א🎉\r\u2028\u00a0",
  ..."**,__,~~,```,---,\n\n,  ,- ,> ,1. ,a) ,iv. ,[x] ,[ ],| , |,<br>,&amp;,@ann,word".split(","),
  ..."https://a.example,www.a.example,a@b.example,](/r/1),](javascript:a),<http://a>".split(","),
];

/** Texts that are dense with what could be a mark. */
export const texts = (unitsMax: number) =>
  fc.string({ unit: fc.constantFrom(...UNITS), maxLength: unitsMax, size: "max" });

const some = <Item>(item: fc.Arbitrary<Item>) => fc.array(item, { maxLength: 3 });
const maybe = <Item>(item: fc.Arbitrary<Item>) => fc.option(item, { nil: undefined, freq: 2 });
const urls = fc
  .tuple(fc.constantFrom("https://a.example/", "mailto:", "/r/1", "javascript:"), texts(2))
  .map((parts) => parts.join(""));

export function inlineNodes(depth: number): fc.Arbitrary<Syntax[]> {
  if (depth === 0) return some(texts(3));
  const inner = inlineNodes(depth - 1);
  const formatted = fc
    .tuple(fc.constantFrom(strong, em, del, code, span), inner)
    .map(([wrap, nodes]) => wrap(...nodes));
  const links = fc.tuple(urls, inner).map(([url, label]) => a(url, ...label));
  return some(fc.oneof(texts(4), texts(1), formatted, formatted, links));
}

export function trees(depth = 2): fc.Arbitrary<Syntax[]> {
  const paragraphs = inlineNodes(3).map((nodes) => p(...nodes));
  const blocksOfCode = fc
    .tuple(texts(6), fc.constantFrom("", "js", "odd", "a b"))
    .map((args) => pre(...args));
  const leaves = fc.oneof(paragraphs, paragraphs, texts(3), blocksOfCode, fc.constant(hr));
  if (depth === 0) return some(leaves);
  const inner = trees(depth - 1);
  const values = fc.oneof(fc.integer({ min: -1, max: 30 }), fc.nat(5_000), fc.integer());
  const items = some(
    fc.tuple(inner, maybe(values), maybe(fc.boolean())).map((args) => li(...args)),
  );
  return some(
    fc.oneof(
      { arbitrary: leaves, weight: 4 },
      inner.map((blocks) => quote(...blocks)),
      items.map((all) => ul(...all)),
      fc.tuple(items, maybe(fc.constantFrom("a", "A", "i", "I"))).map((args) => ol(...args)),
      fc.tuple(maybe(some(leaves)), some(some(leaves))).map(([head, rows]) => table(head, ...rows)),
    ),
  );
}

/** The words and lines, without marks or the markers of lists. Tabs separate a row's cells. */
export function plainTextOf(text: MessageText): string {
  const linesOf = (node: Syntax): string[] => {
    if (typeof node === "string" || node.kind === "p" || node.kind === "pre") return [textIn(node)];
    if (node.kind === "tr") return [node.children.map(textIn).join("\t")];
    return node.children.flatMap(linesOf);
  };
  return parse(text).flatMap(linesOf).join("\n");
}
