// Tells Markdown's "marks", which format, from "signs": the same characters meant literally, as in
// `C:\a\.ssh` or `>=5`. Signs are hidden from the parser. Every pattern takes linear time (P11).
// text/emphasis.ts has the rule for the marks of bold, italics and strikethrough.
import type { Notation } from "../text/keeps-written.ts";

/** "mattermost-export" keeps doubtful backslashes, since nobody can resend an imported text. */
export type Dialect = "github" | "mattermost" | "mattermost-export";

const anyOf = (...patterns: RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join("|"), "gmu");

/** What the parser may take away, once the signs are hidden from it. */
export const MARKDOWN: Notation = {
  marks: anyOf(
    // A divider, or the line under a heading or table head. The empty group 1 requires no text.
    /()^[ \t>|:=-]+$/,
    // A bullet, the dot of a number, and a checkbox.
    /[-+](?!\S)(?<=^[ \t>\d.)*+-]{1,128})|\.(?<=\d\.)(?!\S)|\[[ xX]\]/,
    // The name of a link's definition, and a picture's size.
    /(?<=\])\[[^[\]\n]{1,999}\]| =\d{0,5}x?\d{0,5}(?=[ )])/,
    /&#?\w{1,32};|<[bB][rR] ?\/?>|!(?=\[)/,
    // Code loses a space or a line break at each end.
    /[ \n]?`[ \n]?|[*_~#|<>[\]()\\]/,
  ),
};

/** Each sign is hidden as one of the code points that Unicode reserves for a program's own use. */
const SIGNS = "\\*_+-#>)<= \t";
const FIRST_STAND_IN = 0xfdd0;
export const STAND_IN = /[\ufdd0-\ufddb]/g;
/** Matches an `@` after a backslash that `hideSigns` has hidden. */
export const AT_AFTER_BACKSLASH = /([@＠])(?<=\ufdd0.)/;

const IN_ANY_DIALECT = [
  // A schedule for cron: `* * * * *`. Three stars alone are a divider.
  /\*(?<=^[ \t>-]{0,32}\*)(?! \* \* *$)(?: \*(?!\S))+/,
  // An amount that begins an item, `- + 5`.
  /\+(?= \d)(?<=^[ \t>]{0,32}(?:[-*]|\d{1,9}[.)]) \+)/,
  // A name in a program: `__init__.py`, `a.__b__`.
  /(?<=[./\\])__\w{1,64}__|\b__\w{1,64}__(?=\.\w|[(/\\])|\b__(?:init|main|name|file)__\b/,
  // The arms of a shrug.
  /(?<=¯)\\_|(?<=ツ\))_(?=\/)/,
  // A comparison, `>= 5` or `>5`, and a `-`, `+`, `*` or `#` that is alone on its line.
  /^>(?==|\d(?!\d{0,8}[.)] ))|^[-+*#](?= *$(?!\n +\S))/,
  // A line of `=` below `[a]: url`, which would make that definition a heading.
  /^=(?<=\]: \S{1,200}\n=)/,
];
/** Mattermost has no lists with brackets, no HTML, and no italics that begin with `<` or `"`. */
const IN_MATTERMOST = /\)(?<=^[ \t>*+\d.-]{0,40}\d\))(?!\S)|<(?=[bB][rR] ?\/?>)|(?<!\S)\*(?=["<])/;
/** A backslash in the middle of a word, as in `dir\_old`. */
const WITHIN_WORD = /(?<=[\p{L}\p{N}:.~%¯])\\(?=[-._*#+!~{[(][\p{L}\p{N}(])/u;

const SIGNS_IN: Readonly<Record<Dialect, RegExp>> = {
  github: anyOf(...IN_ANY_DIALECT),
  mattermost: anyOf(...IN_ANY_DIALECT, IN_MATTERMOST),
  "mattermost-export": anyOf(...IN_ANY_DIALECT, IN_MATTERMOST, WITHIN_WORD),
};

/** Any backslash. Group 1 matches Mattermost's escapes, which are fewer than CommonMark's. */
const BACKSLASH_IN_MATTERMOST = /(\\(?:[-`*{}[\]()#+.!_>|~]|\\(?!\w)))|\\/g;
/** The start of a Windows network path, such as `\\server\_old`. */
export const SERVER = /(?<![\\\w])\\\\(?=[a-zA-Z\d][\w.-]{0,62}\\[._$])/;
const WORD = /[^\s`<>]+/g;
/** Neighbouring lines, of which none has the mark of a block. */
const LINES_OF_TEXT = /(?:^(?![ \t]*(?:[-*+]\s|\d+[.)]\s|[>#|]|```|~~~|$)).+\n?)+/gm;
/** A line without an indent, whose columns are parted by a tab or by three spaces. */
const ROW = /^\S(?:.*\S)?(?:\t| {3})[ \t]*\S/m;
const SIGNED_LINE = /^([ \t>]{0,32})([-+]) /;

/** A text that already has stand-ins can't be parsed, since `showSigns` would change it. */
export const hasStandIns = (text: string): boolean => text.search(STAND_IN) >= 0;

/** Replaces each sign by a character that means nothing to the parser. Lines end with `\n`. */
export function hideSigns(text: string, dialect: Dialect): string {
  let hidden = text.replace(SIGNS_IN[dialect], (found) => found.replace(/[\\*_+#>)<=-]/g, hide));
  if (text.includes("+ ")) hidden = hidePlusAndMinus(hidden);
  if (text.includes("\\")) hidden = hideBackslashes(hidden, dialect);
  // Last, since a hidden indent would count as a part of the first word.
  return ROW.test(text) ? hideEmptyCells(hidden) : hidden;
}

function hideBackslashes(text: string, dialect: Dialect): string {
  const hidden = text.replace(WORD, (word) => (isPath(word) ? word.replaceAll("\\", hide) : word));
  if (dialect === "github") return hidden;
  return hidden.replace(BACKSLASH_IN_MATTERMOST, (sign, kept?: string) => kept ?? hide(sign));
}

export function showSigns(text: string): string {
  return text.replace(STAND_IN, (one) => SIGNS.charAt(one.charCodeAt(0) - FIRST_STAND_IN));
}

export function hide(sign: string): string {
  return String.fromCharCode(FIRST_STAND_IN + SIGNS.indexOf(sign));
}

/** Among lines with columns, an indent stands for empty cells, and the parser would drop it. */
function hideEmptyCells(text: string): string {
  return text.replace(LINES_OF_TEXT, (run) =>
    ROW.test(run) ? run.replace(/^[ \t]+/gm, (indent) => [...indent].map(hide).join("")) : run,
  );
}

/** Whether the word has a drive, a server, a hidden backslash, or a single one before a letter. */
function isPath(word: string): boolean {
  const hasRoot = /^\W?[A-Za-z]:\\(?:[._$]\w|\*\.)/.test(word) || SERVER.test(word);
  return hasRoot || /\\[\p{L}\p{N}]|\ufdd0/u.test(word.replaceAll("\\\\", ""));
}

/**
 * Hides a leading `+` or `-` that is no bullet: if neighbouring lines mix both, as in a diff, or in
 * `+ 5`. All lines of that run with the same indent are then treated alike.
 */
function hidePlusAndMinus(text: string): string {
  return text.replace(/(?:^[ \t>]{0,32}[-+] .*\n*)+/gm, (run) => {
    const lines = run.split(/(?<=\n)(?!\n)/).map((line) => {
      const [, indent = "", sign = ""] = SIGNED_LINE.exec(line) ?? [];
      return { indent, sign, rest: line.slice(indent.length + 1) };
    });
    const nonBullets = lines.filter(({ indent, sign, rest }, at) => {
      const next = lines[at + 1];
      const isMixed = next?.indent === indent && next.sign !== "" && next.sign !== sign;
      return isMixed || (sign === "+" && /^ +\d/.test(rest));
    });
    const indents = new Set(nonBullets.map(({ indent }) => indent));
    return lines
      .map(
        ({ indent, sign, rest }) =>
          indent + (sign && indents.has(indent) ? hide(sign) : sign) + rest,
      )
      .join("");
  });
}
