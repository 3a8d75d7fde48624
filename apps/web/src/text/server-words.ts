// The API speaks English. Those of its sentences that people meet are known by their wording, and
// are shown in the page's language.
import { filledIn, translated } from "./catalogue.ts";
import { locale } from "./locale.ts";

/** Longer ones are none of ours, and matching them could take long. */
const LENGTH_MAX = 400;

let known: readonly { key: string; text: string; pattern: RegExp }[] = [];

/** Only a page in another language than English needs them. */
export async function loadServerTexts(): Promise<void> {
  const { english } = await import("./on-demand/server-texts.ts");
  known = Object.entries(english).map(([key, text]) => {
    const escaped = text.replace(/[.*+?^$()|[\]\\]/g, "\\$&");
    return { key, text, pattern: new RegExp(`^${escaped.replace(/\{(\w+)\}/g, "(?<$1>.+?)")}$`) };
  });
}

/** A sentence that is not known stays as it is. The slot `why` holds another one. */
export function inPageLanguage(words: string): string {
  if (locale.language === "en" || words.length > LENGTH_MAX) return words;
  for (const { key, text, pattern } of known) {
    const match = pattern.exec(words);
    if (match === null) continue;
    const { why, count, ...values } = match.groups ?? {};
    const own = { why: inPageLanguage(why ?? ""), count: Number(count) };
    return filledIn(translated(key, text), { ...values, ...own });
  }
  return words;
}
