// The input whose meaning is known to have changed.
import { isDeepStrictEqual } from "node:util";
import { type Difference, REFUSED, type Reader } from "./compare.ts";
import {
  commonMarkTexts,
  formats,
  MISREAD_SIGNS,
  mattermostTexts,
  sentTexts,
  slackTexts,
} from "./messages.ts";
import { localDays, searches } from "./searches.ts";
import { settings } from "./settings.ts";
import { reminders, scheduledTexts, times } from "./times.ts";

export interface Change {
  /** The words by which the changelog names it. */
  readonly documentedAs: string;
  /** Each of them must meet it. */
  readonly readers: readonly Reader[];
  /** Keep it narrow, because it hides whatever else it covers. */
  covers(difference: Difference): boolean;
}

const textAfterTime = (meaning: unknown) => (meaning as { rest: string }).rest;
const MARKDOWN: readonly Reader[] = [commonMarkTexts, mattermostTexts];

function hasOpenFence(text: string): boolean {
  return /```|~~~/.test(text.replace(/^```[^`\n]*\n[^`]*\n```\r?$/gm, ""));
}

function withoutTomLee(meaning: unknown): unknown {
  const { mentions, ...rest } = meaning as { mentions?: string[] };
  return { ...rest, mentions: mentions?.filter((username) => username !== "bob.lee") };
}

function hasSameMentions({ before, after }: Difference): boolean {
  const calledBy = (meaning: unknown) => {
    const { mentionIds, mentionsRoom } = meaning as Record<string, unknown>;
    return [mentionIds, mentionsRoom];
  };
  return isDeepStrictEqual(calledBy(before), calledBy(after));
}

const urlsOf = (meaning: unknown): string[] =>
  JSON.stringify(meaning).match(/(?<="url":")[^"]+/g) ?? [];

interface Span {
  readonly text: string;
  readonly url: string;
  readonly bold: boolean;
}

/** An address at the end of a bold phrase, and the full stop or unpaired bracket after it. */
const LAST_BOLD_ADDRESS = /\*\*(?:[^*\n]+[ (])?(https:\/\/(?:[^\s*()]|\(\w*\))+?)([.)]?)\*\*/g;

/**
 * One of the last two stars closed an earlier format, and the link took the other. The words, the
 * mentions and the other links are as they were.
 */
function hasFreedLastStar(one: Difference): boolean {
  const spansOf = (meaning: unknown): Span[] =>
    (meaning as { parts?: { spans?: Span[] }[] }).parts?.flatMap(({ spans }) => spans ?? []) ?? [];
  const was = spansOf(one.before);
  const is = spansOf(one.after);
  const withoutStars = (spans: Span[]) =>
    spans.map(({ text }) => text.replaceAll("*", "")).join("");
  return (
    [...one.text.matchAll(LAST_BOLD_ADDRESS)].some(
      ([, address = "", stop]) =>
        was.some(({ text, url }) => url && text === `${address}${stop}*`) &&
        is.some(({ url, bold }) => url === URL.parse(address)?.href && bold),
    ) &&
    withoutStars(was) === withoutStars(is) &&
    urlsOf(was).every((url) => url.includes("*") || urlsOf(is).includes(url)) &&
    hasSameMentions(one)
  );
}

type Tree = string | { readonly kind: string; readonly children: readonly Tree[] };

const blocksOf = (meaning: unknown) => (meaning as { tree?: Tree[] }).tree ?? [];
const wordsOf = (tree: Tree): string =>
  typeof tree === "string" ? tree : tree.children.map(wordsOf).join("");
const withoutLists = (tree: Tree): readonly Tree[] =>
  typeof tree !== "string" && ["ul", "ol", "li"].includes(tree.kind)
    ? tree.children.flatMap(withoutLists)
    : [tree];

/** An indented item below an empty line is nested, and no paragraph has changed. */
function hasNestedLooseItem({ text, before, after }: Difference): boolean {
  const [was, is] = [before, after].map((meaning) => blocksOf(meaning).flatMap(withoutLists));
  return /^([-*+]|\d\.) .*\r?\n\r?\n {1,2}([-*+]|\d\.) /m.test(text) && isDeepStrictEqual(was, is);
}

/**
 * A block's first stars are still open where a format begins, as in `*a *b*`. Mattermost pairs
 * them, and so shows a star that 0.5.0 dropped. In `**a **b **c**` it shows none.
 */
const OPEN_STARS = new RegExp(
  String.raw`^(?:\* )?[^*]*` +
    String.raw`(?:\*{1,3}[^\s*][^*]*\s(\*{1,3})(?!\s)(?:\\\*|[^*])+(?<!\s)\1` +
    String.raw`|\*[^\s*][^*]*\s\*{3}[^\s*][^*]*\s\*[^\s*][^*]*(?<!\s)\*)` +
    String.raw`(?!\*|.*\*\*)`,
  "s",
);

/** Mattermost does not take the stars around `b` for a pair, whatever follows. */
const MISPAIRED_STARS = [
  // `**a **b**`
  /^[^*]*\*\*[^\s*][^*]*\s\*\*[^\s*][^*]*(?<!\s)\*\*(?!\*)/,
  // `*a ***c*** *b*`
  /^[^*]*\*[^\s*][^*]*\s\*{3}[^\s*][^*]*\*{3}\s\*[^\s*][^*]*(?<!\s)\*(?!\*)/,
  // `***a *b* ***c`
  /^[^*]*\*{3}[^\s*][^*]*\s\*[^\s*][^*]*(?<!\s)\*\s+\*{3}[^\s*]/,
];

/** Text keeps every letter, mention and link, but for the link of a label to a path. */
function hasLostNothing(one: Difference): boolean {
  const was = blocksOf(one.before).map(wordsOf).join("");
  const is = blocksOf(one.after).map(wordsOf).join("");
  const left = is[Symbol.iterator]();
  const urls = urlsOf(one.after).map((url) => url.replaceAll("\\", ""));
  const isPath = (url: string) => url.startsWith("/") && is.includes(`](${url})`);
  return (
    (was.match(/[\p{L}\p{N}]/gu) ?? []).every((letter) => left.some((sign) => sign === letter)) &&
    urlsOf(one.before).every((url) => urls.includes(url) || isPath(url)) &&
    hasSameMentions(one)
  );
}

/** Only such a block has changed. It stays text, and no star has spoilt a bare address's link. */
function hasKeptOpenStars(one: Difference): boolean {
  const { before, after } = one;
  const [block, ...others] = blocksOf(after).filter(
    (now) => !blocksOf(before).some((old) => isDeepStrictEqual(old, now)),
  );
  // The marks of a quotation don't count, nor does a first format of one word.
  const source = wordsOf(block ?? "")
    .replace(/^>+/gm, "")
    .replace(/^[^*]*\*\p{L}+\*\s/u, "");
  return (
    (after as { hasPlainBlock?: boolean }).hasPlainBlock === true &&
    others.length === 0 &&
    [OPEN_STARS, ...MISPAIRED_STARS].some((stars) => stars.test(source)) &&
    !/"url":"[^"]*\*|\*https:/.test(JSON.stringify(block)) &&
    hasLostNothing(one)
  );
}

interface Sign {
  readonly sign: string;
  readonly url?: string;
  readonly formats: readonly string[];
  /** The other elements around it, with their places and attributes. */
  readonly within: string;
}

function signsOf(trees: readonly Tree[], outer: Omit<Sign, "sign">): Sign[] {
  return trees.flatMap((tree, at) => {
    if (typeof tree === "string") {
      // Both releases drop a `<br>` that only marks precede, as in `_<br> a_`.
      const signs = at === 0 ? tree.replace(/^(_+)\n/, "$1") : tree;
      return [...signs].map((sign) => ({ ...outer, sign }));
    }
    const { children, ...own } = tree;
    if ("url" in own) return signsOf(children, { ...outer, url: String(own.url) });
    if (["em", "strong"].includes(own.kind))
      return signsOf(children, { ...outer, formats: [...outer.formats, own.kind] });
    const place = ["code", "del", "span"].includes(own.kind) ? "" : at;
    return signsOf(children, { ...outer, within: outer.within + place + JSON.stringify(own) });
  });
}

/**
 * Links have given up their last underscores, which are gone with as many opening ones. Each such
 * link is in a format. All other signs, links, formats and mentions are as they were, except that
 * a `~lobby` after the opening ones now links to its room.
 */
function hasFreedLastUnderscores(one: Difference): boolean {
  const [all = [], left = []] = [one.before, one.after].map((meaning) =>
    signsOf(Array.isArray(meaning) ? meaning : blocksOf(meaning), { formats: [], within: "" }),
  );
  const [was = [], is = []] = [all, left].map((signs) => signs.filter(({ sign }) => sign !== "_"));
  const countLinked = (signs: Sign[]) =>
    signs.filter(({ sign, url }) => sign === "_" && url).length;
  const freed = countLinked(all) - countLinked(left);
  const isKept = (old: Sign, at: number): boolean => {
    const now = is[at];
    if (now?.within !== old.within) return false;
    if (!old.formats.every((format) => now.formats.includes(format))) return false;
    if (now.url === "/r/2" && old.url === undefined && /_~lobby/i.test(one.text))
      return now.sign === old.sign.replace("~", "#").toLowerCase();
    if (now.sign !== old.sign) return false;
    if (now.url === old.url) return true;
    const [, address, stop] = /^(.+?)(\.?)_{1,3}$/.exec(old.url ?? "") ?? [];
    const isCut = now.url === undefined ? now.sign === stop : now.url === address;
    return isCut && now.formats.length > 0;
  };
  return (
    freed > 0 &&
    all.length - left.length === 2 * freed &&
    was.length === is.length &&
    was.every(isKept) &&
    hasSameMentions(one)
  );
}

/** Wrong results of the last release. A new meaning for input that was read rightly is none. */
export const CORRECTIONS: readonly Change[] = [
  {
    documentedAs: "`@Tom Okafor`",
    readers: [sentTexts],
    covers: ({ text, before, after }) =>
      /[@＠]Tom Lee/.test(text) && isDeepStrictEqual(withoutTomLee(before), withoutTomLee(after)),
  },
  {
    documentedAs: "`3.` and then `17.`",
    readers: MARKDOWN,
    covers: ({ text }) => (text.match(/^[ >]*\d+[.)] /gm)?.length ?? 0) > 1,
  },
  {
    documentedAs: "`2*3*4`",
    readers: MARKDOWN,
    covers: ({ text }) => /\w\*\w|\w\*\*\d|\w\\\w+\\|\\\w+\S*\\/.test(text),
  },
  {
    documentedAs: "`+ 5`",
    readers: MARKDOWN,
    covers: ({ text }) => /^ *\+ +\d|^\+ .*[\r\n]+- |^- .*[\r\n]+\+ |^>[=\d]/m.test(text),
  },
  {
    documentedAs: "`>5 users`",
    readers: [slackTexts],
    covers: ({ text }) => /(^|```)>[=\d]/m.test(text),
  },
  {
    documentedAs: "`COUNT(*), SUM(*)`",
    readers: [...MARKDOWN, slackTexts],
    covers: ({ text }) => MISREAD_SIGNS.includes(text),
  },
  {
    documentedAs: "`**https://example.org**`",
    readers: [slackTexts],
    covers: (one) =>
      /"url":"[^"]*\*\*\/?"/.test(JSON.stringify(one.before)) || hasFreedLastStar(one),
  },
  {
    documentedAs: "a backslash of a pattern or a formula",
    readers: MARKDOWN,
    covers: ({ text }) => text.startsWith("s/\\./"),
  },
  {
    documentedAs: "a list that repeats a number above 1",
    readers: MARKDOWN,
    covers: ({ text }) => text === "4. July\n4. July",
  },
  {
    documentedAs: "an empty first cell",
    readers: MARKDOWN,
    covers: ({ text }) => text.endsWith("--- | ---\n | 3"),
  },
  {
    documentedAs: "a line without a bar",
    readers: [mattermostTexts],
    covers: ({ text }) => /\| -[-: |]+(\r?\n.*\|.*)*\r?\n[^|\r\n]+$/m.test(text),
  },
  {
    documentedAs: "a title",
    readers: MARKDOWN,
    covers: ({ text }) => /"title"|title=/.test(text),
  },
  {
    documentedAs: "a row with more cells than its head",
    readers: MARKDOWN,
    covers: ({ text }) => /\| c \| d \||\| -: \|\n.*\|\|/s.test(text),
  },
  {
    documentedAs: "a definition that no link uses",
    readers: MARKDOWN,
    covers: ({ text }) => text.includes("[1]: "),
  },
  {
    documentedAs: "`**注意：**正文`",
    readers: MARKDOWN,
    // Also the changelog's `_https://example.org/a_`, which not every seed generates.
    covers: (one) => /[東京ん＠]\*|\*[東＠]/.test(one.text) || hasFreedLastUnderscores(one),
  },
  {
    documentedAs: "Mattermost's `1)`, `<br>`",
    readers: [mattermostTexts],
    covers: (one) => /^ *\d\) |<br>|(?<!\S)\*<|\\\\_/m.test(one.text) || hasKeptOpenStars(one),
  },
  {
    documentedAs: "Mattermost's lists",
    readers: [mattermostTexts],
    covers: (one) =>
      /^[ >]*([-*+]|\d\.) .*\r?\n.|.\r?\n[ >]*( [-*+]|\d\.) /m.test(one.text) ||
      hasNestedLooseItem(one),
  },
  {
    documentedAs: "a table directly below text, or a fence that nothing closes",
    readers: [mattermostTexts],
    covers: ({ text }) => /.\r?\n\| .*\n\| -/.test(text) || hasOpenFence(text),
  },
];

export const CHANGES_IN_0_4_0: readonly Change[] = [
  {
    documentedAs: "`at 1` to `at 6`",
    readers: [times, scheduledTexts, reminders],
    covers: ({ text }) => /at [1-6]( |$)/.test(text),
  },
  {
    documentedAs: "`-word` in a lenient search",
    readers: [searches],
    covers: (one) => "lenient" in one && one.lenient === true && /(^|[ "”])-\p{L}/u.test(one.text),
  },
  {
    documentedAs: "words of a time in the text",
    readers: [scheduledTexts, reminders],
    // With the further words, the time may be past or invalid.
    covers: ({ before, after }) =>
      after === REFUSED || textAfterTime(after).length < textAfterTime(before).length,
  },
  {
    documentedAs: "`on:today`",
    readers: [localDays],
    covers: ({ text }) => /(before|after|on):(today|yesterday)/i.test(text),
  },
  {
    documentedAs: "an unknown language after a code fence",
    readers: [formats],
    covers: ({ text }) => /```(?!(js|sql)\s)[\w#]+\r?\n/.test(text),
  },
  {
    documentedAs: "a tool's mention of a user group",
    readers: [slackTexts],
    covers: ({ text }) => text.includes("@backend"),
  },
  {
    documentedAs: "`client_id: 007`",
    readers: [settings],
    covers: ({ text }) => /^(sign_on|mail)\..*\b(007|1e3|0x1F)\b/.test(text),
  },
  {
    documentedAs: "`guest_groups: a, b`",
    readers: [settings],
    covers: ({ text }) => /guest_groups: .*[,;]/.test(text),
  },
];
