import {
  childrenOf,
  kindOf,
  lineOf,
  type MessageText,
  namedIn,
  normalize,
  parse,
  type Syntax,
  textIn,
  write,
} from "@parley/protocol/text";
import * as fc from "fast-check";
import { closeHistory } from "prosemirror-history";
import type { Node } from "prosemirror-model";
import { type EditorState, Selection, TextSelection, type Transaction } from "prosemirror-state";
import { CellSelection } from "prosemirror-tables";
import { Transform } from "prosemirror-transform";
import type { EditorView } from "prosemirror-view";
import { expect, test } from "vitest";
import { plainTextOf, texts, trees } from "../../../../../../packages/protocol/test/trees.ts";
import { pasteInBox } from "../box-pasting.ts";
import { rememberCopy } from "../copied-message.ts";
import { completeToken, textBeforeCursor } from "../cursor.ts";
import type { Field } from "../field.ts";
import { readClipboard } from "../paste/clipboard.ts";
import { paste } from "../pasting.ts";
import { tokenOf } from "../suggest.ts";
import { trimBody, withoutEmptyParts } from "../trimming.ts";
import { withAddressMarks } from "./addresses.ts";
import { removeStart, replaceDocument } from "./changes.ts";
import { clipboardSerializer, copySlice } from "./copying.ts";
import { decorationsOf } from "./decorations.ts";
import { FORMATS } from "./formats.ts";
import { insertPlainText, insertTree } from "./insert.ts";
import { KEYS } from "./keys.ts";
import { setLink, toLinkUrl } from "./links.ts";
import { TABLE_COMMANDS } from "./on-demand/tables.ts";
import { type PasteOffer, pasteOffers } from "./paste-offers.ts";
import { nodes } from "./schema.ts";
import { toCommandOrDocument, toCommandOrMessage } from "./slash-commands.ts";
import { createState } from "./state.ts";
import { toDocument } from "./to-document.ts";
import { toMessage } from "./to-message.ts";
import { toText } from "./to-text.ts";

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
  readonly field = { editor: this } as unknown as Field;
  readonly readState = () => this.state;

  constructor(text: MessageText = { body: "" }) {
    this.state = createState(toDocument(text), (word) =>
      word.slice(1) === "ann" && word[0] !== "#" ? "@Ann Lee" : undefined,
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

  change(make: (state: EditorState) => Transaction) {
    this.dispatch(make(this.state));
    return true;
  }

  paste(text: string, html = "") {
    return paste({ field: this.field, isExact: false, onText: () => {} }, { text, html });
  }

  get offers() {
    return pasteOffers.getState(this.state)?.map(({ kind }) => kind);
  }

  accept(kind: PasteOffer["kind"]): this {
    const offer = pasteOffers.getState(this.state)?.find((one) => one.kind === kind);
    if (offer) this.dispatch(closeHistory(offer.accept(this.state)));
    return this;
  }

  get message() {
    return toMessage(this.state.doc);
  }

  get chips() {
    return `${this.state.doc}`.split("chip").length - 1;
  }

  get mentions() {
    return namedIn(this.message, (key) => key === "ann" || undefined).people.length;
  }
}

test.each([
  ["> ship on Friday?\n@a", "> ship on Friday?\n\n@ann yes"],
  ["> ship it, @a", "> ship it, \n\n@ann yes"],
  ["> - one\n@a", "> - one\n\n@ann yes"],
  ["> @a", "@ann yes"],
  ["ask @a", "ask @ann yes"],
])("a name that is picked after %j is a mention", (keys, body) => {
  const typist = new Typist().type(keys);
  expect(completeToken(typist.field, "@a", "@ann", "@Ann Lee")).toBe(true);
  expect(typist.type("yes").message).toEqual({ body });
  expect([typist.chips, typist.mentions]).toEqual([1, 1]);
});

test.each([
  ["{bold}Not today ", "**Not today** "],
  ["Pay {bold}todayy{bold}⌫", "Pay **today**"],
  ["*today* ⌫⌫", "**toda**"],
  ["1. a\nc{Left}{Left}\nb", "1. a\n2. b\n3. c"],
  ["1. Mai\n1. Juni", "1. Mai\n1. Juni"],
  ["3. Mai\n1. Juni", "3. Mai\n1. Juni"],
  ["3. Mai\n\n1. Juni", "3. Mai\n1. Juni"],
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
  ["It fails: ```a `b`\n*c*```", "It fails: \n```\na `b`\n*c*\n```"],
  ["See ```sql\na\n```ok", "See \n```sql\na\n```\nok"],
  ["```\ngo\nstop```", "```\ngo\nstop\n```"],
  ["a ```go```b", "a \n```\ngo\n```\nb"],
  ["ab{Left}```c", "a\n```\nc\n```\nb"],
  ["- a ```b", "- a \n  ```\n  b\n  ```"],
  ["> ```b", "> ```\n> b\n> ```"],
  ["a ```⌫ b", "a ``` b"],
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
  expect(normalize(parse(new Typist().type(typed).message))).toEqual(
    normalize(parse({ body: typed })),
  );
});

test.each(["*a*", "`a`", "- ", "1. ", "> ", "## A"])(
  "Backspace takes back what %j did",
  (typed) => {
    const { message } = new Typist().type(`${typed}⌫ b`);
    expect(parse(message)).toEqual([{ kind: "p", children: [`${typed} b`] }]);
  },
);

test.each([
  ["", "*a*\n- b", "\\*a\\*\n\\- b"],
  ["x ", "- 5", "x - 5"],
  ["x", "\na\n", "x\na\n"],
  ["{bold}x ", "y", "**x y**"],
  ["{code}", "*a*", "`*a*`"],
  ["```\n", "*a*\n\n\n- b", "```\n*a*\n\n\n- b\n```"],
  ["a ```", "go\nb", "a \n```\ngo\nb\n```"],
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

/** With empty lines and cells, languages, and each `@` that mentions nobody. */
function structureOf(text: MessageText): string {
  const describe = (node: Syntax): string => {
    if (typeof node === "string") return node.replace(/\s/g, "");
    if (node.kind === "table") {
      const rows = node.children.flatMap(childrenOf).map(childrenOf);
      const length = Math.max(...rows.map((cells) => cells.length));
      const filled = rows.map((cells) =>
        Array.from({ length }, (_, at) => childrenOf(cells[at]).map(describe).join("")),
      );
      return JSON.stringify(filled);
    }
    const inside = node.children.map(describe).join("");
    if (["a", "strong", "em", "del", "code"].includes(node.kind)) return inside;
    return `${node.kind}${node.kind === "pre" ? node.language : ""}{${inside}}`;
  };
  return plainTextOf(text).trim() === "" ? "" : normalize(parse(text)).map(describe).join("");
}

test.each(["| a | ", "--- "])("a last line of %j stays text when its end is trimmed", (line) => {
  const { body, exact } = write([{ kind: "p", children: [`*plain*\n${line}`] }]);
  expect(parse({ body: trimBody(body), exact })).toEqual([
    { kind: "p", children: [`*plain*\n${line.trimEnd()}`] },
  ]);
});

const named = [...Object.keys(KEYS), ...Object.keys(FORMATS), "link", "Left", "Left", "Shift-Left"];
const withoutEmoji = (text: string) => text.replace(/[🎉\r\u2028]/gu, "x");
const steps = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.constantFrom(...named).map((name) => `{${name}}`) },
    {
      weight: 3,
      arbitrary: fc.constantFrom(
        "⌫",
        "\n",
        "word",
        " @ann ",
        "@ann",
        " *a*",
        "\n- ",
        "\n1. ",
        "```",
      ),
    },
    { weight: 3, arbitrary: texts(3).map(withoutEmoji) },
    {
      weight: 1,
      arbitrary: fc.record({
        pasted: texts(8).map(withoutEmoji),
        format: fc.constantFrom("markdown" as const, "code" as const, "table" as const),
      }),
    },
    {
      weight: 1,
      arbitrary: fc
        .constantFrom("a|b\n-|-\n1|2", "3. a\n   - b", "a\n---")
        .map((body) => parse({ body })),
    },
  ),
  { maxLength: 40, size: "max" },
);

test("after any keys, readers see what the editor showed, and the chips are the mentions", async () => {
  const property = fc.property(steps, (all) => {
    const typist = new Typist();
    for (const step of all) {
      if (typeof step === "string") typist.type(step);
      else if ("pasted" in step) {
        typist.dispatch(insertPlainText(typist.state, step.pasted));
        typist.accept(step.format);
      } else typist.dispatch(insertTree(typist.state, step, ""));
      // As in the page, each text reuses parts of the one before.
      toMessage(typist.state.doc);
    }
    const { doc } = typist.state;
    doc.check();
    expect(seenByReaders(typist.message)).toEqual(writtenLines(describeDocument(doc)));
    const trimmed = { ...typist.message, body: trimBody(typist.message.body) };
    expect(structureOf(trimmed)).toEqual(structureOf(typist.message));
    expect(typist.mentions).toBeGreaterThanOrEqual(typist.chips);
    // The name at the cursor may be unfinished, so it becomes a chip only when the cursor goes on.
    const tr = typist.state.tr.insert(doc.content.size, nodes.line.create());
    typist.dispatch(tr.setSelection(Selection.atEnd(tr.doc)));
    expect(typist.chips).toBe(typist.mentions);
  });
  await fc.assert(property, { numRuns: 1_000 });
});

test.each([
  ["a@b.example@ann ", 1],
  ["请＠ann看 @ann--or @ann... ", 3],
  ["a{bold}@ann{bold}e ", 1],
  ["https://a.example/@ann a@ann @anne @ann/sdk ", 0],
  ["@ann {quote}", 0],
])("%j has %i chips and mentions", (keys, count) => {
  const { chips, mentions } = new Typist().type(keys);
  expect([chips, mentions]).toEqual([count, count]);
});

const messages = fc.oneof(
  trees().map(write),
  texts(30).map((body) => ({ body })),
);

test("opening any message and writing it anew changes nothing that readers see", async () => {
  const property = fc.property(messages, (text) => {
    const { state, message } = new Typist(text);
    state.doc.check();
    expect(seenByReaders(message)).toEqual(seenByReaders(text));
    expect(structureOf(message)).toEqual(structureOf(text));
  });
  await fc.assert(property, { numRuns: 1_000 });
});

test.each(["a\n\n\n\nb", "- a\n\n\nb", "> a\n\n> b", "a\n\n---\n\nb"])(
  "%j keeps its empty lines",
  (body) => {
    expect(parse(new Typist({ body, exact: true }).message)).toEqual(parse({ body, exact: true }));
  },
);

test.each(["a\n` `\nb", "a\n[ ](https://a.example/)\nb"])("%j has no empty line", (body) => {
  expect(parse(new Typist({ body, exact: true }).message)).toEqual(parse({ body, exact: true }));
});

test.each([
  "**@ann**www.a.example",
  "a@b.example:@ann",
  "@ann and @ann, see <https://a.example/>!",
])("the chips in %j change no link", (body) => {
  expect(parse(new Typist({ body, exact: true }).message)).toEqual(parse({ body, exact: true }));
});

test("any draft replaces any other, and a sent message leaves what follows it", async () => {
  const property = fc.property(messages, messages, (one, other) => {
    const { state } = new Typist(one);
    const next = toDocument(other);
    expect(replaceDocument(state.tr, next).doc.eq(next)).toBe(true);
    const both = new Transform(next.copy(state.doc.content.append(next.content)));
    expect(removeStart(both, state.doc) && both.doc.eq(next)).toBe(true);
  });
  await fc.assert(property);
});

const asCode = (text: string) => `<div style="font-family:monospace;white-space:pre">${text}</div>`;

test("whole lines from a code editor stay lines", async () => {
  const typist = new Typist();
  for (const line of ["DELETE -- old", "WHERE id"]) await typist.paste(`${line}\r\n`, asCode(line));
  expect(typist.message.body).toBe("`DELETE -- old`\n`WHERE id`\n");
});

test("a paste between two words keeps its words, numbers and line ends, in either field", async () => {
  const edge = fc.constantFrom("", " ", "\n", " \n", "\n\n");
  const content = fc.constantFrom(
    ["40", "<b>40</b>"],
    ["40", "<span>40</span>"],
    ["4035", "<s>40</s>35"],
    ["*a*", "<p>*a*</p>"],
    ["a\n- b", "<p>a<br>- b</p>"],
    ["a # b", asCode("a # b")],
    ["a\nb", asCode("a\nb")],
    ["7. a\n8. b", "<ol start=7><li>a<li>b</ol>"],
    ["7. a\n8. b", ""],
    ["a\tb\nc\td", "<table><tr><td>a<td>b<tr><td>c<td>d</table>"],
  );
  const place = fc.constantFrom("", "- ", "1. ", "> ", "x|y\n-|-\n");
  const property = fc.property(
    place,
    edge,
    content,
    edge,
    async (keys, before, [words, html], after) => {
      fc.pre(!(keys.includes("|") && words.includes("\t")));
      const text = before + words + after;
      const typist = new Typist().type(`${keys}LR{Left}`);
      await typist.paste(text, html);
      const now = { text: `${keys}LR`, from: keys.length + 1, to: keys.length + 1 };
      const tree = html ? readClipboard({ text, html }).tree : undefined;
      const inBoxes = [false, true].map((isExact) => {
        const { from, to, insert, exact } = pasteInBox(now, isExact, text, tree);
        return { body: now.text.slice(0, from) + insert + now.text.slice(to), exact };
      });
      for (const sent of [typist.message, ...inBoxes]) {
        const line = lineOf(sent).replace(/[~“”]/g, "");
        // In a list, each pasted line gets a marker.
        const marker = keys === "- " ? /• /g : keys === "1. " ? /[23]\. /g : "";
        expect(line.replace(marker, "")).toContain(words.replace(/\s/g, " "));
        const [, left, right] = /L(\s*).*?(\s*)R/s.exec(plainTextOf(sent)) ?? [];
        if (before) expect(left).toMatch(before === " " ? /\s/ : /\n/);
        if (after) expect(right).toMatch(after === " " ? /\s/ : /\n/);
        if (!text.includes("\n")) expect(plainTextOf(sent)).toContain(`L${text}R`);
      }
    },
  );
  await fc.assert(property, { numRuns: 1_000 });
});

test.each([
  ["{bold}/dm ann a secret", "/dm ann **a secret**"],
  ["\n/dm @ann, @bob hi{Mod-a}{italic}", "/dm @ann, @bob _hi_"],
  ["{code} {code}\n/dm ann a secret", "/dm ann a secret"],
  ["/d{bold}m ann{bold} hi", "/dm ann hi"],
  ["{bold}/deploy *a* b", "/deploy *a* b"],
  ["{bold}/help", "/help"],
  ["/help ", "/help "],
  ["{code}/help", "`/help`"],
  ["{bold}/etc/hosts", "**/etc/hosts**"],
])("in the composer, %j gives %j", (keys, body) => {
  expect(toCommandOrMessage(new Typist().type(keys).state.doc)).toEqual({ body });
});

test("commands are offered only where they would run", () => {
  const tokenAfter = (keys: string) => tokenOf(textBeforeCursor(new Typist().type(keys).field));
  expect(["{bold}/d", "- /d", "> /d", "- @a"].map(tokenAfter)).toEqual(["/d", "", "", "@a"]);
});

test("a command's arguments stay as they are, when pasted and when opened again", async () => {
  const property = fc.property(texts(8).map(withoutEmoji), async (text) => {
    const typist = new Typist().type("/deploy ");
    await typist.paste(text, asCode(text));
    const command = { body: `/deploy ${text}` };
    expect(toCommandOrMessage(typist.state.doc)).toEqual(command);
    expect(toCommandOrMessage(toCommandOrDocument(command))).toEqual(command);
  });
  await fc.assert(property);
});

const SCRIPT = "# Deploy\nsteps:\n* name: *a* @ann\n  run: `b`\n\n\n> c";

test.each([SCRIPT, "- a\n  b", "> a", "a\tb\nc\td", "# All\nall:\n\tcc *a*"])(
  "pasted and made a block of code, %j keeps every sign",
  async (text) => {
    const typist = new Typist();
    await typist.paste(text);
    expect(plainTextOf(typist.type("{Mod-a}{codeBlock}").message).trimEnd()).toBe(text);
  },
);

test("plain text arrives with every character", async () => {
  const pasted = fc.oneof(fc.constantFrom(SCRIPT, "- 5 °C", "> 50 %"), texts(20).map(withoutEmoji));
  const property = fc.property(pasted, async (text) => {
    const typist = new Typist();
    await typist.paste(text);
    // A paste that is only an address may become one link, which shows and leads to all of it.
    const linked = text.replace(/(?<=^\s*)https?:\/\/\S+(?=\s*$)/, "[$&]($&)");
    expect(toText(typist.state.doc.content, "typed")).toBeOneOf([text, linked]);
    const tree = parse(typist.message);
    expect(tree.filter((block) => kindOf(block) !== "p")).toEqual([]);
    expect(writtenLines(tree.map(textIn).join("\n"))).toEqual(writtenLines(text.toWellFormed()));
  });
  await fc.assert(property, { numRuns: 500, examples: [["https://a.example**1"]] });
});

test.each([
  ["", "Hi Ann,\n\nsee https://a.example, 2*3*4.", []],
  ["", "- 5 °C", ["markdown"]],
  ["x ", "- 5 °C", []],
  ["", SCRIPT, ["markdown", "code"]],
  ["", "if (a) {\n  b();\n}", ["code"]],
  ["", "a\tb\n\t1", ["code"]],
  ["", "a\tb\n1\t\n", ["table", "code"]],
  ["```", "*a*", []],
  ["/deploy ", "*a*", []],
])("after %j, a paste of %j offers %j, until one types on", async (keys, text, kinds) => {
  const typist = new Typist().type(keys);
  await typist.paste(text);
  expect(typist.type("{Left}").offers).toEqual(kinds);
  expect(typist.type("x").offers).toEqual([]);
});

test.each([
  ["", "@ann *a*\n- b", "markdown", "@ann **a**\n- b!"],
  ["LR{Left}", " _a_ ", "markdown", "L _a_ !R"],
  ["", "Join<https://a.org> now", "markdown", "Join https://a.org now!"],
  ["See:", "# A\n`b`\n", "code", "See:\n```\n# A\n`b`\n```\n!"],
  ["", "\tb\n1\t\n", "table", "|  | b |\n| --- | --- |\n| 1 |  |\n\n!"],
] as const)("after %j, %j is formatted as %s on request", async (keys, text, kind, body) => {
  const typist = new Typist().type(keys);
  await typist.paste(text);
  const plain = typist.message;
  expect(typist.accept(kind).offers).toEqual([]);
  expect(typist.type("{Mod-z}").message).toEqual(plain);
  expect(typist.type("{Mod-y}!").message.body).toBe(body);
});

test("a block of code keeps the markers of what was typed", () => {
  const { message } = new Typist().type("3. `a`\n{Tab}b{Mod-a}{codeBlock}");
  expect(message.body).toBe("```\n3. `a`\n   1. b\n```");
});

test.each([1, 400])("a file has the signs of two pastes of %i scripts", async (count) => {
  const text = `${SCRIPT}\nend\n`.repeat(count);
  const typist = new Typist();
  await typist.paste(text);
  await typist.paste(text);
  expect(toText(typist.state.doc.content, "typed")).toBe(text + text);
});

test("P11: text that is too large for a table stays in one cell", async () => {
  const typist = new Typist().type("x|y\n-|-\n");
  await typist.paste(`${"a\t".repeat(60)}${"\nb".repeat(60)}`);
  expect(typist.state.doc.child(0).childCount).toBe(2);
});

test("trimming keeps a table's empty corners", () => {
  expect(["\n\ta\nb\t\n", "a \n", " \t\n"].map(trimBody)).toEqual(["\ta\nb\t", "a", ""]);
});

test.each([
  ["Hi\n\n\nBye", { body: "Hi\n\nBye" }],
  ["- a\n", { body: "- a" }],
  ["- a\n{Tab}", { body: "- a" }],
  ["a\n\n\nb{italic}c", { body: "a\n\n\nb__c__", exact: true }],
])("for servers of 0.4.0, %j gives %j", (keys, text) => {
  expect(withoutEmptyParts(new Typist().type(keys).message)).toEqual(text);
});

test.each([
  ["> 100", "", "x\ty\n> 100\t", []],
  ["- 5", "<b>other</b>", "x\ty\n- 5\t", ["formatting"]],
  ["a", "<ul><li>a</ul>", "x\ty\n• a\t", ["formatting"]],
  ["a\tb\tc\nd\te\tf\n", "", "x\ty\t\na\tb\tc\nd\te\tf", []],
  ["10\n\n30\n", "", "x\ty\n10\t\n\t\n30\t", []],
  ["10\n\n30", "<table><tr><td>10<tr><td><tr><td>30</table>", "x\ty\n10\t\n\t\n30\t", []],
  ['a\n"b\n""c"""\t5"\t*d*', "", 'x\ty\t\na\t\t\nb\n"c"\t5"\t*d*', []],
])("a cell takes %j", async (text, html, cells, leftOut) => {
  const typist = new Typist().type("x|y\n-|-\n");
  expect(await typist.paste(text, html)).toEqual(leftOut);
  expect(plainTextOf(typist.message)).toBe(cells);
  expect(seenByReaders(typist.message)).toEqual(writtenLines(describeDocument(typist.state.doc)));
});

test("copied cells fill selected cells, and those beyond", async () => {
  const typist = new Typist({ body: "a|b\n-|-\nc|d" });
  typist.change(({ tr, doc }) => tr.setSelection(CellSelection.create(doc, 2, 19)));
  const { selection } = typist.state;
  typist.change(({ tr, doc }) => tr.setSelection(CellSelection.create(doc, 7, 19)));
  await typist.paste(copySlice(selection.content(), selection.$from), "<table data-pm-slice>");
  expect(plainTextOf(typist.message)).toBe("a\ta\tb\nc\tc\td");
});

test.each(["1. a\n\n", "1. a\n", "1. a", "1. "])(
  "after %j, a pasted list keeps its numbers",
  async (keys) => {
    const typist = new Typist().type(keys);
    await typist.paste("g\nh", "<ol start=7><li>g<li>h</ol>");
    expect(lineOf(typist.message)).toContain("7. g 8. h");
  },
);

function toHtml(node: Node): string {
  const render = (spec: unknown, inside: string): string => {
    if (!Array.isArray(spec)) return spec === 0 ? inside : `${spec}`;
    const [tag, ...rest] = spec;
    const attributes = Object.entries(rest[0]?.constructor === Object ? rest.shift() : {})
      .filter(([, value]) => value !== null && value !== undefined)
      .map(([name, value]) => ` ${name}="${value}"`);
    return `<${tag}${attributes.join("")}>${rest.map((one) => render(one, inside)).join("")}</${tag}>`;
  };
  const { nodes, marks } = clipboardSerializer;
  return node.marks.reduceRight(
    (inside, mark) => render(marks[mark.type.name]?.(mark, true), inside),
    node.text ?? render(nodes[node.type.name]?.(node) ?? 0, node.children.map(toHtml).join("")),
  );
}

test("a copied draft keeps its structure as plain text, and in another tab", async () => {
  const body = "3. **a** @ann [b](https://b.example).\n\n- [x] c\n- [ ] d\n\n> e\n\nf|g\n-|-\nh|i";
  const { state, message } = new Typist({ body }).type("{Mod-a}");
  const text = copySlice(state.selection.content(), state.selection.$from);
  expect(text).toBe("3. a @ann b <https://b.example>.\n- [x] c\n- [ ] d\n> e\nf\tg\nh\ti\n");
  const other = new Typist();
  expect(await other.paste(text, toHtml(state.doc))).toEqual([]);
  expect(other.message).toEqual(message);
});

test.each([
  [1, "c"],
  [3, "2. b\n3. c"],
])("the last %i places of a list are copied as %j", (count, text) => {
  const { selection } = new Typist().type(`1. a\nb\nc${"{Shift-Left}".repeat(count)}`).state;
  expect(copySlice(selection.content(), selection.$from)).toBe(text);
});

test.each([{ body: "~~40~~35 \\*a\\*", exact: true }, { body: "**a**\n- b" }])(
  "the copied text of %j pastes as that message",
  async (message) => {
    const typist = new Typist();
    await typist.paste(rememberCopy(message));
    expect(typist.message).toEqual(message);
  },
);

test("plain text keeps its signs in an exact box, whose flag goes with its text", () => {
  const text = String.raw`\\server\share __init__ www.a.example`;
  const now = { text: "~~40~~35\n\n", from: 10, to: 10 };
  const { insert: body, exact } = pasteInBox(now, true, text);
  expect(parse({ body, exact }).slice(1)).toEqual(parse({ body: text }));
  expect(pasteInBox({ ...now, from: 0 }, true, text)).toMatchObject({ insert: text, exact: false });
});

const selectBack = (count: number) => "{Shift-Left}".repeat(count);

test.each([
  ["[a.org/12](https://a.org/12)", "{Left}9", "[a.org/192](https://a.org/192)"],
  ["[a.org/12](http://www.a.org/12)", "⌫34, ok", "[a.org/134](http://www.a.org/134), ok"],
  ["[a.org](https://a.org/)", "⌫⌫⌫net", "[a.net](https://a.net)"],
  ["[a.org](https://a.org/)", "⌫⌫⌫", "a."],
  ["Join<https://a.org/12>", "{Left}9", "Join<https://a.org/192>"],
  ["[a.md](https://a.org/a.md)", "⌫⌫txt", "[a.txt](https://a.org/a.md)"],
  ["the [dcos](https://a.org)", `${selectBack(4)}docs. Go`, "the [docs](https://a.org). Go"],
  ["[dcos](https://a.org)", `${selectBack(3)}ocs`, "[docs](https://a.org)"],
  ["[doca](https://a.org)", "⌫s now", "[docs](https://a.org) now"],
  ["[xo](https://a.org)", "{Left}⌫g", "[go](https://a.org)"],
  ["[a b](https://a.org)", `${selectBack(3)}my plan is`, "[my plan](https://a.org) is"],
  ["[a](https://a.org)", `${selectBack(1)}https://b.org`, "https://b.org"],
  ["[a](https://a.org)", " ⌫b", "[a](https://a.org)b"],
  ["[a](https://a.org)", "⌫b", "b"],
  ["[a](https://a.org)", "{Mod-a}b", "b"],
  ["[a.org/12](https://a.org/12)", "{Left}9{Mod-z}", "[a.org/12](https://a.org/12)"],
])("the link in %j, corrected with %j, is %j", (body, keys, corrected) => {
  expect(parse(new Typist({ body }).type(keys).message)).toEqual(parse({ body: corrected }));
});

test.each([
  ["", "ab", "⌫", "a"],
  ["", "*a*", "{Mod-z}", ""],
  ["", "Code: *a9X*", `${selectBack(5)}{code}`, "Code: `*a9X*`"],
  ["{numberedList}", "a\nb\n\nc", "!", "1. a\n2. b\n3. c!"],
  ["- [x] LR{Left}", "a\nb", "!", "- [x] La\n- [ ] b!R"],
  ["- a\n{Tab}", "\nb\nc", "", "- a\n  - b\n  - c"],
])("%j, a paste of %j and %j give %j", async (before, text, after, body) => {
  const typist = new Typist().type(before);
  await typist.paste(text);
  expect(typist.type(after).message.body).toBe(body);
});

test("paragraphs of a page and lines of a draft become items of a list", async () => {
  const typist = new Typist().type("- ");
  await typist.paste("a\n\nb", "<p>a</p><p><b>b</b></p>");
  const { selection } = new Typist().type("c\nd{Mod-a}").state;
  const copied = copySlice(selection.content(), selection.$from);
  await typist.type("\n").paste(copied, "<div data-pm-slice>");
  expect(typist.message.body).toBe("- a\n- **b**\n- c\n- d");
});

test("the first undo gives typed marks back, and the second removes them", () => {
  const typist = new Typist({ body: "please" }).type(" *now*{Mod-z}");
  expect(plainTextOf(typist.message)).toBe("please *now*");
  expect(typist.type("{Mod-z}").state.doc.textContent).not.toContain("now");
});

test.each([
  ["addRowAfter", "a\tb\n1\t\nn\t"],
  ["addColumnAfter", "a\t\tb\n1\tn\t"],
] as const)("%s moves the cursor to a new cell", (name, cells) => {
  const typist = new Typist().type("a|b\n-|-\n1");
  TABLE_COMMANDS[name](typist.state, typist.dispatch);
  expect(plainTextOf(typist.type("n").message)).toBe(cells);
});

test.each(["@an hi{Left}{Left}{Left}n", "@ann hi{Mod-a}{code}{code}"])(
  "after %j, the name becomes a chip when the cursor leaves it",
  (keys) => {
    const typist = new Typist().type(keys);
    expect(typist.chips).toBe(0);
    typist.change(({ tr, doc }) => tr.setSelection(Selection.atEnd(doc)));
    expect(typist.chips).toBe(1);
  },
);

test.each(["ltr", "rtl"])("on an %s page, a list states the direction that aligns it", (page) => {
  const doc = toDocument({ body: "1. مرحبا بكم جميعا\n2. API" });
  expect(decorationsOf(doc, page).find(0, 0)).toMatchObject([{ type: { attrs: { dir: "rtl" } } }]);
});

test.each(["costs ~$5-~$10 a month", "*/5,*/10 job"])("%s is sent as it was typed", (text) => {
  expect(new Typist().type(text).message).toEqual({ body: text });
});

test.each(["Q3報告.pdf", "資料（2024）.pdf"])(
  "a pasted address links to all of %s",
  async (file) => {
    const url = `https://example.org/docs/${file}`;
    const typist = new Typist();
    await typist.paste(url);
    expect(parse(typist.message)).toEqual([
      { kind: "p", children: [{ kind: "a", url, children: [url] }] },
    ]);
  },
);

test.each(["doc请@张三看一下", "文档，请确认"])(
  "the pasted sentence %s is no link",
  async (end) => {
    const body = `https://example.org/${end}`;
    const typist = new Typist();
    await typist.paste(body);
    expect(typist.message).toEqual({ body });
  },
);
