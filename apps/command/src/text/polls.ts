// How polls look on a terminal.
import { pc } from "@parley/platform/colours";
import { isPollClosed, type Poll } from "@parley/protocol";
import { printable, shortTime } from "./format.ts";

const BAR_COLUMNS = 10;

/** The question, a line for each option, and the rules. A tick marks each of `ownOptions`. */
export function pollText(poll: Poll, ownOptions: readonly number[] = []): string {
  const { options, voterCount, closesAtMs } = poll;
  const aligned = (number: number, max: number) => `${number}`.padStart(`${max}`.length);
  const lines = options.map(({ text, count }, at) => {
    const filled = Math.round((BAR_COLUMNS * count) / Math.max(1, voterCount));
    const bar = pc.green("█".repeat(filled)) + pc.dim("░".repeat(BAR_COLUMNS - filled));
    const tick = ownOptions.includes(at + 1) ? " ✓" : "";
    return `${aligned(at + 1, options.length)}. ${bar} ${aligned(count, voterCount)}  ${printable(text)}${tick}`;
  });
  const rules = [
    `${voterCount} voted`,
    poll.multiple ? "multiple choice" : "single choice",
    poll.anonymous ? "anonymous" : "with names",
    isPollClosed(poll, Date.now()) ? "closed" : closesAtMs > 0 && `closes ${shortTime(closesAtMs)}`,
  ];
  const footer = pc.dim(rules.filter(Boolean).join(", "));
  return [`📊 ${pc.bold(printable(poll.question))}`, ...lines, footer].join("\n");
}

/** Pizza 3, Sushi 1 */
export function countsText({ options }: Poll): string {
  return options.map(({ text, count }) => `${printable(text)} ${count}`).join(", ");
}
