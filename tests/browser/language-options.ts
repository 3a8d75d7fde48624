import type { Language } from "@parley/languages";
import type { TestOptions } from "vitest";

/** For a test in each language. CI runs English and Arabic, which is written from right to left. */
export function optionsFor(language: Language): TestOptions {
  return { tags: language === "en" || language === "ar" ? [] : ["extra"] };
}
