import { CardPartKind } from "@parley/client/browser";
import { isCodeOpen, parseInline } from "@parley/protocol/text";
import { renderToStaticMarkup } from "react-dom/server";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { directionOfExcerpt, excerptOf, Markdown } from "./markdown.tsx";

const excerpt = (body: string) => excerptOf({ body });
const html = (text: string) =>
  renderToStaticMarkup(<Markdown text={{ body: text }} />).replace(/ dir="(?:ltr|rtl)"/g, "");

describe("what people write, as elements", () => {
  test("emphasis, code, lists, quotes, tables", () => {
    expect(html("**a** _b_ ~~c~~ `d`")).toBe(
      "<p><strong>a</strong> <em>b</em> <del>c</del> <code>d</code></p>",
    );
    expect(html("- one\n- two")).toBe("<ul><li><p>one</p></li><li><p>two</p></li></ul>");
    expect(html("> quoted")).toContain("<blockquote>");
    expect(html("```\nlet x;\n```")).toMatch(/^<div class="code"><pre><code>let x;<\/code><\/pre>/);
    const table = html("|a|b|\n|-|-|\n|**1**|2|");
    expect(table).toContain('<th scope="col">a</th>');
    expect(table).toContain("<tbody><tr><td><strong>1</strong></td><td>2</td></tr></tbody>");
  });

  test("a block of code is open from its first fence to the next", () => {
    for (const open of ["```", "```js", "so:\n```js\nlet x;\n"])
      expect(isCodeOpen(open)).toBe(true);
    for (const closed of ["", "a `b", "```js\nlet x;\n```", "```x```", "it is ``` there"]) {
      expect(isCodeOpen(closed)).toBe(false);
    }
  });

  test("tasks say whether they are done; footnotes are what was written", () => {
    expect(html("- [x] tea\n- [ ] cake")).toBe(
      '<ul><li class="task-done"><p>tea</p></li><li class="task-open"><p>cake</p></li></ul>',
    );
    expect(html("tea[^1]\n\n[^1]: hot")).toContain("tea[^1]");
  });

  test("links open elsewhere and tell nothing; what is no web address is text", () => {
    expect(html("https://example.org")).toContain('href="https://example.org"');
    expect(html("https://example.org")).toContain('rel="noopener noreferrer nofollow"');
    for (const url of [
      "javascript:alert(1)",
      "data:text/html,x",
      "vbscript:x",
      "file:///etc/passwd",
    ]) {
      expect(html(`[x](${url})`), url).not.toContain("<a");
      expect(html(`<${url}>`), url).not.toContain("<a");
    }
  });

  test("HTML is text, and remote images are links", () => {
    expect(html("<script>alert(1)</script>")).toContain("&lt;script&gt;");
    expect(html("a <b onclick=x>b</b>")).not.toContain("<b");
    expect(html("![pixel](https://tracker.example/p.png)")).not.toContain("<img");
  });

  test("P11: depth and marks are bounded, and nothing of the text is lost", () => {
    expect(html(`${">".repeat(400)} deep`)).toContain("deep");
    expect(html("*".repeat(5_000))).toBe(`<p>${"*".repeat(5_000)}</p>`);
  });
});

test.for(["www.a北", "www.a)", "http://a**"])("P11: %s, repeated, is matched only once", (unit) => {
  const text = unit.repeat(200);
  const exec = vi.spyOn(RegExp.prototype, "exec");
  onTestFinished(() => exec.mockRestore());
  const nodes = parseInline(text);
  const matched = exec.mock.results.reduce((sum, { value }) => sum + (value?.[0].length ?? 0), 0);
  expect(nodes).toHaveLength(400);
  expect(matched).toBeLessThan(5 * text.length);
});

test("an excerpt is one line of what is read, without its marks", () => {
  expect(
    excerpt("Clear sky from **22:40** on.\n\n- the `mount`\n- [maps](https://x.example)"),
  ).toBe("Clear sky from 22:40 on. the mount maps");
  expect(excerpt("<b>bold</b>")).toContain("bold");
  expect(excerpt("***")).toBe("***");
  expect(excerpt(`${"*".repeat(5_000)} x`)).toHaveLength(122);
  expect([...excerpt("🙂".repeat(900))]).toHaveLength(122);
});

const ARABIC = "Acme وافقت على العرض";

test("each paragraph has the direction of most of its words, and so has an excerpt", () => {
  const body = `> @room ${ARABIC}\n\nI agree.`;
  expect(renderToStaticMarkup(<Markdown text={{ body }} />)).toBe(
    `<blockquote dir="rtl"><p dir="rtl">@room ${ARABIC}</p></blockquote><p dir="ltr">I agree.</p>`,
  );
  expect(directionOfExcerpt({ body: `@ann @bob \`a b c\` ${ARABIC}` })).toBe("rtl");
});

test("an exact text shows its numbering, and formats within a word", () => {
  const text = { body: "b) **to**day", exact: true };
  expect(renderToStaticMarkup(<Markdown text={text} />)).toMatch(
    /lower-alpha.*<li value="2">.*<strong>to<\/strong>day/,
  );
  expect(excerptOf(text)).toBe("b. today");
});

test("an excerpt leaves out a card's buttons", () => {
  const parts = [
    { kind: CardPartKind.CARD_PART_KIND_TEXT, spans: [{ text: "Rain", url: "" }] },
    { kind: CardPartKind.CARD_PART_KIND_BUTTONS, buttons: [{ label: "I'm on it", url: "" }] },
  ];
  expect(excerptOf({ body: "Rain\nI'm on it", card: { sections: [{ parts }] } as never })).toBe(
    "Rain",
  );
});
