import { lineOf, linksIn, type MessageText } from "./read.ts";

/**
 * What search and keywords look at: the words that readers see, and where the links lead. Marks
 * split no word of an ordinary body, so that needs no parsing.
 */
export function searchedTextOf(text: MessageText): string {
  if (!text.exact) return text.body;
  const line = lineOf(text);
  const hidden = text.body.includes("](") ? linksIn(text) : [];
  return [line, ...hidden.filter((url) => !line.includes(url))].join(" ");
}
