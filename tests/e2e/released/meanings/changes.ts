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

/** One of the last two stars closed an earlier format, and the link took the other. */
function hasFreedLastStar({ text, before, after }: Difference): boolean {
  const spansOf = (meaning: unknown) =>
    (meaning as { parts?: { spans: { url: string; bold: boolean }[] }[] }).parts?.flatMap(
      ({ spans }) => spans,
    ) ?? [];
  return [...text.matchAll(/\*\*(https:\/\/[^\s*]+)\*\*/g)].some(
    ([, address]) =>
      spansOf(before).some(({ url }) => url === `${address}*`) &&
      spansOf(after).some(({ url, bold }) => url === address && bold),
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
    covers: ({ text }) => /[東京ん＠]\*|\*[東＠]/.test(text),
  },
  {
    documentedAs: "Mattermost's `1)`, `<br>`",
    readers: [mattermostTexts],
    covers: ({ text }) => /^ *\d\) |<br>|(?<!\S)\*<|\\\\_/m.test(text),
  },
  {
    documentedAs: "Mattermost's lists",
    readers: [mattermostTexts],
    covers: ({ text }) => /^[ >]*([-*+]|\d\.) .*\r?\n.|.\r?\n[ >]*( [-*+]|\d\.) /m.test(text),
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
