// The excerpt of a search hit that a list of results shows.
import type { SearchHit, TextRange } from "@parley/protocol";

export interface SnippetPart {
  readonly text: string;
  readonly isMatch: boolean;
}

/** Context before the first match, in UTF-16 code units. */
const LEAD = 40;
const LENGTH = 200;

/** One line around a hit's first match, with `…` where text is omitted. */
export function snippetOf(
  { message, ranges, inPlainText }: SearchHit,
  length = LENGTH,
): readonly SnippetPart[] {
  if (inPlainText) return partsOf(inPlainText.text, inPlainText.ranges, length);
  return partsOf(message?.body ?? "", ranges, length);
}

/** The name of each of a hit's files, likewise. */
export function fileNamesOf({ message, inFiles }: SearchHit): readonly (readonly SnippetPart[])[] {
  return (message?.attachments ?? []).map(({ name }, at) =>
    partsOf(name, inFiles?.files[at]?.ranges ?? [], LENGTH),
  );
}

function partsOf(body: string, ranges: readonly TextRange[], length: number): SnippetPart[] {
  const first = ranges[0]?.start ?? 0;
  const start = first <= LEAD ? 0 : whole(body, wordStart(body, first - LEAD, first));
  const end = whole(body, Math.max(start + length, ranges[0]?.end ?? 0));
  const parts: SnippetPart[] = [];
  const add = (from: number, to: number, isMatch: boolean) => {
    const text = body.slice(from, to).replace(/[\r\n]/g, " ");
    if (text !== "") parts.push({ text, isMatch });
  };
  if (start > 0) parts.push({ text: "…", isMatch: false });
  let at = start;
  for (const range of ranges) {
    if (range.start < at || range.end > end) continue;
    add(at, range.start, false);
    add(range.start, range.end, true);
    at = range.end;
  }
  add(at, end, false);
  if (end < body.length) parts.push({ text: "…", isMatch: false });
  return parts;
}

/** Moves `at` back to the start of its code point. */
function whole(body: string, at: number): number {
  if (at >= body.length) return body.length;
  return at > 0 && /[\udc00-\udfff]/.test(body.charAt(at)) ? at - 1 : at;
}

/** The first word start in the range, or else `from`. */
function wordStart(body: string, from: number, to: number): number {
  const space = body.slice(from, to).search(/\s/);
  return space === -1 ? from : from + space + 1;
}
