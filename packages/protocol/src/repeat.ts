// The times of a repeating reminder. They depend on the platform's time zone database, so apply
// must not compute them. This uses Intl, because not every platform of the SDK has Temporal.
import { type Repeat, RepeatFrequency } from "./generated/messages.ts";
import { isTimeZone, utcOffsetMs } from "./quiet-hours.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
/** A month, and the days by which a local date can differ from UTC's. */
const SEARCHED_DAYS_MAX = 36;

type OffsetAt = (atMs: number) => number;

/**
 * The first time of `repeat` after `afterMs`, in milliseconds since the Unix epoch. Throws a
 * RangeError if it names no day, or a time zone that this platform doesn't know.
 */
export function nextOccurrence(repeat: Repeat, afterMs: number): number {
  return firstAfter(repeat, afterMs, (atMs) => utcOffsetMs(repeat.timeZone, atMs));
}

/**
 * The time to wait for once `occurrenceMs` has fired at `nowMs`. It skips all that were missed.
 * The node that computed `occurrenceMs` may have had another time zone database.
 */
export function followingOccurrence(repeat: Repeat, occurrenceMs: number, nowMs: number): number {
  // This database may put the same day's occurrence an hour later, and it must not fire again.
  const afterMs = Math.max(nowMs, occurrenceMs + 12 * HOUR_MS);
  if (isTimeZone(repeat.timeZone)) return nextOccurrence(repeat, afterMs);
  // A zone that is too new for this database keeps its last offset from UTC.
  const aheadMs = (repeat.minute * MINUTE_MS - (occurrenceMs % DAY_MS) + DAY_MS) % DAY_MS;
  return firstAfter(repeat, afterMs, () => (aheadMs > 13 * HOUR_MS ? aheadMs - DAY_MS : aheadMs));
}

function firstAfter(repeat: Repeat, afterMs: number, offsetAt: OffsetAt): number {
  const firstDay = Math.floor(afterMs / DAY_MS) - 1;
  for (let day = firstDay; day < firstDay + SEARCHED_DAYS_MAX; day += 1) {
    if (!occursOn(repeat, new Date(day * DAY_MS))) continue;
    const atMs = toInstant(day * DAY_MS + repeat.minute * MINUTE_MS, offsetAt);
    if (atMs > afterMs) return atMs;
  }
  throw new RangeError("The repeat names no day.");
}

/** `date` has the local date in its UTC fields. */
function occursOn({ frequency, daysOfWeek, dayOfMonth }: Repeat, date: Date): boolean {
  const dayOfWeek = date.getUTCDay() || 7;
  switch (frequency) {
    case RepeatFrequency.REPEAT_FREQUENCY_DAILY:
      return true;
    case RepeatFrequency.REPEAT_FREQUENCY_WEEKDAYS:
      return dayOfWeek <= 5;
    case RepeatFrequency.REPEAT_FREQUENCY_WEEKLY:
      return daysOfWeek.includes(dayOfWeek);
    case RepeatFrequency.REPEAT_FREQUENCY_MONTHLY: {
      const lastDay = new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 0));
      return date.getUTCDate() === Math.min(dayOfMonth, lastDay.getUTCDate());
    }
    default:
      return false;
  }
}

/** A local time that the clocks skip, or show twice, is read with the offset before that change. */
function toInstant(localMs: number, offsetAt: OffsetAt): number {
  const byOldOffset = localMs - offsetAt(localMs - DAY_MS);
  const byNewOffset = localMs - offsetAt(localMs + DAY_MS);
  const showsLocalTime = (atMs: number): boolean => atMs + offsetAt(atMs) === localMs;
  return [byOldOffset, byNewOffset].find(showsLocalTime) ?? byOldOffset;
}
