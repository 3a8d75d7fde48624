// The names of a message's files are searched like further lines of its text.
import { AttachmentList, type SearchHit, type TextRange } from "@parley/protocol";
import { type MessageText, searchedTextOf } from "@parley/protocol/text";

interface WithFiles extends MessageText {
  /** An encoded AttachmentList. */
  readonly attachments: Uint8Array | null;
}

function namesOf({ attachments }: WithFiles): string[] {
  if (attachments === null) return [];
  return AttachmentList.decode(attachments).attachments.map(({ name }) => name);
}

export function withFileNames(message: WithFiles, text = searchedTextOf(message)): string {
  // Indexing is part of what a send costs.
  if (message.attachments === null) return text;
  return [text, ...namesOf(message)].join("\n");
}

/** Sorts ranges of `withFileNames` into those of the text and those of each name. */
export function splitRanges(
  message: WithFiles,
  text: string,
  ranges: readonly TextRange[],
): Pick<SearchHit, "ranges" | "inFiles"> {
  let next = 0;
  const [inBody = [], ...inNames] = [text, ...namesOf(message)].map(({ length }) => {
    const from = next;
    next += length + 1;
    return ranges
      .map(({ start, end }) => ({
        start: Math.max(0, start - from),
        end: Math.min(length, end - from),
      }))
      .filter(({ start, end }) => start < end);
  });
  const files = inNames.map((found) => ({ ranges: found }));
  return { ranges: inBody, inFiles: inNames.flat().length > 0 ? { files } : undefined };
}
