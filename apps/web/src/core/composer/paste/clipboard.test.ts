import { readFileSync } from "node:fs";
import { childrenOf, parse, type Syntax, textIn, write } from "@parley/protocol/text";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { outsideData } from "../../../../../../tests/harness/outside-data.ts";
import { leftOutText, readClipboard } from "./clipboard.ts";

function show(nodes: readonly Syntax[]): string {
  const shown = nodes.map((node) => {
    if (typeof node === "string") return node;
    const { kind, children, ...rest } = node;
    const details = Object.values(rest).filter((one) => one !== undefined && one !== "");
    return `${[kind, ...details].join(":")}{${show(children)}}`;
  });
  return shown.join("");
}

function paste(html: string, text: string) {
  const { tree, leftOut } = readClipboard({ html, text });
  return [tree ? show(tree) : `plain{${text}}`, ...leftOut].join(" -");
}

const wordItem = (level: number, marker: string, text: string) =>
  `<p style='mso-list:l3 level${level} lfo2'><![if !supportLists]><span\r\nstyle='mso-list:Ignore'>${marker}<span>&nbsp;&nbsp;\r\n</span></span><![endif]>${text}<o:p></o:p></p>\r\n`;
const font = (name: string, html: string) => `<span style='font-family:${name}'>${html}</span>`;
const docs = (html: string) => `<b style="font-weight:normal">${html}</b>`;
const editor = (html: string) =>
  `<div style="color:#ccc;font-family:Menlo, monospace;white-space: pre;">${html}</div>`;

test.each([
  ["formats within a word", "<s>90</s>75 CHF", "9075 CHF", "p{del{90}75 CHF}"],
  ["literal marks", "<p>*a* `b`</p><p>- c", "*a* `b`\n\n- c", "p{*a* `b`}p{- c}"],
  ["a bare address", "at www.x.org.", "at www.x.org.", "p{at a:https://www.x.org{www.x.org}.}"],
  ["a heading and a rule", "<h3>Plan</h3><hr>go", "Plan\ngo", "p{strong{Plan}}hr{}p{go}"],
  ["lines", "<div>a<br></div><div>b</div><div><br></div>c", "a\nb\n\nc", "p{a\nb}p{c}"],
  ["kept spaces", '<p style="white-space:pre-wrap">a\n  b', "a\n  b", "p{a\n  b}"],
  ["a button", "Hit <button>Go</button> <i>now</i>", "Hit Go now", "p{Hit Go em{now}}"],
  ["ordinals", "2<sup>nd</sup> CO<sub>2</sub>", "2nd CO2", "p{2nd CO2}"],
  ["powers", "2<sup>8</sup> 2<sup>n+1</sup> 11<sub>2</sub>", "28 2n+1 112", "p{2^8 2^(n+1) 11_2}"],
  [
    "a power beside a badge",
    '10<sup>6</sup> by <span style="display:inline-flex"><b>Ann</b><i>Lee</i></span>.',
    "106 by \nAnn\nLee\n.",
    "p{10^6 by\nstrong{Ann}\nem{Lee}\n.}",
  ],
  [
    "a power beside a formula",
    "10<sup>6</sup> <math><mi>x</mi><mo>=</mo><mn>2</mn></math>",
    "106 \nx\n=\n2",
    "p{10^6\nx\n=\n2} -formulas",
  ],
  [
    "code whose lines are a grid",
    '<pre><code style="display:grid"><span>__a__</span><span> </span><span>  b</span></code></pre>',
    "__a__\n \n  b",
    "pre{__a__\n \n  b}",
  ],
  ["an emoji picture", 'hi<img alt="🙂">', "hi", "p{hi🙂}"],
  ["hidden text", 'a<span hidden>b</span><i class="sr-only">c</i>', "a", "p{a}"],
  [
    "Word's text without its comments and tracked deletions",
    `<p><b>Pay</b> <span class=msoDel><del>50</del></span>40<a class=msocomanchor>[A1]</a><span
     style='mso-special-character:comment'>&nbsp;</span>.</p>
     <div style='mso-element:comment-list'><hr><p>We could pay more</p></div>`,
    "Pay 40.",
    "p{strong{Pay} 40.}",
  ],
  ["a cell without its comment", "<tr><td><comment>Ask Ann </comment>5", "5", "p{5}"],
  ["HTML that ends in NUL", "<b>a</b>\0", "a", "p{strong{a}}"],
  ["HTML with stray bytes after it", "<html><p><b>a</b></html>\r\nx7", "a", "p{strong{a}}"],
  ["HTML without plain text", "<b>a</b>", "", "p{strong{a}}"],
  ["Greek in the Symbol font", `5 ${font("Symbol", "m")}g`, "5 mg", "p{5 μg}"],
  ["signs in the Symbol font", '<font face="Symbol">£ 5 ® W</font>', "£ 5 ® W", "p{≤ 5 → Ω}"],
  ["Wingdings", `<s>a</s> ${font("Wingdings", "à J")}`, "a \uf0e0 \uf04a", "p{del{a} → ☺}"],
  [
    "Word's markers in Wingdings",
    ["n", "û"]
      .map((marker) => font("Wingdings", `<span style="mso-list:Ignore">${marker}</span>`))
      .map((marker) => `<p style="mso-list:l0 level1">${marker}a</p>`)
      .join(""),
    "\uf06e\ta\n\uf0fb\ta",
    "ul{li{p{a}}}p{✗ a}",
  ],
  [
    "Excel's text that overflows its cell",
    "<tr><td colspan=2 style='mso-ignore:colspan'>a<td>b",
    "a\t\tb",
    "table{tbody{tr{td{a}td{}td{b}}}}",
  ],
  ["numbers in a cell", "<tr><td>a<td><ol><li>b", "a\tb", "table{tbody{tr{td{a}td{1. b}}}}"],
  ["a copied label", '<b>a</b> <span class="sr-only">c</span>', "a c", "p{strong{a} c}"],
  [
    "code with breaks",
    "<pre>a # b<br> c<div>```</div></pre>",
    "a # b\n c\n```",
    "pre{a # b\n c\n```}",
  ],
  ["a language", '<pre><code class="language-go">a</code></pre>', "a", "pre:go{a}"],
  [
    "an editor's lines",
    editor("<div><b>if</b> a:</div><br><div>&nbsp; *b*</div>"),
    "if a:\r\n\r\n  *b*",
    "pre{if a:\n\n  *b*}",
  ],
  ["an editor's word", editor("<div>_id_</div>"), "_id_", "p{code{_id_}}"],
  [
    "values",
    "<ol start=4><li>a<li value=9>b<li>c",
    "a\nb\nc",
    "ol{li:4{p{a}}li:9{p{b}}li:10{p{c}}}",
  ],
  ["letters", '<ol style="list-style: inside lower-alpha"><li>a', "a", "ol:a{li:1{p{a}}}"],
  ["a countdown", "<ol reversed type=A><li>a<li>b", "a\nb", "ol:A{li:2{p{a}}li:1{p{b}}}"],
  [
    "tasks",
    "<ul><li><input type=checkbox checked> a<li><input type=checkbox><b>b</b>",
    " a\nb",
    "ul{li:true{p{a}}li:false{p{strong{b}}}}",
  ],
  [
    "Word's lists",
    wordItem(1, "h)", "a") +
      wordItem(2, "i.", "b") +
      wordItem(3, "§", "c") +
      wordItem(1, "i)", "d"),
    "h)\ta\r\ni.\tb\r\n\uf0a7\tc\r\ni)\td\r\n",
    "ol:a{li:8{p{a}ol:i{li:1{p{b}ul{li{p{c}}}}}}li:9{p{d}}}",
  ],
  [
    "a part of Word's list",
    `${wordItem(2, "o", "a")}${wordItem(2, "o", "b")}<p>c</p>${wordItem(3, "4.2", "d")}`,
    "o\ta\no\tb\nc\n4.2\td",
    "ul{li{p{a}}li{p{b}}}p{c}p{4.2 d}",
  ],
  [
    "the lists of Word for the web",
    "<div><ol><li data-aria-level=1>a</ol></div><div><ul><li data-aria-level=2>b</ul></div>",
    "a\nb",
    "ol{li:1{p{a}ul{li{p{b}}}}}",
  ],
  [
    "the lists of Google Docs",
    docs(
      '<ul><li><p>a</p></li><ol><li style="list-style-type:lower-alpha"><p>b</p></li></ol></ul>',
    ),
    "* a\n   1. b",
    "ul{li{p{a}ol:a{li:1{p{b}}}}}",
  ],
  [
    "a caption",
    "<table><caption>In tons</caption><tr><th>a<th>b<tr><td><s>9</s> 7<td><ul><li>c<li>d</table>",
    "In tons\na\tb\n9 7\t\nc\nd",
    "p{In tons}table{thead{tr{th{a}th{b}}}tbody{tr{td{del{9} 7}td{• c\n• d}}}}",
  ],
  [
    "Excel's cells",
    `<style><!--.xl1\n{font-weight:700;}\n.xl2{text-decoration:line-through}--></style>
     <table><col><tr><td></td><td class=xl1>Q1</td><tr><td>a<br>\n "b"<td class=xl2>5</table>`,
    '\tQ1\r\n"a\n""b"""\t5\r\n',
    'table{thead{tr{th{}th{Q1}}}tbody{tr{td{a\n"b"}td{del{5}}}}}',
  ],
  ["a single row", "<tr><td>1.<td>b", "1.\tb", "table{tbody{tr{td{1.}td{b}}}}"],
  [
    "a single column",
    "<table><tr><td>a<tr><td>b</table>",
    "a\nb\n",
    "table{tbody{tr{td{a}}tr{td{b}}}}",
  ],
  [
    "a gap in a column",
    "<tr><td>1<tr><td><tr><td>3",
    "1\n\n3",
    "table{tbody{tr{td{1}}tr{td{}}tr{td{3}}}}",
  ],
  [
    "rows with one value each",
    "<tr><td>1<td><tr><td><td>2",
    "1\t\n\t2",
    "table{tbody{tr{td{1}td{}}tr{td{}td{2}}}}",
  ],
  ["an email's column of blocks", "<tr><td>Hi<tr><td><ul><li>a</ul>", "Hi\na", "p{Hi}ul{li{p{a}}}"],
  ["numbers hidden", '<ol style="list-style:none"><li>4.1 a</ol>', "4.1 a", "ul{li{p{4.1 a}}}"],
  [
    "numbers hidden by a sheet",
    "<style>ol{list-style-type:disc}</style><ol><li>a",
    "a",
    "ul{li{p{a}}}",
  ],
  ["the number of a box hidden", '<ol><li style="display:flex">a', "a", "ul{li{p{a}}}"],
  [
    "numbers that a style shows",
    '<ul style="list-style:none outside decimal"><li>a',
    "a",
    "ol{li:1{p{a}}}",
  ],
  ["numbers below zero", "<ol start=-1><li>a<li>b", "a\nb", "ol{li:-1{p{a}}li:0{p{b}}}"],
  ["a countdown without its hidden items", "<ol reversed><li>a<li hidden>b", "a", "ol{li:1{p{a}}}"],
  [
    "the labels of icons",
    '<tr><td><svg aria-label="Yes"></svg><td><svg><title>No</title></svg><td>1<i title="new"></i>2',
    "\t\t12",
    "table{tbody{tr{td{Yes}td{No}td{1 new 2}}}}",
  ],
  [
    "a table within an email's layout",
    "<table><tr><td>Hi</td><td><table><tr><td>a<td>b</table></table>",
    "Hi\t\na\tb",
    "p{Hi}table{tbody{tr{td{a}td{b}}}}",
  ],
  [
    "a message of Parley",
    '<blockquote><p>a<br>b</p></blockquote><ol start="3"><li value="3"><p>☑ c</p></li></ol>',
    "> a\n> b\n3. ☑ c",
    "blockquote{p{a\nb}}ol{li:3:true{p{c}}}",
  ],
])("a paste keeps %s", (_, html, text, tree) => {
  expect(paste(html, text)).toBe(tree);
});

test.each([
  ['a <img src="/x.png" alt="Chart" onerror="go()"><script>go()</script>', "a", "p{a} -pictures"],
  ['a <img alt="Chart">', "a Chart", "p{a Chart} -pictures"],
  ['a <svg width="16"><path/></svg>', "a", "p{a} -pictures"],
  ['a <i class="fa fa-check"></i>', "a", "p{a} -pictures"],
  ["a<iframe src=/x></iframe>", "a", "p{a} -media"],
  ["<math><msup><mi>x</mi><mn>2</mn></msup></math>", "x2", "p{x2} -formulas"],
  ['<a href=" javascript:go()">a</a> <a href="file:///b">b</a>', "a b", "p{a b} -links"],
  ['<u>a</u> <span style="color:red">b</span>', "a b", "p{a b} -underlining -colours"],
  [
    "<table><tr><td rowspan=2>a<td colspan=999>b<tr><td>c<td>d</table>",
    "a\tb\nc\td",
    "table{tbody{tr{td{a}td{b}td{}}tr{td{}td{c}td{d}}}} -mergedCells",
  ],
  ["<b>do</b> pay<img>", "do not pay", "plain{do not pay} -pictures -formatting"],
  ["<b>do</b> <span class=gone>not</span> pay", "do pay", "plain{do pay} -formatting"],
  ["<b>5</b> <span class=gone>5</span>", "5", "plain{5} -formatting"],
  ["<details><summary><b>a</b></summary>b</details>", "a", "plain{a} -formatting"],
  ["<pre>x\n<del>40</del>35</pre>", "x\n4035", "pre{x\n4035} -formatting"],
  ["<pre>x\n10<sup>6</sup></pre>", "x\n106", "pre{x\n106} -formatting"],
  [font("Webdings", "a"), "a", "p{a} -formatting"],
  [font("Symbol", "some words"), "some words", "p{some words} -formatting"],
  [`${font("Symbol", "m")}g`, "5 mg", "plain{5 mg} -formatting"],
  ["<b>a</b> b", "a\nb", "plain{a\nb} -formatting"],
  ["<b>1</b>2", "1 2", "plain{1 2} -formatting"],
  ["<b>5</b>", "-5", "plain{-5} -formatting"],
  ["<ol><li>a</ol>", "7. a", "plain{7. a} -formatting"],
  ['<a href="https://x.org">Title</a>', "https://x.org", "plain{https://x.org}"],
])("what is left out of %s is named", (html, text, outcome) => {
  expect(paste(html, text)).toBe(outcome);
});

test.each([
  ["<tr><td>a<td style='visibility:hidden'>0<td hidden>1<td>5", "a\t\t5", "a||5"],
  ["<table><tr><td>In<td>Out<tr><td>Ann<td>1<td>2", "In\tOut\nAnn\t1\t2", "|In|Out/Ann|1|2"],
  ["<table><tr><td>1<tr><td>a<td>2<tr><td>b", "1\na\t2\nb", "|1/a|2/b|"],
  ["<p>Sums</p><table><tr><td>a<tr><td>b<td>1", "Sums\na\nb\t1", "a|/b|1"],
  ["<table><caption>Sums</caption><tr><td>a<tr><td>b<td>1", "Sums\na\nb\t1", "a|/b|1"],
  ["<tr><td colspan=2>a<tr><td>b<td>1<tr><td colspan=9>c", "a\nb\t1\nc", "a|/b|1/c|"],
  ["<tr><td rowspan=0>a<td>1<tr><td>2<tr><td>3", "a\t1\n2\n3", "a|1/|2/|3"],
  ["<table><thead><tr><th rowspan=2>N<th>Q</thead><tr><td>a<td>1", "N\tQ\na\t1", "N|Q/a|1"],
])("the cells of %s stay in their columns", (html, text, cells) => {
  const rows = childrenOf(readClipboard({ html, text }).tree?.at(-1)).flatMap(childrenOf);
  expect(rows.map((row) => childrenOf(row).map(textIn).join("|")).join("/")).toBe(cells);
});

test("one sentence names all that is left out", () => {
  expect(leftOutText([])).toBe("");
  expect(leftOutText(["pictures", "colours"])).toContain("pictures and colours");
});

test.each([
  ["long", "<b>x</b> ".repeat(600_000)],
  ["crowded", "<b>x</b> ".repeat(100_000)],
  ["wordy", "x ".repeat(900_000)],
  ["intricate", "<b>x</b> ".repeat(4_000)],
  ["repetitive", `<a href="https://${"x".repeat(1_900)}">${"x<br>".repeat(2_000)}`],
  ["deep", `${"<div>".repeat(300_000)}x`],
])("P11: of HTML that is too %s, the plain text is used", (_, html) => {
  expect(paste(html, "x")).toBe("plain{x} -formatting");
});

test("P11: nested tables are read once each", () => {
  expect(paste(`${"<table><tr><td>".repeat(32)}x`, "x")).toBe("p{x}");
});

describe("any clipboard", () => {
  const tags = `b s code sup a p div h1 pre blockquote ul ol li table tr td th caption button select
    svg script video br hr img`.split(/\s+/);
  const attributes = fc.constantFrom(
    ...["", "", "", "hidden", "colspan=2", "rowspan=3", "href=javascript:x", "href=https://x.org"],
    ...["display:inline", "white-space:pre", "mso-list:level2", "mso-list:Ignore"].map(
      (style) => `style=${style}`,
    ),
  );
  const tag = fc.tuple(fc.constantFrom("", "", "/"), fc.constantFrom(...tags), attributes);
  const piece = fc.record({
    tags: fc.array(tag, { maxLength: 2 }),
    htmlGap: fc.constantFrom(" ", " ", "", "\n", "<br>", "<br>"),
    textGap: fc.constantFrom(" ", " ", "\n"),
  });

  /** What a reader sees, without markers and the signs of powers. */
  function seen(node: Syntax): string {
    if (typeof node === "string") return node.replace(/[\^()]/g, "");
    if (node.kind === "a") expect(node.url).toBe("https://x.org");
    const text = node.children.map(seen).join("");
    return ["strong", "em", "del", "code", "a"].includes(node.kind) ? text : `\n${text}\n`;
  }

  test("keeps every word and line of its plain text, in order", async () => {
    let formatted = 0;
    const property = fc.property(fc.array(piece, { minLength: 2, maxLength: 6 }), (pieces) => {
      const text = pieces.map(({ textGap }, at) => `w${at}${textGap}`).join("");
      const html = pieces.flatMap(({ tags, htmlGap }, at) => [
        ...tags.map(([slash, name, more]) => `<${slash}${name} ${more}>`),
        `w${at}${htmlGap}`,
      ]);
      const { tree = parse({ body: text }) } = readClipboard({ html: html.join(""), text });
      const shown = parse(write(tree)).map(seen).join("");
      expect(shown.match(/\S*w\S*/g)).toEqual(text.match(/\S+/g));
      const gaps = shown.split(/w\d+/).slice(1);
      for (const [at, { textGap }] of pieces.entries())
        if (textGap === "\n") expect(gaps[at]).toContain("\n");
      if (show(tree) !== show(parse({ body: text }))) formatted += 1;
    });
    await fc.assert(property, { numRuns: 2_000 });
    // Always taking the plain text would pass, too.
    expect(formatted).toBeGreaterThan(300);
  });
});

const reported = outsideData("faults/bugs/pastes.json");

test.skipIf(!reported)("clipboards from other programs' bug reports keep their structure", () => {
  const all = JSON.parse(readFileSync(reported ?? "", "utf8"));
  const spaced = (text: string) => text.replaceAll(" }", "} ");
  for (const [name, one] of Object.entries<Record<string, string>>(all)) {
    const outcome = paste(one["text/html"] ?? "", one["text/plain"] ?? "");
    // Markdown has no lettered lists, so the file only describes this one.
    if (name === "word-letters") expect(outcome).toMatch(/ol:a\{li:1.*li:2\{p\{\w+\}ol:i\{.*\}$/);
    else expect(spaced(outcome)).toBe(show(parse({ body: one.right ?? "" })));
  }
});
