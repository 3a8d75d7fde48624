import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import {
  a,
  code,
  del,
  em,
  hr,
  li,
  ol,
  p,
  pre,
  quote,
  span,
  strong,
  table,
  texts,
  trees,
  ul,
} from "../../test/trees.ts";
import { childrenOf, normalize, parse, type Syntax, textIn, write } from "../text/index.ts";
import { type Dialect, fromCommonMark, toCommonMark } from "./index.ts";

const URL = "https://a.example";
const RUNS = { seed: 72, numRuns: 1_000 };

test.each<[string, ...Syntax[]]>([
  [
    "*a* __b__ ~~40~~35 `c` \\* &lt;",
    p(em("a"), " ", strong("b"), " ", del("40"), "35 ", code("c"), " * <"),
  ],
  ["a`\nb\n`c *d*", p("a", code("b"), "c ", em("d"))],
  ["# a\nb\nc\n\n---", p(strong("a")), p("b\nc"), hr],
  [
    "1. a\n1. b\n   + [X] c\n   + \\[ ] d",
    ol([li([p("a")], 1), li([p("b"), ul(li([p("c")], undefined, true), li([p("[ ] d")]))], 2)]),
  ],
  ["    a\n\n~~~js title=a\n```\n~~~\n> b\nc", pre("a"), pre("js title=a\n```"), quote(p("b\nc"))],
  ["```Error: a\nb\n```\n```ls\n```", pre("Error: a\nb"), pre("ls")],
  [`[Ticket]: ${URL}`, p("[Ticket]: ", a(URL))],
  ["a|b\n-|-:\nc<br>d|e\\|f", table(["a", "b"], ["c\nd", "e|f"])],
  [`[Ticket]: ${URL}\n*a*`, p("[Ticket]: ", a(URL), "\n", em("a"))],
  ['*[a*](b) <a id="*c*">', p('*[a*](b) <a id="*c*">')],
  ["3. März\n17. März", ol([li([p("März")], 3), li([p("März")], 17)])],
  ["1) a\n1) b\n4) c", ol([li([p("a")], 1), li([p("b")], 1), li([p("c")], 4)])],
  ["4. July\n4. July", ol([li([p("July")], 4), li([p("July")], 4)])],
  ["a\n7. b\n1. c\n1. d", p("a\n7. b"), ol([li([p("c")], 1), li([p("d")], 1)])],
  [`[1]: ${URL}\n4) a`, p("[1]: ", a(URL), "\n4) a")],
  ["+ fast\n\n- costly", p("+ fast"), p("- costly")],
  ["* * *", hr],
  ["1. + 5 %", ol([li([p("+ 5 %")], 1)])],
  [
    "v1\\.2\\-rc \\(see \\#7\\) of 2027\\-01\\-05\\, C\\+\\+ \\-\\-all\\.\\.\\.",
    p("v1.2-rc (see #7) of 2027-01-05, C++ --all..."),
  ],
  ["1\\) a\\_b \\$5\\.\n\\- \\[c\\]\\(d\\)", p("1) a_b $5.\n- [c](d)")],
  ["Saved in C:\\temp as my\\_file", p("Saved in C:\\temp as my_file")],
  ["C:\\temp _\\*_", p("C:\\temp ", em("*"))],
  [`_${URL}/a_b_, __see ${URL}/c__`, p(em(a(`${URL}/a_b`)), ", ", strong("see ", a(`${URL}/c`)))],
  [`_a_ b_c ${URL}/d_`, p(em("a"), " b_c ", a(`${URL}/d_`))],
  [`\`_a\` src/_b.ts ${URL}/d_`, p(code("_a"), " src/_b.ts ", a(`${URL}/d_`))],
  ["**注意：**正文", p(strong("注意："), "正文")],
  ["**「A」**なので**「B」**", p(strong("「A」"), "なので", strong("「B」"))],
  [`[a](${URL} "b")`, p(a(URL, "a"), ' "b"')],
  [`[a][1]\n\n[1]: ${URL}\n[2]: ${URL}/b`, p(a(URL, "a")), p("[2]: ", a(`${URL}/b`))],
  [`[a][1] ![b](${URL}/c)\n\n[1]: ${URL}`, p(a(URL, "a"), " ", a(`${URL}/c`, "b"))],
  [
    `${URL}/__a__/b README.md a@b.example`,
    p(a(`${URL}/__a__/b`), " README.md ", a("mailto:a@b.example", "a@b.example")),
  ],
  ["https://ann@a.example/b", p(a("https://ann@a.example/b"))],
  ["a\\_b\\.c@d.example", p(a("mailto:a_b.c@d.example", "a_b.c@d.example"))],
  ["www.a.example/b\\_c?d&amp;e", p(a("https://www.a.example/b_c?d&e", "www.a.example/b_c?d&e"))],
  [`${URL}/b\\_c?d&amp;e`, p(a(`${URL}/b_c?d&e`))],
  ["www\\.a.example a@b\\.example \\<br>", p("www.a.example a@b.example <br>")],
  ["*green*houses", p(em("green"), "houses")],
  ["@ann \\@bob", p("@ann ", span("@"), "bob")],
  [
    "<script>a</script> [b](javascript:c) [d](e.md)",
    p("<script>a</script> [b](javascript:c) [d](e.md)"),
  ],
])("%j is read", (source, ...tree) => {
  expect(fromCommonMark(source)).toEqual(tree);
});

const DIALECTS: Dialect[] = ["github", "mattermost", "mattermost-export"];

test.each([
  "C:\\Users\\a\\.ssh \\\\srv\\share\\_old C:\\_old",
  "__init__.py a.__b__ __main__",
  "2*3*4 x**2+y**2 a*b+c*d src/**/*.ts lib/**/*.js *.log*",
  "+ 5 plus\n- 3 minus",
  "- old\n+ new",
  ">=5",
  "COUNT(*), SUM(*) 4111-****-****-1111",
  "* * * * *",
  "* * 1 * * backup",
  "$\\hat{a}_i + b_{j}$",
  "del C:\\*.txt",
  "s/\\./,/g grep 'a\\|b' %APPDATA%\\.minecraft",
  "\\\\SERVER\\_PATH",
  "C:\\My Files\\_old",
  "C:\\my files\\_old ones\\_a",
  "C:\\Documents and Settings\\_old",
  "C:\\Program Files\\(x86)\\#1",
  "card ****1234****",
  "\\(x^2\\) $5\\,\\%$",
  "+",
])("the signs of %j stay, beside formats", (signs) => {
  for (const dialect of DIALECTS)
    expect(fromCommonMark(`**a**\n${signs}`, dialect)).toEqual([p(strong("a"), `\n${signs}`)]);
});

test.each<[string, ...Syntax[]]>([
  ["a:\n1) *b*\n3) c", p("a:\n1) ", em("b"), "\n3) c")],
  ['a <br> \\"b\\" \\\\c d\\_e', p('a <br> \\"b\\" \\\\c d_e')],
  ["1. a\n - b\n1. c", ol([li([p("a"), ul(li([p("b")]))], 1), li([p("c")], 2)])],
  ["1. a\nb", ol([li([p("a")], 1)]), p("b")],
  [`[a](${URL}/b c)`, p(a(`${URL}/b%20c`, "a"))],
  ["> 1. a\n>  5. b", quote(ol([li([p("a"), ol([li([p("b")], 5)])], 1)]))],
  ["a\n17. 4) b", p("a"), ol([li([p("4) b")], 17)])],
  ["a\n    - *b*", p("a"), pre("- *b*")],
  ["a\nb|c\n-|-", p("a\nb|c\n-|-")],
  ["> a\n    - *b*", quote(p("a")), pre("- *b*")],
  [`[1] [a](${URL})\n\n[1]: ${URL}/b`, p("[1] ", a(URL, "a")), p("[1]: ", a(`${URL}/b`))],
  ["a|b\n-|-\nc|d\n> *e|f*", table(["a", "b"], ["c", "d"]), p("> *e|f*")],
  ["- a\n  b\n```\n3. c\n```", ul(li([p("a\nb")])), p("```\n3. c\n```")],
  ["- a\n  b\n```\nc\n```", ul(li([p("a\nb")])), pre("c")],
  ["- a\n```\n3. c\n```", ul(li([p("a")])), pre("3. c")],
  ["- a\n  b\n```\n- c\n```\n# d", ul(li([p("a\nb")])), p("```\n- c\n```"), p("# d")],
  ["2.\n|a|\n|-|\n|b|", ol([li([], 2)]), p("|a|\n|-|\n|b|")],
  ["a *= 2\n*b*\n\n*c*", p("a *= 2\n*b*"), p(em("c"))],
  ["**Note: **see **b**", p("**Note: **see ", strong("b"))],
  [`**Note: [a](${URL}) ** *b*`, p("**Note: ", a(URL, "a"), " ** ", em("b"))],
  [`*a *${URL}*`, p("*a *", a(URL), "*")],
  [
    "|a|b|\n|-|-|\n|c|d|\ne|f\n--|--\ng|h",
    table(["a", "b"], ["c", "d"]),
    table(["e", "f"], ["g", "h"]),
  ],
  ["|a|b|\n|-|-|\n|c|d|\ne|f\n--|--\n|g", table(["a", "b"], ["c", "d"]), p("e|f\n--|--\n|g")],
  ["|a|b|\n|-|-|\n|c|d|\nrun ls | wc", table(["a", "b"], ["c", "d"]), p("run ls | wc")],
  ["> |a|b|\n> |-|-|\n> |c|d|", quote(table(["a", "b"], ["c", "d"]))],
  ["```a\nb```", pre("```a\nb```")],
  ["\\@ann *<b>*", p("\\", span("@"), "ann *<b>*")],
])("%j is read as in Mattermost", (source, ...tree) => {
  expect(fromCommonMark(source, "mattermost")).toEqual(tree);
});

test.each([
  "1. a\n1. b\n- c\n\n3. d",
  "1. a\n1. b\n  - c\nd\n3. e",
  "1. a\n1. b\n   - c\n```\n3. d",
  "1. a\n1. b\n   - c\n# d\n\n3. e",
  "> 1. a\n> 1. b\n3. c",
  "> - a\n1. b\n1. c",
])("the list that Mattermost finds in %j repeats no number, so none is counted up", (source) => {
  expect(JSON.stringify(fromCommonMark(source, "mattermost"))).not.toContain('"value":2');
  expect(JSON.stringify(fromCommonMark(source))).toContain('"value":2');
});

test("Mattermost's table ends at a line without a bar, and is text below an indented item", () => {
  const rows = "| a | b |\n| - | - |\n| 1 | 2 |";
  const lastOf = (source: string) => fromCommonMark(source, "mattermost").at(-1);
  expect(lastOf(`${rows}\nTotal 3`)).toEqual(p("Total 3"));
  expect(lastOf(`- x\n  - y\n${rows}`)).toEqual(p(rows));
});

test("in an export, a backslash within a word stays", () => {
  expect(fromCommonMark("a\\.ssh \\*b\\*", "mattermost-export")).toEqual([p("a\\.ssh *b*")]);
});

test.each([
  "a|b\n-|-\nc|d|e",
  "a|b\n-|-\nc|d|-",
  "a|b\n-|-\nc|d|*",
  "a|b|c\n-|-|-\n | 3 | 4",
  "007. a",
  "007. &lt;a&#35;",
  "> [a]: /r/1",
  ">",
])("the block %j stays text, and the others don't", (block) => {
  const onText = vi.fn();
  const tree = fromCommonMark(`*a*\n\n${block}\n\n*b*`, "github", onText);
  expect(tree).toEqual([p(em("a")), p(block), p(em("b"))]);
  expect(onText).toHaveBeenCalledOnce();
});

test("a block that stays text has its links, and mentions nobody in its code", () => {
  expect(fromCommonMark(`01. @ann \`@bob\` ${URL}`)).toEqual([
    p("01. @ann `", span("@"), "bob` ", a(URL)),
  ]);
});

test.each([
  p("x", strong("2"), " y", strong("z"), "2"),
  p("a/", strong("/b/"), ".c"),
  p("(", strong(")a-"), "-"),
  p("www.", strong(".a")),
  p(em("a"), "{"),
  p("\\alpha_i"),
])("bold that looks like a power or a path survives (%#)", (block) => {
  expect(fromCommonMark(toCommonMark([block]))).toEqual([block]);
});

test("an ordinary message is written as a person would", () => {
  const source = `**Hi** @ann_lee, _see_ #sales and <${URL}>:\n1. ~~40~~35\n   - [x] \`a\`\n2. b`;
  expect(toCommonMark(fromCommonMark(source))).toBe(source);
  expect(toCommonMark([ol([li([p("x")], 2)], "a")])).toBe("- b. x");
});

function isExpressible(node: Syntax): boolean {
  if (typeof node === "string") return true;
  if (node.kind === "ol" && node.numbering) return false;
  if (node.kind === "li" && (node.value ?? 0) < 0) return false;
  if (node.kind === "thead" && textIn(node) === "") return false;
  const rows = node.kind === "table" ? node.children.flatMap(childrenOf) : [];
  return (
    new Set(rows.map((row) => childrenOf(row).length)).size < 2 &&
    node.children.every(isExpressible)
  );
}

test("any tree that CommonMark can express survives it", async () => {
  const property = fc.property(trees(), (tree) => {
    fc.pre(normalize(tree).every(isExpressible));
    expect(fromCommonMark(toCommonMark(tree)), JSON.stringify(toCommonMark(tree))).toEqual(
      normalize(tree),
    );
  });
  await fc.assert(property, RUNS);
});

test("any source gives a tree that a message can hold", async () => {
  const property = fc.property(texts(40), (source) => {
    for (const tree of [fromCommonMark(source), fromCommonMark(source, "mattermost")])
      expect(parse(write(tree))).toEqual(tree);
  });
  await fc.assert(property, RUNS);
});

test("no word of a source is lost", async () => {
  const mark = fc.constantFrom(
    ...["```", "~~~", "`", "> ", "- ", "1. ", "# ", "|", "*", " ", "    ", "\\", "<", "\n", "\n\n"],
    ...["\nW|W\n-|-\n", `\n\n[W]: ${URL}/W\n`, "W", "W ", "W W\n"],
  );
  const property = fc.property(fc.array(mark, { maxLength: 12 }), (marks) => {
    let count = 0;
    const source = marks.join("").replaceAll("W", () => `w${count++}x`);
    const { body } = write(fromCommonMark(source));
    expect(new Set(body.match(/w\d+x/g)).size, source).toBe(count);
  });
  await fc.assert(property, RUNS);
});

test.each([
  ["deep quotations", `${">".repeat(100)} a`],
  ["many quotations", "> # a\nb\n".repeat(600).trim()],
  ["deep emphasis", `${"*".repeat(8_000)}a${"*".repeat(8_000)}`],
  ["a repeated address", `[a]: ${URL}/${"b".repeat(8_000)}\n${"[a] ".repeat(2_000)}`],
  ["rows to fill up", `${"a|".repeat(60)}\n${"-|".repeat(60)}${"\na".repeat(200)}`],
  ["too many characters", `*a* ${"b".repeat(40_000)}`],
])("P11: a source with %s stays text", (_, source) => {
  const [address = ""] = /https:\S+/.exec(source) ?? [];
  const [before = "", after = ""] = address ? source.trimEnd().split(address) : [];
  expect(fromCommonMark(source)).toEqual([address ? p(before, a(address), after) : p(source)]);
});
