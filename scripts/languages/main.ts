// Checks the catalogues, and reports what is untranslated, which is no failure. With `--write` it
// renews the English one, and gives the others its order and only its keys. Tags name the languages
// to look at.
import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { type Catalogue, TAGS } from "@parley/languages";
import { englishCatalogue } from "./english.ts";
import { flawsOf } from "./flaws.ts";

const KEYS_SHOWN_MAX = 20;

const { values, positionals } = parseArgs({
  options: { write: { type: "boolean" } },
  allowPositionals: true,
});
const english = await englishCatalogue();
const keys = Object.keys(english);
const flaws: string[] = [];

for (const tag of positionals.length > 0 ? positionals : TAGS) {
  const file = new URL(`../../packages/languages/catalogues/${tag}.json`, import.meta.url);
  const stored: Catalogue = JSON.parse(readFileSync(file, "utf8").replace(/^\ufeff/, ""));
  // A key that begins with @@ is about the file itself.
  const about = Object.keys(stored).filter((key) => key.startsWith("@@"));
  const texts = { ...stored, ...(tag === "en" && english) };
  const kept = Object.fromEntries(
    [...about, ...keys].flatMap((key) => (key in texts ? [[key, texts[key]]] : [])),
  );
  const isOutdated = Object.entries({ ...stored, ...kept }).some(
    ([key]) => stored[key] !== kept[key],
  );
  if (values.write) writeFileSync(file, `${JSON.stringify(kept, null, 2)}\n`);
  else if (isOutdated) flaws.push(`${tag}.json has outdated texts. Run \`npm run generate\`.`);
  for (const [key, source] of Object.entries(english)) {
    for (const flaw of flawsOf(tag, source, texts[key] ?? "").filter(() => key in texts)) {
      flaws.push(`${tag}.json, ${key}: ${flaw}.`);
    }
  }
  const missing = keys.filter((key) => !(key in texts));
  if (missing.length === 0) continue;
  const shown = missing.slice(0, KEYS_SHOWN_MAX).join(", ");
  console.log(`${tag}: ${missing.length} of ${keys.length} texts stay English, such as ${shown}`);
}
for (const flaw of flaws) console.error(flaw);
process.exitCode = flaws.length > 0 ? 1 : 0;
