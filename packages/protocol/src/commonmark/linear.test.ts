// Hostile sources, at two lengths. Patterns can't be counted, so their processor time is compared.
import { expect, test } from "vitest";
import { keepsWritten, RENDERED_TEXT } from "../text/index.ts";
import { asText } from "./as-text.ts";
import { fromCommonMark } from "./index.ts";
import { hideSigns, MARKDOWN } from "./signs.ts";

const UNITS = [
  ...[" ", "\n", "-", "- ", "> ", "|", "1", "1.", "a ", "a\\", "\\", "_", "__a", "*", "`", " `"],
  ...["][", "](", "&a", " =1", "+ 1\n", "- \n", "1) ", "]: a\n=", "/*", "* ", "-*", "+ a\n\n"],
  ...["\t", "a\t", "a\tb\n ", "a   "],
];
const FACTOR = 16;
/** Quadratic work takes sixteen times as long for one long text as for as many short ones. */
const RATIO_MAX = 5;
/** Below it, the clock is too coarse. */
const MICROSECONDS_MIN = 2_000;

function microsecondsOf(work: () => void): number {
  const tries = [1, 2, 3].map(() => {
    const before = process.threadCpuUsage();
    work();
    const { user, system } = process.threadCpuUsage(before);
    return user + system;
  });
  return Math.max(Math.min(...tries), MICROSECONDS_MIN);
}

function expectLinear(unit: string, read: (text: string) => unknown): void {
  const count = Math.floor(2_000 / unit.length);
  const short = `${unit.repeat(count)}x`;
  const long = `${unit.repeat(FACTOR * count)}x`;
  const many = microsecondsOf(() => Array.from({ length: FACTOR }, () => read(short)));
  expect(microsecondsOf(() => read(long)) / many).toBeLessThan(RATIO_MAX);
}

test.each(UNITS)("P11: the check of many %j takes linear time", (unit) => {
  expectLinear(unit, (text) => {
    hideSigns(text, "mattermost-export");
    asText(text, "github");
    for (const notation of [MARKDOWN, RENDERED_TEXT]) keepsWritten(text, [text], notation);
  });
});

test.each([
  "- a\n+ \n",
  "- a\n1. b\n",
  "1. a\n 2. b\n",
  "a\n# b\n",
  "a\n=\n",
  '<a b="c" ',
  "*[a* ",
  "長*",
  "http://a.b/a，",
  "a\\.",
  "\\(a",
  "1. a\n- a\n",
  "- a\n b\n# c\n",
  "a|b\n-|-\n# c|d\n",
  "[a] ",
  "http://a.b/(",
  "http://a.b/((]]]",
])("P11: reading many %j as Mattermost does takes linear time", (unit) =>
  expectLinear(unit, (text) => fromCommonMark(text, "mattermost")),
);
