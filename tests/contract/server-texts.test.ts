// What the compiler can't check of the servers' texts; see docs/translating.md.
import { readFileSync } from "node:fs";
import { IntlMessageFormat } from "intl-messageformat";
import { expect, test } from "vitest";
import { PUSHED } from "../../apps/web/src/text/releases/0.4.0/pushes.ts";
import { SENT, STORED } from "../../apps/web/src/text/releases/0.4.0/sentences.ts";
import { declaredServerTexts } from "../../scripts/languages/english.ts";
import { findSentences, SERVER_SOURCES } from "./sentences.ts";

/** What 0.4.0 said without an id, and the servers still do. Nothing is ever added to it. */
const RELEASED_LIST = "tests/contract/releases/0.4.0-sentences.json";

const byFile = await declaredServerTexts();
const entries = [...byFile.values()].flatMap((texts) => Object.entries(texts));
const declared = Object.fromEntries(entries);
const placeholders = (text: string) => (text.match(/(?<=\{)\w+(?=\})/g) ?? []).toSorted();

test("a new sentence has an id", () => {
  const released: string[] = JSON.parse(readFileSync(RELEASED_LIST, "utf8"));
  const found = SERVER_SOURCES.flatMap((file) =>
    findSentences(file).map((sentence) => ({ file, sentence })),
  );
  expect(
    found.filter(({ sentence }) => !released.includes(sentence)),
    "Declare these in texts.ts, or use untranslated() if only programmers or operators read them",
  ).toEqual([]);
  const sentences = new Set(found.map(({ sentence }) => sentence));
  expect(
    released.filter((sentence) => !sentences.has(sentence)),
    `Remove these from ${RELEASED_LIST}`,
  ).toEqual([]);
});

test.each([
  ['ensure(isOpen, "the poll is closed", "poll")', ["the poll is closed"]],
  [`new ParleyError("MUTED", \`wait \${n} days\`)`, ["wait {} days"]],
  ['const message = "not yours"; new ParleyError("MUTED", message)', ["not yours"]],
  ['const response = { problem: "The poll is closed." }', ["The poll is closed."]],
  ['ensure(isId(id), untranslated("An id is out of range."))', []],
  ['POLLS.where("ORDER BY id LIMIT ?")', []],
])("that check reads %s", (source, sentences) => {
  expect(findSentences("packages/chat/src/polls.ts", source)).toEqual(sentences);
});

test("each id is declared once, and is used", () => {
  const ids = entries.map(([id]) => id);
  expect(ids.filter((id, at) => ids.indexOf(id) !== at)).toEqual([]);
  const uses = new Set(
    SERVER_SOURCES.flatMap((file) => readFileSync(file, "utf8").match(/\btexts\.\w+/g) ?? []),
  );
  expect(ids.filter((id) => !uses.has(`texts.${id}`))).toEqual([]);
});

test("each text has only plain placeholders, and means the same as an ICU message", () => {
  for (const [id, text] of entries) {
    const values = Object.fromEntries(placeholders(text).map((name) => [name, "x"]));
    const format = new IntlMessageFormat(text, "en", undefined, { ignoreTag: true });
    expect(format.format(values), id).toBe(text.replace(/\{\w+\}/g, "x"));
  }
});

test("a text of 0.4.0 keeps its placeholders, and one that messages hold keeps its wording", () => {
  for (const [id, text] of Object.entries({ ...SENT, ...PUSHED })) {
    expect(placeholders(declared[id] ?? text), id).toEqual(placeholders(text));
  }
  expect(declared).toMatchObject(STORED);
});
