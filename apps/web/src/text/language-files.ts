// A language's files are fetched only by those who use it. The build makes them; see
// `apps/web/language-plugin.ts`.
import type { Language } from "@parley/languages";

type Kind = "texts" | "emoji";

/** Undefined if the language has no such file. */
export async function languageFile<Content>(
  language: Language,
  kind: Kind,
): Promise<Content | undefined> {
  const paths: Readonly<Record<string, string>> = JSON.parse("__PARLEY_LANGUAGE_FILES__");
  const path = paths[`${language} ${kind}`];
  if (path === undefined) return undefined;
  const answer = await fetch(path);
  if (!answer.ok) throw new TypeError(`${path} answers ${answer.status}`);
  return await answer.json();
}
