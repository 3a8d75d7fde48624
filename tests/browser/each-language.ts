import { type Language, TAGS } from "@parley/languages";
import { test } from "vitest";

/** CI runs English and Arabic, which is written from right to left. `%s` is the language's tag. */
export function testEachLanguage(name: string, run: (language: Language) => Promise<void>): void {
  for (const language of TAGS) {
    const tags = language === "en" || language === "ar" ? [] : ["extra"];
    test(name.replace("%s", language), { tags }, () => run(language));
  }
}
