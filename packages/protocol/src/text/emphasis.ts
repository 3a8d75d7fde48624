// The one rule for `*`, `_` and `~` in text that is converted: they are marks only at the edges of
// a phrase. A converter drops its source, so a doubtful one stays text. A notation may allow less,
// but never more. Each run is judged by a bounded part of the text, so the time is linear (P11).
import { standsBetweenTerms, UNSPACED } from "./inline.ts";

export interface Roles {
  readonly canOpen: boolean;
  readonly canClose: boolean;
}

/** A run of one sign, with the text on both sides. */
interface Run {
  readonly marks: string;
  readonly before: string;
  readonly after: string;
  /** The letter or digit that touches it, or "". */
  readonly letterBefore: string;
  readonly letterAfter: string;
}

const CONTEXT = 64;
/** Holds a letter with its accents. */
const NEAR = 4;
const DIGIT = /\p{N}/u;
const ENDS_TERM = /^[,;\p{Pe}]/u;

/** What the run of one sign from `start` to before `end` may do. */
export function rolesOfMarks(text: string, start: number, end: number): Roles {
  // No format needs as many, and they mask digits.
  if (text.startsWith("****", start)) return { canOpen: false, canClose: false };
  const run = runAt(text, start, end);
  return {
    canOpen: (run.letterBefore === "" || opensWithinWord(run)) && beginsPhrase(run),
    canClose: canClose(run),
  };
}

function runAt(text: string, start: number, end: number): Run {
  const marks = text.slice(start, end);
  const before = text.slice(Math.max(0, start - CONTEXT), start);
  const after = text.slice(end, end + CONTEXT);
  const letterBefore = /\p{L}\p{M}*$|\p{N}$/u.exec(before.slice(-NEAR))?.[0] ?? "";
  const letterAfter = /^[\p{L}\p{N}]/u.exec(after)?.[0] ?? "";
  return { marks, before, after, letterBefore, letterAfter };
}

function canClose(run: Run): boolean {
  return (run.letterAfter === "" || closesWithinWord(run)) && endsPhrase(run);
}

/** Double marks may format a part of a word, unless they are a power or stand for letters. */
function opensWithinWord(run: Run): boolean {
  const { marks, after, letterBefore, letterAfter } = run;
  if (marks.length === 1)
    return UNSPACED.test(letterBefore) && !isProduct(run) && !multipliesAmount(run);
  if (marks[0] !== "*" || UNSPACED.test(letterBefore + letterAfter)) return true;
  const isClosedSoon = /^(?:[\p{L}\p{M}]+\*\*|[^*]*[\p{L}\p{N}:!?]\*{2,3}(?![*\p{L}\p{N}]))/u.test(
    after,
  );
  return isClosedSoon && !DIGIT.test(letterAfter);
}

/** A single mark may end a word's first part, as in `*green*houses`. */
function closesWithinWord(run: Run): boolean {
  const { marks, before, letterBefore, letterAfter } = run;
  if (marks.length > 1) {
    if (marks[0] !== "*" || UNSPACED.test(letterBefore + letterAfter)) return true;
    if (letterBefore !== "" && DIGIT.test(letterAfter)) return false;
    return /$(?<=^[^*]*|\*\*[\p{L}\p{M}]+|(?<![*\p{L}\p{N}])\*{2,3}[^*]+)/u.test(before);
  }
  if (UNSPACED.test(letterAfter)) return !isProduct(run);
  return !DIGIT.test(letterAfter) && /(?<!\S)\*\p{L}{2,}$/u.test(before);
}

/** In a script without spaces, only a digit, a lone letter or an `=` tells it from emphasis. */
function isProduct({ before, after, letterBefore, letterAfter }: Run): boolean {
  if (DIGIT.test(letterBefore + letterAfter)) return true;
  return (
    /$(?<=(?:\*\p{L}|=[\p{L}\p{N}*]*))/u.test(before) || /^(?:\p{L}\*|[\p{L}\p{N}*]*=)/u.test(after)
  );
}

/** The star of `3元*n` does. That of `3个*bug*要修` does not, since the next one ends its phrase. */
function multipliesAmount({ marks, before, after, letterAfter }: Run): boolean {
  if (!/\d\p{L}$/u.test(before) || UNSPACED.test(letterAfter)) return false;
  const [whole = "", phrase = ""] = /^([^*]+)\*+/.exec(after) ?? [];
  if (phrase === "") return true;
  const start = before.length + marks.length;
  const next = runAt(before + marks + after, start + phrase.length, start + whole.length);
  // Several words count only if the sentence goes on in its own script.
  return !canClose(next) || (/\s/.test(phrase) && !/^\P{ASCII}/u.test(next.after));
}

/** Whether the marks begin a phrase, and are no part of a name, a path or a formula. */
function beginsPhrase({ marks, before, after }: Run): boolean {
  const near = before.slice(-NEAR);
  // Between twins it is quoted or stands for something, as in `'*'` and `12-**-34`.
  if (near.at(-1) === after[0] && /^["'./^-]/.test(after)) return false;
  if (/[\w*][,./=-]$/.test(near) && /^[,;./=]/.test(after) && !/\*\/$/.test(near)) return false;
  // Within a path or a dotted name. The slash of `*a*/*b*` parts two formats.
  const isInName = /(?:(?<![*_~])\/|\w\.|\\)$/.test(near);
  if (isInName && (marks.length === 1 || ENDS_TERM.test(after))) return false;
  if (marks[0] !== "*") return true;
  if (/^([./])(?:[^\s*]*\1)?\*/.test(after)) return false;
  if (marks.length > 1) return true;
  const leavesBrackets = /[([]$/.test(near) && /^[^*()[\]]*[)\]]/.test(after);
  const followsTerm = /$(?<=\)|\w\[\w*\])/.test(before);
  if (leavesBrackets || followsTerm || ENDS_TERM.test(after)) return false;
  return !/^(?:\.[\p{L}\p{N}*]|\/\d)/u.test(after);
}

function endsPhrase({ marks, before, after }: Run): boolean {
  if (standsBetweenTerms(before.slice(-NEAR), after)) return false;
  if (marks.length > 1) return true;
  // Plain words between two marks are no factor, as in `*failed*(#12)`.
  if (after.startsWith("(") && isAfterMarkedWords(marks, before)) return true;
  // A name or a formula goes on, as in `*a*.log`, `a*(b)` and `b_{j}`.
  if (/^(?:\.[a-z\d]|[({])/i.test(after)) return false;
  if (marks !== "*") return true;
  const isInBrackets = /^[)\]]/.test(after) && /$(?<=(?<!:-?)[([][^*()[\]]*)/.test(before);
  const isInPath = before.endsWith("/") && !before.includes("://");
  const isQuoted = /^["']/.test(after) && before.at(-1) === after[0];
  return !isInBrackets && !isInPath && !isQuoted;
}

function isAfterMarkedWords(mark: string, before: string): boolean {
  return /(?<!\S)([*_~])(?:\p{L}+ )*\p{L}{2,}$/u.exec(before)?.[1] === mark;
}
