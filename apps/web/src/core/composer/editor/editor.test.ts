import {
  childrenOf,
  type MessageText,
  namedIn,
  normalize,
  parse,
  type Syntax,
  write,
} from "@parley/protocol/text";
import fc from "fast-check";
import type { Node } from "prosemirror-model";
import { type EditorState, Selection, TextSelection, type Transaction } from "prosemirror-state";
import { Transform } from "prosemirror-transform";
import type { EditorView } from "prosemirror-view";
import { expect, test } from "vitest";
import { texts, trees } from "../../../../../../packages/protocol/test/trees.ts";
import { withAddressMarks } from "./addresses.ts";
import { removeStart, replaceDocument } from "./changes.ts";
import { FORMATS } from "./formats.ts";
import { insertPlainText, insertTree } from "./insert.ts";
import { KEYS } from "./keys.ts";
import { setLink, toLinkUrl } from "./links.ts";
import { createState } from "./state.ts";
import { toDocument } from "./to-document.ts";
import { toMessage } from "./to-message.ts";

/** The editor's state, and what a browser does with the keys that the editor leaves to it. */
class Typist {
  state: EditorState;
  readonly view = this as unknown as EditorView;
  readonly endOfTextblock = (way: string) => {
    const { $head } = this.state.selection;
    return $head.pos === (["backward", "up"].includes(way) ? $head.start() : $head.end());
  };
  readonly dispatch = (tr: Transaction) => {
    this.state = this.state.apply(tr);
  };

  constructor(text: MessageText = { body: "" }) {
    this.state = createState(toDocument(text), (word) =>
      word === "@ann" ? "@Ann Lee" : undefined,
    );
  }

  /** Keys and buttons stand in braces. */
  type(keys: string): this {
    for (const [key, name] of keys.matchAll(/\{([\w-]+)\}|./gsu)) {
      const named = name ?? { "\n": "Enter", "⌫": "Backspace" }[key];
      if (named) this.press(named);
      else this.insert(key);
    }
    return this;
  }

  insert(text: string) {
    const { from, to } = this.state.selection;
    const plain = () => this.state.tr.insertText(text);
    const isHandled = this.state.plugins.some((plugin) =>
      plugin.props.handleTextInput?.call(plugin, this.view, from, to, text, plain),
    );
    if (!isHandled) this.dispatch(plain());
  }

  press(name: string) {
    const { state } = this;
    const { $head, $anchor, head } = state.selection;
    const command = KEYS[name] ?? FORMATS[name as keyof typeof FORMATS]?.toggle;
    if (command?.(state, this.dispatch, this.view)) return;
    const left = Selection.near(state.doc.resolve(Math.max(0, head - 1)), -1);
    if (name === "Left") this.dispatch(state.tr.setSelection(left));
    if (name === "Shift-Left")
      this.dispatch(state.tr.setSelection(TextSelection.between($anchor, left.$head)));
    if (name === "link") this.dispatch(setLink(state, { text: "plan", url: "https://a.example" }));
    if (name === "Backspace" && $head.parentOffset > 0)
      this.dispatch(state.tr.delete(head - 1, head));
  }

  get message() {
    return toMessage(this.state.doc);
  }
}

test.each([
  ["{bold}Not today ", "**Not today** "],
  ["Pay {bold}todayy{bold}⌫", "Pay **today**"],
  ["*today* ⌫⌫", "**toda**"],
  ["1. a\nc{Left}{Left}\nb", "1. a\n2. b\n3. c"],
  ["1. a\n2. b\n7. c\nd", "1. a\n2. b\n7. c\n8. d"],
  ["- a\n{Tab}b\n{Shift-Tab}c\n\nend", "- a\n  - b\n- c\n\nend"],
  ["- a\n⌫⌫b", "- ab"],
  ["- [x] a\nb", "- [x] a\n- [ ] b"],
  ["> a\nb\n\nc", "> a\n> b\n\nc"],
  ["a\nb{Mod-a}{numberedList}{list}", "- a\n- b"],
  ["a\nb{Mod-a}{list}{list}{quote}{quote}{codeBlock}{codeBlock}", "a\nb"],
  ["{codeBlock}*a*\n{codeBlock}b", "```\n*a*\n```\nb"],
  ["{code}a{ArrowRight} b", "`a` b"],
  ["hi @ann ⌫⌫", "hi "],
  ["see {link} now", "see [plan](https://a.example) now"],
  ["https://a.exampel⌫⌫le", "https://a.example"],
  ["a | b\n-|-\n1", "| a | b |\n| --- | --- |\n| 1 |  |"],
])("%j is sent as %j, without the flag", (keys, body) => {
  expect(new Typist().type(keys).message).toEqual({ body });
});

test.each([
  "*a* _b_ ~c~ **d** ~~e~~ ***f*** `g`. (*h*), *i*.",
  "**a _b_ c** **a *b*** *`c`* _@ann_ *hi @ann !*",
  "2*3*4, 3~5 or 1~2, _private_name, _config_.yml, __init__, *.test.*, ¯\\_(ツ)_/¯",
  "`a *b* _c_ @ann d` ``a`b``",
  "[a _b_](https://a.example/_c_) <https://b.example> *www.c.example* ann@d.example.",
  "\\@ann \\*a\\*",
  "这是**重要**的",
  "# of users\n\n## Plan\n\n>5\n\n1986. What a year\n\n---\nend",
  "```sql\nselect *a*\n```",
  "```select 1\nfrom a```",
  ">quoted\n> twice",
  "- a\n- b",
])("typing %j gives what the rules for typed text give", (typed) => {
  expect(normalize(parse(new Typist().type(typed).message))).toEqual(normalize(parse(typed)));
});

test.each(["*a*", "`a`", "- ", "1. ", "> ", "## A"])(
  "Backspace takes back what %j did",
  (typed) => {
    const { message } = new Typist().type(`${typed}⌫ b`);
    expect(parse(message)).toEqual([{ kind: "p", children: [`${typed} b`] }]);
  },
);

test.each([
  ["", "*a*\n- b", "**a**\n- b"],
  ["x ", "- 5", "x - 5"],
  ["x", "\na\n", "x\na\n"],
  ["{bold}x ", "y", "**x y**"],
  ["{code}", "*a*", "`*a*`"],
  ["```\n", "*a*\n\n\n- b", "```\n*a*\n\n\n- b\n```"],
  ["```js", "a\nb", "```js\na\nb\n```"],
  ["/deploy ", "*a*", "/deploy \\*a\\*"],
])("after %j, the plain text %j gives %j", (keys, text, body) => {
  expect(toMessage(insertPlainText(new Typist().type(keys).state, text).doc).body).toBe(body);
});

test.each([
  ["example.org/a", "https://example.org/a"],
  [" ann@example.org", "mailto:ann@example.org"],
  ["javascript:alert(1)", undefined],
  ["https://", undefined],
  ["the plan", undefined],
])("the address %j leads to %j", (typed, url) => expect(toLinkUrl(typed)).toBe(url));

// Both sides are described apart from the conversions: each visible character with all that lies
// around it, line by line.
function describeText(text: string, around: readonly string[], formats: readonly string[]): string {
  const look = [
    ...around,
    ...new Set(formats.filter((one) => one !== "span" && one !== "unlinked").sort()),
  ].join("/");
  return text
    .toWellFormed()
    .replace(/[\r\u2028]/g, "\n")
    .replace(/\S/gu, (sign) => `${sign}<${look}>`);
}

function describeDocument(node: Node, around: readonly string[] = []): string {
  const formats = node.marks.map(({ type, attrs }) => attrs.url ?? type.name);
  if (node.isInline) return describeText(node.textContent, around, formats);
  const { name } = node.type;
  let number = node.attrs.start - 1;
  const inside = (name === "line" ? withAddressMarks(node) : node).children.map((child) => {
    number = name === "ol" ? (child.attrs.value ?? number + 1) : 0;
    const item = `${node.attrs.type ?? ""}${number}${child.attrs.isDone ?? ""}`;
    const own =
      child.type.name === "li" ? [name, item] : ["doc", "line", "li"].includes(name) ? [] : [name];
    return describeDocument(child, [...around, ...own]);
  });
  return `${inside.join("")}\n`;
}

function describeTree(
  node: Syntax,
  around: readonly string[] = [],
  formats: string[] = [],
): string {
  if (typeof node === "string") return describeText(node, around, formats);
  const isInline = ["a", "strong", "em", "del", "code", "span"].includes(node.kind);
  const inside = childrenOf(node).map((child) => {
    if (isInline)
      return describeTree(child, around, [...formats, node.kind === "a" ? node.url : node.kind]);
    const own: string[] = ["p", "li", "thead", "tbody"].includes(node.kind) ? [] : [node.kind];
    if (typeof child !== "string" && child.kind === "li")
      own.push(
        `${(node.kind === "ol" && node.numbering) || ""}${child.value ?? 0}${child.isDone ?? ""}`,
      );
    return describeTree(child, [...around, ...own]);
  });
  return inside.join("") + (isInline ? "" : "\n");
}

const writtenLines = (text: string) => text.split("\n").filter((line) => line.trim() !== "");
const seenByReaders = (text: MessageText) =>
  writtenLines(
    parse(text)
      .map((node) => describeTree(node))
      .join(""),
  );

const named = [...Object.keys(KEYS), ...Object.keys(FORMATS), "link", "Left", "Left", "Shift-Left"];
const withoutEmoji = (text: string) => text.replace(/[🎉\r\u2028]/gu, "x");
const steps = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.constantFrom(...named).map((name) => `{${name}}`) },
    { weight: 3, arbitrary: fc.constantFrom("⌫", "\n", "word", " @ann ", " *a*", "\n- ", "\n1. ") },
    { weight: 3, arbitrary: texts(3).map(withoutEmoji) },
    { weight: 1, arbitrary: texts(8).map((text) => ({ pasted: withoutEmoji(text) })) },
    { weight: 1, arbitrary: fc.constantFrom("a|b\n-|-\n1|2", "3. a\n   - b", "a\n---").map(parse) },
  ),
  { maxLength: 40, size: "max" },
);

test("after any keys, readers see what the editor showed, and each chip mentions", () => {
  const property = fc.property(steps, (all) => {
    const typist = new Typist();
    for (const step of all) {
      if (typeof step === "string") typist.type(step);
      else if ("pasted" in step) typist.dispatch(insertPlainText(typist.state, step.pasted));
      else typist.dispatch(insertTree(typist.state, step));
    }
    const { doc } = typist.state;
    doc.check();
    expect(seenByReaders(typist.message)).toEqual(writtenLines(describeDocument(doc)));
    const { people } = namedIn(typist.message, (key) => key === "ann" || undefined);
    expect(people.length).toBeGreaterThanOrEqual(`${doc}`.split("chip").length - 1);
  });
  fc.assert(property, { numRuns: 1_000 });
});

const messages = fc.oneof(
  trees().map(write),
  texts(30).map((body) => ({ body })),
);

test("opening any message and writing it anew changes nothing that readers see", () => {
  const property = fc.property(messages, (text) => {
    const { state, message } = new Typist(text);
    state.doc.check();
    expect(seenByReaders(message)).toEqual(seenByReaders(text));
  });
  fc.assert(property, { numRuns: 1_000 });
});

test.each(["a\n\n\n\nb", "- a\n\n\nb", "> a\n\n> b", "a\n\n---\n\nb"])(
  "%j keeps its empty lines",
  (body) => {
    expect(parse(new Typist({ body, exact: true }).message)).toEqual(parse({ body, exact: true }));
  },
);

test("any draft replaces any other, and a sent message leaves what follows it", () => {
  const property = fc.property(messages, messages, (one, other) => {
    const { state } = new Typist(one);
    const next = toDocument(other);
    expect(replaceDocument(state.tr, next).doc.eq(next)).toBe(true);
    const both = new Transform(next.copy(state.doc.content.append(next.content)));
    expect(removeStart(both, state.doc) && both.doc.eq(next)).toBe(true);
  });
  fc.assert(property);
});
