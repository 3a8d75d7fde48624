import { expect, test } from "vitest";
import { flawsOf } from "./flaws.ts";

const ENGLISH = "{name} has {count, plural, one {# file} other {# files}}";

test.each([
  ["ja", "{name}: {count}", undefined],
  ["fr", "{name} a {count, plural, one {# fichier} other {# fichiers}}", undefined],
  ["fr", "l'{name} a {count}", /placeholders/],
  ["de", "{Name} hat {count}", /placeholders/],
  ["de", "{name} hat {count", /no ICU message/],
  ["de", " ", /empty/],
  ["pl", "{name}: {count, plural, one {# plik} few {# pliki} other {# pliku}}", /lacks .* "many"/],
  ["ja", "{name}: {count, plural, one {#} other {#}}", /no plural form "one"/],
])("in %s, %s has the flaw %s", (language, text, flaw) => {
  expect(flawsOf(language, ENGLISH, text)).toEqual(flaw ? [expect.stringMatching(flaw)] : []);
});
