import { parse, type Syntax } from "@parley/protocol/text";
import * as fc from "fast-check";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { Markdown } from "./markdown.tsx";

const html = (text: string) =>
  renderToStaticMarkup(<Markdown text={{ body: text }} />).replace(/ dir="(?:ltr|rtl)"/g, "");

test.each([
  ["sums", ["2*3*4=24", "a * b * c", "2**3**4", "(a+b)*(c+d)*e", "长*宽*高", "x[0]*y[1]*2"]],
  [
    "ranges",
    ["3~5 days, 100~200 dollars", "a~b~c", "~5 or ~6", "~$5-~$10", "~€5/~€10", "~/a ~/b~"],
  ],
  ["paths", ["\\\\server\\share\\_x", "C:\\Users\\ann\\.ssh", "new_folder\\*.txt", "/a/_b_/c"]],
  [
    "patterns",
    ["*.txt,*.md", "*/5,*/10", "*.*", "*.test.*", "**/dist/**", "^a.*b.*$", "\\d+\\.\\[x\\]"],
  ],
  ["names", ["__init__.py", "__main__", "a_b_c", "_x_.py", "git@example.org:a/b.git"]],
  ["code", ["f(*args, **kwargs)", "count(*), sum(*)", "/*x*/", '"*" or "*"', "a[0](b)", ">>> 1"]],
  ["casts and scripts", ["void *p = (int*)q;", "(*a) + (b*)", "#!/bin/sh\n# Build it\nmake"]],
  ["faces", ["¯\\_(ツ)_/¯", "-_- oh -_-", ">_<", "*_*", "^_^ hi ^_^", "it`s Ann`s"]],
  ["line starts", ["1986. A summer", "007. Bond", "+ 1", ">5", "# of users", "* * * * * job"]],
  ["spacing", ["    four", "\tone\n\ttwo", "a  b\\\nc", "title\n===", "*one\ntwo*"]],
  ["document syntax", ["&amp; &#35;", "[note]: later", "<!-- x -->", "~~~", "```"]],
])("%s stay as typed", (_, texts) => {
  for (const text of texts)
    expect.soft(parse({ body: text })).toEqual([{ kind: "p", children: [text] }]);
});

test.each(["\r\n", "\r", "\u2028"])("%j ends a line as LF does", (end) => {
  const lines = ["> one", "", "- two", "- three"];
  expect(parse({ body: lines.join(end) })).toEqual(parse({ body: lines.join("\n") }));
});

test.each([
  ["**「テスト」**です", "<strong>「テスト」</strong>です"],
  ["重要：**注意（必读）。**请看", "：<strong>注意（必读）。</strong>请看"],
  [
    "*so sad :(* _sorry :-(_ ~oh :( no~",
    "<strong>so sad :(</strong> <em>sorry :-(</em> <del>oh :( no</del>",
  ],
  ["**API**를", "<strong>API</strong>를"],
  ["(*a*), _b_c_.", "(<strong>a</strong>), <em>b_c</em>."],
  ["***a*** **c _d_**", "<em><strong>a</strong></em> <strong>c <em>d</em></strong>"],
  ["***a** b*", "<strong><strong>a</strong> b</strong>"],
  ["at ~3pm~ 4pm", "at <del>3pm</del> 4pm"],
  ["write \\@room", "write <span>@</span>room"],
  ["**_a_**/~~`*b*`~~", "<strong><em>a</em></strong>/<del><code>*b*</code></del>"],
  ["\\*plain\\*", "<p>*plain*</p>"],
  ["4. a\n7. b\nc", '<li value="4"><p>a</p></li><li value="7"><p>b</p></li></ol><p>c</p>'],
  ["- a\n  - b", "<ul><li><p>a</p><ul><li><p>b</p></li></ul></li></ul>"],
  ["- old\n+ new", "<p>- old</p><p>+ new</p>"],
  ["> a\nb", "</blockquote><p>b</p>"],
  ["```let a\nlet b```\nc", "<code>let a\nlet b</code></pre>"],
  ["```let a\nlet b```\nc", "</div><p>c</p>"],
  ["\tQ1\tQ2\nMünchen\t90\t85", "<tr><td>München</td><td>90</td><td>85</td></tr>"],
  ["|a|\n|-|\n|b\\|c|d|", "<td>b|c</td><td>d</td>"],
])("%j is formatted", (text, expected) => expect(html(text)).toContain(expected));

test.each([
  ["读", "https://example.org/issues/48", "，然后"],
  ["資料は", "https://example.org/a", "（参照）です"],
  ["", "https://example.org/a", "를 보세요"],
  ["「", "https://example.org/wiki/2020年", "」"],
  ["(", "https://example.org/Köln_(Stadt)", ")."],
  ["**", "https://example.org/_a_/", "**です"],
  ["_see ", "https://example.org/~a", "_!"],
  ["", "https://example.org/id_", "؟"],
  ["", "https://example.org/wiki/2023–24_L’Aquila", "– and"],
  ["‘", "https://example.org/wiki/ジョン・レノン", "’"],
  ["", "https://example.org", "’s page"],
  ["", "https://example.org/acme/api", "’s page"],
])("in %s%s%s the link ends with the address", (before, url, after) => {
  expect(html(before + url + after)).toContain(`href="${url}"`);
});

test("only a few emoji on their own are large", () => {
  for (const text of ["🎉", "❤️", "👍🏽 🇩🇪 👨‍👩‍👧", "1️⃣"]) expect(html(text)).toContain("large");
  for (const text of ["1", "©", "ok 🎉", "🎉🎉🎉🎉"]) expect(html(text)).not.toContain("large");
});

const PIECES = [
  ..."*_~`\\[]()<>|#@-!.: \t\n1éж語，🎉",
  ...["**", "~~", "```", "\n> ", "\n- ", "\n2. ", "\n  ", "\n|-|\n", " *", "* ", "www."],
  ...["https://a.example/", "](https://a.example)", "](javascript:a)", "a@b.example"],
];

test("random marks never lose or reorder a word, or make an unsafe link", async () => {
  const shown = (node: Syntax): string =>
    typeof node === "string" ? node : node.children.map(shown).join("");
  const words = (text: string) => text.match(/[éж語🎉]/gu);
  const texts = fc.string({ unit: fc.constantFrom(...PIECES), maxLength: 60, size: "max" });
  const property = fc.property(texts, (text) => {
    // A labelled link hides its address.
    fc.pre(!text.includes("](https://a.example/"));
    expect(words(parse({ body: text }).map(shown).join(""))).toEqual(words(text));
    expect(html(text)).not.toMatch(/href="(?!https:|mailto:)/);
  });
  await fc.assert(property, { seed: 19, numRuns: 2_000 });
});

test("P11: no repeated pattern stalls the parser", async () => {
  const units = fc.string({ unit: fc.constantFrom(...PIECES), minLength: 1, maxLength: 4 });
  for (const unit of [
    ...PIECES,
    "www.a)",
    ...(await fc.sample(units, { seed: 19, numRuns: 300 })),
  ]) {
    const before = process.threadCpuUsage();
    parse({ body: "".padEnd(16_384, unit) });
    expect(process.threadCpuUsage(before).user / 1_000, unit).toBeLessThan(500);
  }
});

test("P11: a message with too many elements or columns is shown as typed", () => {
  for (const text of ["#a\n\n".repeat(4_000), `${"|".repeat(100)}\n-|\n|`]) {
    expect(parse({ body: text })).toEqual([{ kind: "p", children: [text] }]);
  }
  expect(parse({ body: "a\tb\tc\n".repeat(500) })).toMatchObject([{ kind: "table" }]);
});
