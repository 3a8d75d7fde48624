import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  a,
  code,
  del,
  em,
  hr,
  inlineNodes,
  li,
  ol,
  p,
  plainTextOf,
  pre,
  quote,
  span,
  strong,
  table,
  texts,
  trees,
  ul,
} from "../../test/trees.ts";
import {
  isLinkUrl,
  lineOf,
  linksIn,
  namedIn,
  normalize,
  parse,
  type Syntax,
  textIn,
  write,
} from "./index.ts";

const URL = "https://a.example";
const RUNS = { seed: 72, numRuns: 1_000 };
const exact = (body: string) => ({ body, exact: true });

// Stored messages depend on these two tables: a body's tree must never change.
test.each<[string, ...Syntax[]]>([
  ["~~40~~35 EUR", p(del("40"), "35 EUR")],
  ["**Not today **", p(strong("Not today "))],
  ["un__believ__able _too_", p("un", em("believ"), "able ", em("too"))],
  [
    "**a**b in_a_name, 2*3*4, ~5, C:\\dir, [1]",
    p(strong("a"), "b in_a_name, 2*3*4, ~5, C:\\dir, [1]"),
  ],
  ["**a**b \\*c\\* \\_d\\_ \\\\.", p(strong("a"), "b *c* _d_ \\.")],
  [`\\@ann ${URL} <${URL}>`, p(span("@"), `ann ${URL} `, a(URL))],
  [`[a\\]](${URL}/(b)\\))`, p(a(`${URL}/(b))`, "a]"))],
  ["a`` `b ``", p("a", code("`b"))],
  ["\\- a\n1\\. b\n\\> c\n# D", p("- a\n1. b\n> c\n# D")],
  ["a\n\n\nb", p("a"), p(), p("b")],
  ["- a\n\n  b", ul(li([p("a")])), p("  b")],
  ["2027. a\n7.", ol([li([p("a")], 2027), li([], 7)])],
  ["i) a\n   IV. [x] b", ol([li([p("a"), ol([li([p("b")], 4, true)], "I")], 9)], "a")],
  ["| a\\|b | c<br>d |", table(undefined, ["a|b", "c\nd"])],
  ["|  a |\n| --- |\n| \\--- |", table([" a"], ["---"])],
  ["---\n\n> ````odd\n> ```\n> ````", hr, quote(pre("```", "odd"))],
])("the exact form %j is written and read", (body, ...tree) => {
  expect(write(tree)).toEqual(exact(body));
  expect(parse(exact(body))).toEqual(tree);
});

test.each<[string, ...Syntax[]]>([
  ["**a _b** c_ `d", p(strong("a _b"), " c_ `d")],
  ["**a\nb**", p("**a\nb**")],
  ["[a](javascript:b) <javascript:c>", p("[a](javascript:b) <javascript:c>")],
  [`[a [](${URL})](${URL})`, p("[a ", a(URL), `](${URL})`)],
  ["01. a\niiii. b\nAb) c\n* d\n - e", p("01. a\niiii. b\nAb) c\n* d\n - e")],
  ["\n\n```\na", pre("a")],
])("%j, which the writer would not write, is read", (body, ...tree) => {
  expect(parse(exact(body))).toEqual(tree);
});

test.each([
  "Hello @ann, see #sales :) 2*3*4 in_a_name __init__ C:\\dir ¯\\_(ツ)_/¯",
  "**bold**, _italic with **bold**_, ~~struck~~, **_both_** and `code`",
  `${URL}/a_(b), www.a.example, ann@a.example and [the **plan**](/r/1/2)`,
  "One\n  two\n\nThree \\@ann",
  "Not \\*bold\\*",
  "Steps:\n3. one\n   - [x] inner\n7. two\n\nDone",
  "> quoted\n>\n> more\n\nanswer\n\n---",
  "See\n````js\n```\n\n  a\n````\nthere",
  "| a | b |\n| --- | --- |\n| 1 |  |",
  "a\tb\n1\t2",
  "- old\n+ new",
  "",
])("the ordinary message %j needs no flag, and keeps its spelling", (body) => {
  expect(write(parse({ body }))).toStrictEqual({ body });
});

test("whole words in any format and block need no flag", async () => {
  const formats = fc.shuffledSubarray([strong, em, del, (label: Syntax) => a(URL, label)]);
  const words = fc
    .tuple(fc.constantFrom("two words", "Größe", "مرحبا", "42", code("a*b")), formats)
    .map(([word, wraps]) => wraps.reduce<Syntax>((inner, wrap) => wrap(inner), word));
  const lines = fc
    .array(words, { minLength: 1, maxLength: 3 })
    .map((all) => p(...all.flatMap((word) => [", ", word]).slice(1)));
  const blocks = lines.chain((line) =>
    fc.constantFrom(line, quote(line), ul(li([line])), ol([li([line])]), table([line], [line])),
  );
  await fc.assert(
    fc.property(fc.array(blocks, { maxLength: 3 }), (tree) => !write(tree).exact),
    RUNS,
  );
});

test("any tree survives writing and reading", async () => {
  const property = fc.property(trees(), (tree) => {
    const normal = normalize(tree);
    expect(parse(write(tree))).toEqual(normal);
    expect(normalize(normal)).toEqual(normal);
  });
  await fc.assert(property, RUNS);
});

test("normalizing keeps each visible character with its formats", async () => {
  const characters = (node: Syntax, formats: string[]): string[] => {
    if (typeof node === "string")
      return (node.match(/\S/gu) ?? []).map((one) => one + [...new Set(formats)].sort());
    const counts = node.kind === "a" ? isLinkUrl(node.url) : node.kind !== "span";
    return node.children.flatMap((child) =>
      characters(child, counts ? [...formats, node.kind] : formats),
    );
  };
  const property = fc.property(inlineNodes(4), (nodes) => {
    expect(characters(p(...normalize(nodes)), [])).toEqual(characters(p(...nodes), []));
  });
  await fc.assert(property, RUNS);
});

test("any text in either form gives the same tree after writing, and only safe links", async () => {
  const property = fc.property(fc.record({ body: texts(40), exact: fc.boolean() }), (text) => {
    expect(parse(write(parse(text)))).toEqual(normalize(parse(text)));
    expect(linksIn(text).every(isLinkUrl)).toBe(true);
  });
  await fc.assert(property, RUNS);
});

test("mentions, links and summaries follow the exact tree", () => {
  const text = exact(`b) ~~40~~35 \\@ann @bob x\`@cy\` ${URL}\n\n| \\* | [d](/r/1) |`);
  expect(namedIn(text, (name) => name).people).toEqual(["bob"]);
  expect(linksIn(text)).toEqual(["/r/1"]);
  expect(lineOf(text)).toBe(`b. ~40~35 @ann @bob x@cy ${URL} * d`);
  expect(plainTextOf(text)).toBe(`4035 @ann @bob x@cy ${URL}\n*\td`);
});

test("P11: what is too deep, too large or unsafe becomes text", () => {
  let deep: Syntax = "word";
  for (let depth = 0; depth < 20_000; depth += 1) deep = quote(deep);
  expect(write([deep])).toEqual({ body: `${"> ".repeat(12)}word` });
  expect(parse(exact(`${"> ".repeat(14)}a`)).map(textIn)).toEqual(["> > a"]);
  for (const body of ["**a**b".repeat(3_000), "|".repeat(66)])
    expect(parse(exact(body))).toEqual([p(body)]);
  expect(linksIn(write([a(URL, "a\n".repeat(2_000))]))).toHaveLength(16);
  expect(write([a("javascript:alert(1)", "click")])).toEqual({ body: "click" });
});
