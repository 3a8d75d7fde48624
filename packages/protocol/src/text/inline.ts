// Formatting within a line. Marks count only in pairs around whole words, so sums, paths and
// emoticons stay as typed. Servers run this on outside input, so its time must stay linear (P11).
import { DEPTH_MAX, joined, type Syntax, type Wrapper } from "./tree.ts";

/** Scripts in which no space sets a word apart from what follows. */
export const UNSPACED =
  /[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmr}\p{sc=Mymr}]/u;

/** A run of ASCII letters and digits, or one other character that an address may have. */
export const IN_ADDRESS = /[a-zA-Z\d]+|[!#-;=?-_a-~\p{L}\p{M}\p{N}]/uy;

/** Punctuation of page titles, and Persian's half-space. It belongs to a path between letters. */
const WITHIN_PATH = /(?<=[\p{L}\p{M}\p{N}])(?!’s\b)[–’・\u200c](?=[\p{L}\p{N}])/uy;

/** A sentence's punctuation, at which every reader ends an address. Paired brackets are none. */
export const AFTER_ADDRESS = /(?<=[!-~])(?:[，。、；：！？“”»]|[）」](?<![（「][^\s/）」]{0,64}.))/;

/**
 * In order: code, `\*escaped\*`, `\@`, `[label](url)`, `<url>`, a bare address, an email address,
 * and marks. Repetitions are bounded where a failed match would be retried at every position.
 */
const TOKEN = new RegExp(
  [
    /(?<![`\\a-z\d])(?<ticks>`{1,8})(?<code>[^`].*?)(?<!`)\k<ticks>(?!`)/u,
    /(?<!\S)(?<escape>(?:\\[*_~`]){1,3})(?<escaped>[\p{L}\p{N}][^\n\\]*)\k<escape>/u,
    /(?<![\w\\:])\\(?<sign>[@＠])(?=[\p{L}\p{N}])/u,
    /!?\[(?<label>(?:[^[\]]|\[[^[\]]*\]){0,999})\]\((?<url>(?:https?:\/\/|mailto:|\/r\/\d)(?:[^\s()]|\([^\s()]*\)){0,2000})\)/u,
    /<(?<bracketed>(?:https?:\/\/|mailto:)[^\s<>]+)>/u,
    /(?<![a-z\d/@＠])(?<bare>(?:https?:\/\/|www\.)(?=[\p{L}\p{N}[]))/u,
    /(?<![\p{sc=Latn}\d.+/@＠-]|[a-z\d]_)(?<mail>[a-z\d][\w.+-]{0,63}(?<!\.)@(?:[a-z\d-]{1,63}\.){1,8}[a-z]{2,24})(?![a-z\d]|:\S)/u,
    /(?<marks>\*+|_+|~+)/u,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gisu",
);

/** Every token has one of these, and they are many times quicker to look for. */
const MAY_HAVE_TOKEN = /[`[<*_~@＠]|:\/\/|www\./i;

/** Single marks mean what they do in other chats. `__` is missing on purpose: `__init__`. */
const STYLES: Readonly<Record<string, readonly Wrapper[]>> = {
  "*": ["strong"],
  "~": ["del"],
  _: ["em"],
  "**": ["strong"],
  "***": ["strong", "em"],
  "~~": ["del"],
};

interface Opener {
  marks: string;
  /** The index of the node that holds the marks. */
  readonly at: number;
  /** Where the text after the marks begins. */
  readonly end: number;
  /** Where the next span's content begins: at `end`, or earlier once a part of `***` is closed. */
  innerFrom: number;
}

/** A part of the source that has a format. Its marks lie between the outer and the inner range. */
export interface Span {
  readonly kind: Wrapper | "a";
  readonly from: number;
  readonly to: number;
  readonly innerFrom: number;
  readonly innerTo: number;
}

export type OnSpan = ((span: Span) => void) | undefined;

export function parseInline(text: string, isLabel = false, onSpan?: OnSpan): Syntax[] {
  if (!MAY_HAVE_TOKEN.test(text)) return text === "" ? [] : [text];
  const nodes: Syntax[] = [];
  const openers: Opener[] = [];
  for (let end = 0; ; ) {
    TOKEN.lastIndex = end;
    const match = TOKEN.exec(text);
    nodes.push(text.slice(end, match?.index));
    if (match === null) return joined(nodes);
    const { bare, marks } = match.groups ?? {};
    const source = bare ? addressAt(text, match.index, openers) : match[0];
    end = match.index + source.length;
    if (marks === undefined) {
      const atom = atomOf(source, match, isLabel);
      if (onSpan && typeof atom !== "string") tellOfAtom(atom.kind, source, match, onSpan);
      nodes.push(atom);
      continue;
    }
    const before = text.slice(Math.max(0, match.index - 2), match.index);
    const after = text.slice(end, end + 2);
    const left = canClose(marks, before, after) ? close(match, nodes, openers, onSpan) : marks;
    if (left === marks && openers.length < DEPTH_MAX && canOpen(marks, before, after)) {
      openers.push({ marks, at: nodes.length, end, innerFrom: end });
    }
    nodes.push(left);
  }
}

function atomOf(source: string, { groups = {} }: RegExpExecArray, isLabel: boolean): Syntax {
  const { code, escaped, sign, label, url, bracketed, mail } = groups;
  if (code) return { kind: "code", children: [code.replace(/^ (.+) $/, "$1")] };
  if (escaped) return source.replaceAll("\\", "");
  // In a node of its own, the `@` is parted from the name after it, and mentions nobody.
  if (sign) return { kind: "span", children: [sign] };
  if (isLabel) return source;
  // Images become links: loading one would tell its server who is reading, and when.
  if (url) return { kind: "a", url, children: parseInline(label?.trim() || url, true) };
  const scheme = mail ? "mailto:" : /^www/i.test(source) ? "https://" : "";
  return { kind: "a", url: bracketed ?? scheme + source, children: [bracketed ?? source] };
}

function tellOfAtom(
  kind: string,
  source: string,
  match: RegExpExecArray,
  onSpan: (span: Span) => void,
) {
  const { ticks = "", label = "", url } = match.groups ?? {};
  const [from, to] = [match.index, match.index + source.length];
  if (kind === "code")
    onSpan({ kind, from, to, innerFrom: from + ticks.length, innerTo: to - ticks.length });
  if (kind !== "a") return;
  const hasLabel = url !== undefined && label.trim() !== "";
  const innerFrom = hasLabel ? from + source.indexOf(label.trim(), source.indexOf("[") + 1) : from;
  onSpan({ kind, from, to, innerFrom, innerTo: hasLabel ? innerFrom + label.trim().length : to });
  if (hasLabel)
    parseInline(label.trim(), true, (span) => onSpan(moved(span, (at) => innerFrom + at)));
}

export function moved<One extends Omit<Span, "kind">>(span: One, to: (at: number) => number): One {
  const [innerFrom, innerTo] = [to(span.innerFrom), to(span.innerTo)];
  return { ...span, from: to(span.from), to: to(span.to), innerFrom, innerTo };
}

/** A bare address, without what belongs to the sentence. Nothing beyond its end is read. */
export function addressAt(
  text: string,
  start: number,
  openers: readonly Pick<Opener, "marks">[],
  inAddress: RegExp = IN_ADDRESS,
): string {
  let end = start;
  let hasPath = false;
  // An unspaced script after ASCII ends it, except in a page's title: `/wiki/2020年`, `/東京2020大会`.
  for (let depth = 0, isAfterAscii = false, isInTitle = false; ; ) {
    inAddress.lastIndex = end;
    WITHIN_PATH.lastIndex = end;
    const found: string[] | null =
      inAddress.exec(text) ?? (hasPath ? WITHIN_PATH.exec(text) : null);
    const sign: string | undefined = found?.[0];
    if (sign === undefined) break;
    hasPath ||= sign === "/" && !":/".includes(text.charAt(end - 1));
    depth += Number("([{".includes(sign)) - Number(")]}".includes(sign));
    const isUnspaced = UNSPACED.test(sign);
    const isProse = isAfterAscii && isUnspaced && !isInTitle;
    if (depth < 0 || isProse || text.startsWith("**", end)) break;
    isInTitle ||= isUnspaced || text.startsWith("/wiki/", end);
    isAfterAscii = /[a-z\d]/i.test(sign);
    end += sign.length;
  }
  const trailing = `.,:;!?'(${openers.map(({ marks }) => marks).join("")}`;
  while (trailing.includes(text.charAt(end - 1))) end -= 1;
  return text.slice(start, end);
}

function canOpen(marks: string, before: string, after: string): boolean {
  if (!(marks in STYLES) || !/^[^\s\p{Pe},;]/u.test(after)) return false;
  if (marks === "~" && after[0] === "/") return false;
  if (marks.length > 1 && (UNSPACED.test(before + after) || /[:,]$/.test(before))) return true;
  // A mark between twins is quoted, or a face: "*", -_-.
  if (before.at(-1) === after[0]) return false;
  return /(?:^|[\s([{"'*_~-]|[*_~]\/|[^\p{ASCII}\p{L}\p{N}])$/u.test(before);
}

function canClose(marks: string, before: string, after: string): boolean {
  if (!/(?:[^\s\\\p{Ps}]|[:'-]\()$/u.test(before)) return false;
  if (marks.length > 1 && UNSPACED.test(before + after)) return true;
  // Only people type these two. `write` has stored the others, and counts on their reading.
  if ((marks === "*" || marks === "~") && standsBetweenTerms(before, after)) return false;
  return !/^(?:\.?[\p{L}\p{N}]|[(\\])/u.test(after);
}

/** Whether a sign follows a separator and begins the next term, as in `~$5-~$10` or `*.a,*.b`. */
export function standsBetweenTerms(before: string, after: string): boolean {
  return (
    /(?:[,;/=(\p{Pd}]|(?<!\+)\+)$/u.test(before) && /^(?:\p{Sc}|[./-][\p{L}\p{N}])/u.test(after)
  );
}

/** Wraps the nodes since the openers, and returns the marks left over. `***` pairs in parts. */
function close(match: RegExpExecArray, nodes: Syntax[], openers: Opener[], onSpan: OnSpan): string {
  let left = match[0];
  const fits = ({ marks }: Opener) =>
    marks === left || (marks[0] === left[0] && [marks, left].includes("***"));
  while (left in STYLES) {
    const opener = openers.findLast(fits);
    if (opener === undefined) break;
    const marks = left.slice(0, opener.marks.length);
    openers.length = openers.indexOf(opener);
    if (!isPhrase(match.input.slice(opener.end, match.index), marks)) break;
    let children = joined(nodes.splice(opener.at).slice(1));
    const [innerFrom, innerTo] = [opener.innerFrom, match.index + match[0].length - left.length];
    const [from, to] = [innerFrom - marks.length, innerTo + marks.length];
    for (const kind of STYLES[marks] ?? []) {
      children = [{ kind, children }];
      onSpan?.({ kind, from, to, innerFrom, innerTo });
    }
    opener.innerFrom = from;
    left = left.slice(marks.length);
    opener.marks = opener.marks.slice(marks.length);
    nodes.push(opener.marks, ...children);
    if (opener.marks !== "") openers.push(opener);
  }
  return left;
}

/** Rules out ornaments, `*.test.*`, `*p = (int*)`, and marks on separate lines, but not `:(`. */
function isPhrase(text: string, marks: string): boolean {
  const endsInBrackets = /(?<!:['-]?)\(/.test(text.slice(text.lastIndexOf(")") + 1));
  if (marks.length === 1 && (endsInBrackets || text.includes("\n"))) return false;
  return /[\p{L}\p{N}\p{So}]/u.test(text) && !/^[./].*[./]$/.test(text);
}
