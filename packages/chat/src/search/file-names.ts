// The names of a message's files are searched like further lines of its text.
import { AttachmentList, type SearchHit, type TextRange } from "@parley/protocol";

interface WithFiles {
  readonly body: string;
  /** An encoded AttachmentList. */
  readonly attachments: Uint8Array | null;
}

function namesOf({ attachments }: WithFiles): string[] {
  if (attachments === null) return [];
  return AttachmentList.decode(attachments).attachments.map(({ name }) => name);
}

export function withFileNames(message: WithFiles): string {
  // Indexing is part of what a send costs.
  if (message.attachments === null) return message.body;
  return [message.body, ...namesOf(message)].join("\n");
}

/** Sorts ranges of `withFileNames` into those of the body and those of each name. */
export function splitRanges(
  message: WithFiles,
  ranges: readonly TextRange[],
): Pick<SearchHit, "ranges" | "inFiles"> {
  let next = 0;
  const [inBody = [], ...inNames] = [message.body, ...namesOf(message)].map(({ length }) => {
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
