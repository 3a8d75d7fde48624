// Quiet hours follow the clock on the wall in their time zone, so they move with summer time. This
// needs the platform's tables of time zones, so apply must not use it.
import type { QuietDays, QuietHours } from "./generated/messages.ts";

export const DAY_MINUTES = 24 * 60;
/** As the clocks below write them, from Monday. */
export const WEEKDAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
/** The end of a pause that lasts until it is ended. */
export const UNTIL_RESUMED = Number.MAX_SAFE_INTEGER;
/** More than there are zones, but a name can be spelled in any case. */
const CLOCKS_MAX = 1_000;

const clocks = new Map<string, Intl.DateTimeFormat | undefined>();

function clockIn(timeZone: string): Intl.DateTimeFormat | undefined {
  if (clocks.has(timeZone)) return clocks.get(timeZone);
  if (clocks.size >= CLOCKS_MAX) clocks.clear();
  try {
    const shown = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const;
    clocks.set(
      timeZone,
      new Intl.DateTimeFormat("en-GB", { ...shown, weekday: "short", timeZone }),
    );
  } catch {
    clocks.set(timeZone, undefined);
  }
  return clocks.get(timeZone);
}

export function isTimeZone(name: string): boolean {
  return clockIn(name) !== undefined;
}

/** How far the zone's clocks are ahead of UTC. Throws a RangeError for an unknown zone. */
export function utcOffsetMs(timeZone: string, atMs: number): number {
  const shown = clockIn(timeZone)?.format(atMs) ?? "";
  const minute = minuteOfDay(shown.slice(-5));
  if (minute === undefined) throw new RangeError(`Unknown time zone: ${timeZone}`);
  const utc = new Date(atMs);
  // The local day is UTC's, the one before, or the one after.
  const days = ((WEEKDAYS.indexOf(shown.slice(0, 3)) - utc.getUTCDay() + 9) % 7) - 1;
  return (days * DAY_MINUTES + minute - utc.getUTCHours() * 60 - utc.getUTCMinutes()) * 60_000;
}

/** In a zone that this platform doesn't know it is never quiet, so that nothing is missed. */
export function isQuietAt(hours: QuietHours | undefined, atMs: number): boolean {
  if (hours === undefined) return false;
  const minute = minuteOfDay(clockIn(hours.timeZone)?.format(atMs).slice(-5) ?? "");
  if (minute === undefined) return false;
  const sinceStart = (one: number) => (one - hours.startMinute + DAY_MINUTES) % DAY_MINUTES;
  return sinceStart(minute) < sinceStart(hours.endMinute);
}

/** A quiet day lasts from midnight to midnight. */
export function isQuietDay(quiet: QuietDays | undefined, atMs: number): boolean {
  if (quiet === undefined) return false;
  const weekday = clockIn(quiet.timeZone)?.format(atMs).slice(0, 3) ?? "";
  return quiet.days.includes(WEEKDAYS.indexOf(weekday) + 1);
}

/** Reads "22:30", "7:00" or "7" as minutes after midnight. */
export function minuteOfDay(time: string): number | undefined {
  const [, hour, minute = 0] = /^([01]?\d|2[0-3])(?::([0-5]\d))?$/.exec(time) ?? [];
  return hour === undefined ? undefined : Number(hour) * 60 + Number(minute);
}

/** Writes minutes after midnight as "07:00". */
export function timeOfDay(minute: number): string {
  return [Math.floor(minute / 60), minute % 60].map((one) => `${one}`.padStart(2, "0")).join(":");
}
