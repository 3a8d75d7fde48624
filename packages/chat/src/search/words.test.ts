import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { findPhrases } from "./phrases.ts";
import { placesOf, wordsOf } from "./words.ts";

const PIECES = [
  ..."Łódź Straße ẞ ΌΛΟΥΣ τῷ Ещё за́мок м'ята مُحَمَّد שָׁלוֹם हिन्दी Nẵng İı ½ ﷺ ™ 𝅘𝅥 👩‍🚀 PLT-3699".split(
    " ",
  ),
  ..."上海 コーヒー がぱ ｶﾞ น้ำ ខ្មែរ 파일 ㅠㅠ 。 _ ʼ ' ’ ´ \u200c \u200d \xad".split(" "),
  " ",
];
/** Words of many scripts among signs, and any other characters that there are. */
const texts = fc
  .array(
    fc.oneof(
      fc.constantFrom(...PIECES),
      fc.string({ unit: "binary", maxLength: 3 }).filter((text) => text.isWellFormed()),
    ),
    { maxLength: 8 },
  )
  .map((parts) => parts.join(""));

test("a text has the same words however it is composed and in capitals", async () => {
  await fc.assert(
    fc.property(texts, fc.constantFrom("NFC", "NFD"), (text, form) => {
      expect(wordsOf(text.normalize(form))).toBe(wordsOf(text));
      // What they are made of already is left as it is.
      expect(wordsOf(wordsOf(text))).toBe(wordsOf(text));
    }),
  );
  for (const text of ["Łódź Straße", "Ещё раз", "όλους", "İstanbul", "þór"]) {
    expect(wordsOf(text.toUpperCase())).toBe(wordsOf(text));
  }
});

test("each word of a text is found in it, there where it stands", async () => {
  await fc.assert(
    fc.property(texts, (text) => {
      const words = wordsOf(text).split(/[ ']/).filter(Boolean);
      const places = placesOf(text);
      expect(places).toHaveLength(words.length);
      for (const [at, word] of words.entries()) {
        const { start = 0, end = 0 } = places[at] ?? {};
        expect(wordsOf(text.slice(start, end)).split(" ")).toContain(word);
        const found = findPhrases(text, [{ words: word, isBegun: false }]) ?? [];
        expect(found.some((range) => range.start <= start && end <= range.end)).toBe(true);
      }
    }),
  );
});

test("what is shown as found are the letters of the text, in one piece where they touch", () => {
  const shown = (text: string, ...words: string[]) =>
    findPhrases(
      text,
      words.map((each) => ({ words: wordsOf(each), isBegun: true })),
    )?.map(({ start, end }) => text.slice(start, end));
  expect(shown("👍 Kraków – Łódz\u0301!", "lodz", "KRA")).toEqual(["Kraków", "Łódz\u0301"]);
  expect(shown("我家在上海东边。上海", "上海", "海东")).toEqual(["上海东", "上海"]);
  expect(shown("ﾊﾟﾊﾟ 파일을".normalize("NFD"), "パ", "파일")).toEqual([
    "ﾊﾟﾊﾟ",
    "파일".normalize("NFD"),
  ]);
  expect(shown("a b", "a", "c")).toBeUndefined();
  expect(shown("½ l’école, don't, dont", "dont", "ecole")).toEqual(["école", "don't", "dont"]);
});

test.for([
  ["marks out of order", `a${"\u0301".repeat(3_999)}${"\u0316".repeat(3_999)}`],
  ["letters that become marks", `a${"\u0301\uff9e".repeat(3_000)}`],
  ["a sign for a whole sentence", "\ufdfa".repeat(5_400)],
  ["thousands of words", "я ".repeat(5_400)],
] as const)("P11: finding a word among %s takes linear work", ([, text]) => {
  const normalize = vi.spyOn(String.prototype, "normalize");
  onTestFinished(() => normalize.mockRestore());
  expect(findPhrases(`${text} x`, [{ words: "x", isBegun: false }])).toHaveLength(1);
  const results = normalize.mock.results.map(({ value }) => value as string);
  const whole = normalize.mock.calls.filter(([form]) => form === "NFKC");
  expect(whole.length).toBeLessThanOrEqual(2);
  expect(results.join("")).not.toMatch(/\p{M}{31}/u);
  expect(results.join("").length).toBeLessThan(8 * Buffer.byteLength(text));
});
