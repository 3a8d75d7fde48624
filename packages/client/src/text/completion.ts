// Completion of `@na` to a member, and of `:ta` to an emoji.

export interface Completable {
  readonly kind: "member" | "emoji";
  /** Where the `@` or the `:` is. */
  readonly from: number;
  /** The cursor. */
  readonly to: number;
  /** The text after the `@` or `:`, in lower case. */
  readonly begun: string;
}

/** Not inside a word, unless its script has no capitals, and so perhaps no spaces. */
const MEMBER = /(?<![\p{LC}\p{N}\\])[@＠]([\p{L}\p{N}_.-]{0,64})$/u;
/** Needs two characters, so that `:)` and `:D` are left alone. So is `10:30`. */
const EMOJI = /(?:^|[\s(]):([\p{L}\p{N}_+-]{2,32})$/u;
/** Longer than either pattern can match. */
const LOOKED_AT = 80;

/** The mention or shortcode that ends at the cursor, if any. */
export function completableAt(text: string, cursor: number): Completable | undefined {
  const before = text.slice(Math.max(0, cursor - LOOKED_AT), cursor);
  const member = MEMBER.exec(before)?.[1];
  const begun = member ?? EMOJI.exec(before)?.[1];
  if (begun === undefined) return undefined;
  return {
    kind: member === undefined ? "emoji" : "member",
    from: cursor - begun.length - 1,
    to: cursor,
    begun: begun.toLowerCase(),
  };
}

export interface Completed {
  readonly text: string;
  readonly cursor: number;
}

/** Replaces the partial word with `word` and a space. */
export function completed(text: string, { from, to }: Completable, word: string): Completed {
  const put = `${word} `;
  const rest = text.slice(to).replace(/^ /, "");
  return { text: text.slice(0, from) + put + rest, cursor: from + put.length };
}

const SHOWN_MAX = 8;

/** Prefix matches first. Empty if the only match is fully typed, so that Enter sends. */
export function candidates(names: readonly string[], begun: string): readonly string[] {
  const starts = names.filter((name) => name.toLowerCase().startsWith(begun));
  const inside = names.filter((name) => name.toLowerCase().indexOf(begun) > 0);
  const found = [...starts, ...inside];
  const isWritten = found.length === 1 && found[0]?.toLowerCase() === begun;
  return isWritten ? [] : found.slice(0, SHOWN_MAX);
}
