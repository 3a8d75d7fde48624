// Errors travel through the page as sentences. This remembers which of them have a section in the
// manual, so that whatever shows one can link to it.

/** Write it as one literal: tests/contract/links.test.ts finds those, and follows them. */
export type HelpPath = "/help" | `/help/${string}`;

/** A sentence may hold a name, so there is no fixed number of them. */
const SENTENCES_MAX = 50;
const sections = new Map<string, HelpPath>();

/** Errors may share a sentence. The latest one decides, also if it has no `path`. */
export function rememberHelp(sentence: string, path: HelpPath | undefined): void {
  if (path === undefined) return void sections.delete(sentence);
  sections.set(sentence, path);
  const [oldest = ""] = sections.keys();
  if (sections.size > SENTENCES_MAX) sections.delete(oldest);
}

/** `text` may quote the sentence, as in "Not sent: …". */
export function helpFor(text: string): HelpPath | undefined {
  return [...sections].find(([sentence]) => text.includes(sentence))?.[1];
}
