// Where a file of the repository is found in the manual.
import { statSync } from "node:fs";
import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../../..");

/** Operators copy these, so the manual carries them as plain text. */
const EXAMPLE = /^(?:deploy\/|config\/[^/]+\.yaml$)/;

export interface Place {
  readonly url: string;
  /** For a file that is copied as it is: its path below `/help/`. */
  readonly copy?: string;
}

/** `source` is relative to the root. Undefined for what the manual lacks, such as source code. */
export function placeOf(source: string): Place | undefined {
  if (source === "docs/README.md") return { url: "/help" };
  if (source === "CHANGELOG.md") return { url: "/help/changelog" };
  const [, page] = /^docs\/(.+)\.md$/.exec(source) ?? [];
  if (page !== undefined) return { url: `/help/${page}` };
  if (!statSync(join(ROOT, source), { throwIfNoEntry: false })?.isFile()) return undefined;
  if (source.startsWith("docs/images/")) return copied(source.slice("docs/".length));
  return EXAMPLE.test(source) ? copied(`files/${source}.txt`) : undefined;
}

function copied(copy: string): Place {
  return { url: `/help/${copy}`, copy };
}
