// Tells the backslashes that escape a sign from those of a pattern, a formula or a path, as in
// `s/\./,/`, `a\|b` and `\(x\)`. Those are shown. The sign after one is text either way.
import type { StateCore, Token } from "markdown-it";
import { showSigns } from "./signs.ts";

/** So much is looked at on each side, which keeps the time linear (P11). */
const CONTEXT = 64;
/** What a bracket holds in prose. A single letter is a variable. */
const REMARK = /^(?! ?[a-z] ?$)[\p{L}\p{M}\p{N}\s,;:'"/#%@&?-]*$/iu;

export function showNeedlessEscapes({ src, tokens }: StateCore): void {
  if (!src.includes("\\")) return;
  for (const { children } of tokens) if (children) showWithin(children);
}

function showWithin(tokens: readonly Token[]): void {
  let before = "";
  let hasDrive = false;
  let isInFormula = false;
  for (const [at, token] of tokens.entries()) {
    const { type, content, markup } = token;
    if (isEscape(token)) {
      const next = tokens[at + 1];
      const after = showSigns(next?.content ?? "").slice(0, CONTEXT);
      // After `]`, the bracket would begin a link's address.
      if (content === "(") isInFormula = !before.endsWith("]") && !isRemark(next, after);
      const isInPath = hasDrive && endsWithFolder(before) && !/[@<>]/.test(content);
      const isMark = /[()]/.test(content)
        ? !isInFormula
        : isUsuallyEscaped(content, before, after, isEscape(tokens[at - 1]));
      if (content === ")") isInFormula = false;
      if (isInPath || !isMark) Object.assign(token, { type: "text", content: markup });
    }
    const isLineEnd = token.tag === "br";
    hasDrive =
      !isLineEnd && (hasDrive || (type === "text" && /\b[a-z]:\\/i.test(showSigns(content))));
    before = isLineEnd ? "" : (before + (token.content || markup)).slice(-CONTEXT);
  }
}

const isEscape = (token?: Token): boolean =>
  token?.type === "text_special" && token.info === "escape";

/**
 * A folder's name can have spaces, as in `C:\my files\_old`. From the third word on, it needs a
 * capital, a digit or a bracket. So `C:\temp as my\_file` is a path and two more words.
 */
function endsWithFolder(before: string): boolean {
  const [last = "", previous = ""] = showSigns(before).split(" ").reverse();
  return (
    /[a-z\d)]$/i.test(last) && (`${previous}${last}`.includes("\\") || /^[\p{Lu}\d(]/u.test(last))
  );
}

const isRemark = (next: Token | undefined, text: string): boolean =>
  isEscape(next) || REMARK.test(text);

/** Whether the sign could be a mark here, or stands as in prose, where programs escape any. */
function isUsuallyEscaped(
  sign: string,
  before: string,
  after: string,
  followsEscape: boolean,
): boolean {
  if (followsEscape || /[\\`*_~[\]<>&@#$:]/.test(sign)) return true;
  // Within an address or a mention.
  if (/(?:www|@)\S*$/i.test(before) || /^\S*@/.test(after)) return true;
  if (/[-+=|]/.test(sign) && !/\S$/.test(before)) return true;
  if (/[-+=.!]/.test(sign) && /[\p{L}\p{M}\p{N}]$/u.test(before)) return true;
  return /[.!?,]/.test(sign) && /^(?:\s|$)/.test(after);
}
