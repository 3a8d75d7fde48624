import { expect, test } from "vitest";
import { bestLanguage, isolatedIn } from "./index.ts";

test.each([
  [["de-CH"], "de"],
  [["pt-PT", "en"], "pt-BR"],
  [["zh-CN"], "zh-Hans"],
  [["AR_eg"], "ar"],
  [["tlh", "", "fr-CA", "en"], "fr"],
  [["en-GB", "de"], "en"],
  [["tlh", "constructor", "*"], "en"],
  [[], "en"],
])("somebody who wants %j gets %s", (wanted, language) => {
  expect(bestLanguage(wanted)).toBe(language);
});

test("a value is isolated only where directions may mix", () => {
  expect(isolatedIn("de", "ann")).toBe("ann");
  expect(isolatedIn("de", "\u202eann")).toBe("\u2068\u202eann\u2069");
  expect(isolatedIn("ar", "#general")).toBe("\u2068#general\u2069");
});
