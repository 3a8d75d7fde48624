// Reads a catalogue on a server, when somebody first needs that language.
import { readFileSync } from "node:fs";
import type { Catalogue, Language } from "./index.ts";

const read = new Map<Language, Catalogue>();

export function catalogueOf(language: Language): Catalogue {
  const file = new URL(`../catalogues/${language}.json`, import.meta.url);
  const catalogue = read.get(language) ?? JSON.parse(readFileSync(file, "utf8"));
  read.set(language, catalogue);
  return catalogue;
}
