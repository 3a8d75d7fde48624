// Shows the texts of the servers and the importer in the page's language. Each brings its English
// along, so the page holds only the translations.
import type { ServerText } from "@parley/client/browser";
import { filledIn } from "./catalogue.ts";
import { locale } from "./locale.ts";

let released: typeof import("./releases/0.4.0/sentences.ts") | undefined;

/** Only a page in another language than English needs them. */
export async function loadReleasedSentences(): Promise<void> {
  released = await import("./releases/0.4.0/sentences.ts");
}

/** The English, unless the page has a translation that the text's values can fill. */
export function inPageLanguage(text: ServerText): string {
  const { id, values } =
    text.id === "" ? (released?.recogniseSentence(text.english) ?? text) : text;
  const translation = locale.texts[`server.${id}`];
  if (translation === undefined) return text.english;
  const shown = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === "object" ? inPageLanguage(value) : value,
  ]);
  try {
    return filledIn(translation, Object.fromEntries(shown));
  } catch {
    return text.english;
  }
}

/** For what Parley has written into a message or a card. Those have no field for an id. */
export function storedInPageLanguage(english: string): string {
  return inPageLanguage({ id: "", values: {}, english });
}
