// Times that are typed in the page's language, as far as chrono-node knows it. It may read only a
// part of one, so the dialog always shows what was understood.
import { baseOf } from "@parley/languages";
import type { Chrono } from "chrono-node/en";
import { locale } from "../../../text/locale.ts";

const READERS: Readonly<Record<string, () => Promise<{ casual: Chrono }>>> = {
  ar: () => import("chrono-node/ar"),
  de: () => import("chrono-node/de"),
  es: () => import("chrono-node/es"),
  fr: () => import("chrono-node/fr"),
  ja: () => import("chrono-node/ja"),
  pt: () => import("chrono-node/pt"),
  zh: () => import("chrono-node/zh/hans"),
};
const MORNING_HOUR = 9;
const HALF_DAY_MS = 12 * 3_600_000;
/** Without more, an hour up to this one may be of the night or of the afternoon. */
const DOUBTFUL_HOUR_MAX = 6;

/** What the time in the text may mean, and the rest of the text. Undefined if it names none. */
export async function timeInOwnWords(typed: string, nowMs: number) {
  const reader = await READERS[baseOf(locale.language)]?.().catch(() => undefined);
  const [found] = reader?.casual.parse(typed, new Date(nowMs), { forwardDate: true }) ?? [];
  // A time in digits means the same in every language.
  if (found === undefined || !/\p{L}{2}|\p{Lo}/u.test(found.text)) return undefined;
  const { start, index, text } = found;
  const date = start.date();
  const isPartOfDay = [...start.tags()].some((tag) => /morning|noon|evening|night/.test(tag));
  if (!start.isCertain("hour") && !isPartOfDay) date.setHours(MORNING_HOUR, 0, 0, 0);
  const isExact = start.isCertain("meridiem") || start.isCertain("second");
  const isDoubtful = !isExact && date.getHours() <= DOUBTFUL_HOUR_MAX;
  const readings = [...(isDoubtful ? [date.getTime() + HALF_DAY_MS] : []), date.getTime()];
  const rest = `${typed.slice(0, index).trim()} ${typed.slice(index + text.length).trim()}`.trim();
  return { readings: readings.filter((ms) => ms > nowMs), rest };
}
