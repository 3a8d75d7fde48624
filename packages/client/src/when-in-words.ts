// Days and times in English words, read by chrono-node. Left to itself it finds too much: "9am get
// milk" would be in Georgia's time zone. So a phrase counts only if all of it names one moment.
import { casual, type ParsedResult } from "chrono-node/en";
import { localDate } from "./platform.ts";

/** A day and a time on this device's clock. Either may be missing. */
interface LocalTime {
  readonly day: string | undefined;
  readonly clock: string | undefined;
}

/** A moment has `local` if its zone's abbreviation may also mean this device's zone. */
export type Phrase = LocalTime | { readonly atMs: number; readonly local?: LocalTime };

const ZONE = /(?:\b[A-Z]{2,5}(?:[+-]\d\d?)?|[+-]\d\d:?\d\d|\b(?:utc|gmt|[cemp][ds]t|ces?t))$/;
/** The order of day and month in 4/5 depends on the writer. The others begin a sentence. */
const NO_MOMENT = /\/|\s[aApP]$|\s(?:Morning|Afternoon|Evening|Night)$/;
const LATE_IN_DAY = /afternoon|evening|night/i;

const twoDigits = (value: number | null): string => String(value).padStart(2, "0");

export function phraseOf(text: string, nowMs: number): Phrase | undefined {
  const [found] = casual.parse(text, localDate(nowMs), { forwardDate: true });
  if (found?.text !== text || found.end || NO_MOMENT.test(text)) return undefined;
  const { start } = found;
  if (start.tags().has("result/relativeDateAndTime")) return { atMs: start.date().getTime() };
  const local = { day: dayOf(found, nowMs), clock: clockOf(found) };
  if (start.isCertain("timezoneOffset")) {
    if (!ZONE.test(text)) return undefined;
    const atMs = start.date().getTime();
    return isZoneAmbiguous(found) ? { atMs, local } : { atMs };
  }
  // A month alone is no day, and "may" is mostly a verb.
  if (start.isCertain("month") && !start.isCertain("day") && !/^next|^in /i.test(text))
    return undefined;
  return local;
}

/** chrono-node knows one zone for CST or IST, but this device's may have the same initials. */
function isZoneAmbiguous({ start, text }: ParsedResult): boolean {
  const date = start.date();
  const abbreviation = /\b[A-Z]{3}$/.exec(text.toUpperCase())?.[0];
  if (!abbreviation || start.get("timezoneOffset") === -date.getTimezoneOffset()) return false;
  const parts = new Intl.DateTimeFormat("en", { timeZoneName: "long" }).formatToParts(date);
  return parts.at(-1)?.value.replace(/[a-z ]/g, "") === abbreviation;
}

function dayOf({ start, text }: ParsedResult, nowMs: number): string | undefined {
  const isWeekday = start.isCertain("weekday") && !start.isCertain("day");
  if (!isWeekday && !start.isCertain("day") && !start.isCertain("month")) return undefined;
  const date = localDate(nowMs);
  date.setFullYear(start.get("year") ?? 0, (start.get("month") ?? 0) - 1, start.get("day") ?? 0);
  const isToday = date.toDateString() === localDate(nowMs).toDateString();
  if (isWeekday && isToday && !/\bthis\b/i.test(text)) date.setDate(date.getDate() + 7);
  return [date.getFullYear(), date.getMonth() + 1, date.getDate()].map(twoDigits).join("-");
}

/** In the exact notation. An hour that was typed without am or pm stays so. */
function clockOf({ start, text }: ParsedResult): string | undefined {
  const [hour, minute] = [start.get("hour") ?? 0, twoDigits(start.get("minute") ?? 0)];
  if (!start.isCertain("hour")) return LATE_IN_DAY.test(text) ? `${hour}:00` : undefined;
  if (start.isCertain("meridiem") || /morning|\b0\d[:.]/i.test(text))
    return `${twoDigits(hour)}:${minute}`;
  return /\d[:.]\d/.test(text) ? `${hour}:${minute}` : `at ${hour}`;
}
