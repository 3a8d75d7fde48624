// How the command reads the flags of a repeating reminder, and how it shows one.
import { type Repeat, RepeatFrequency, timeOfDay, WEEKDAYS } from "@parley/protocol";
import { InvalidArgumentError } from "commander";
import { parseDaysOfWeek } from "./days.ts";
import { printable } from "./format.ts";

export const EVERY_HELP = "day, weekday, days such as mon,thu, or a day of the month such as 31st";
const SHORTEST_MONTH_DAYS = 28;

export type RepeatDays = Omit<Repeat, "minute" | "timeZone">;

export function parseEvery(text: string): RepeatDays {
  const none = { daysOfWeek: [], dayOfMonth: 0 };
  if (text === "day") return { ...none, frequency: RepeatFrequency.REPEAT_FREQUENCY_DAILY };
  if (text === "weekday") return { ...none, frequency: RepeatFrequency.REPEAT_FREQUENCY_WEEKDAYS };
  // A bare number could mean an interval.
  const dayOfMonth = Number(/^(\d\d?)(?:st|nd|rd|th)$/.exec(text)?.[1]);
  if (dayOfMonth >= 1 && dayOfMonth <= 31)
    return { ...none, frequency: RepeatFrequency.REPEAT_FREQUENCY_MONTHLY, dayOfMonth };
  const daysOfWeek = parseDaysOfWeek(text);
  if (daysOfWeek === undefined) throw new InvalidArgumentError(`Expected ${EVERY_HELP}.`);
  return { ...none, frequency: RepeatFrequency.REPEAT_FREQUENCY_WEEKLY, daysOfWeek };
}

/** Such as "every weekday at 09:30 in Europe/Berlin". */
export function describeRepeat(repeat: Repeat): string {
  return `${describeDays(repeat)} at ${timeOfDay(repeat.minute)} in ${printable(repeat.timeZone)}`;
}

function describeDays({ frequency, daysOfWeek, dayOfMonth }: Repeat): string {
  switch (frequency) {
    case RepeatFrequency.REPEAT_FREQUENCY_DAILY:
      return "every day";
    case RepeatFrequency.REPEAT_FREQUENCY_WEEKDAYS:
      return "every weekday";
    case RepeatFrequency.REPEAT_FREQUENCY_WEEKLY:
      return `every ${daysOfWeek.map((day) => WEEKDAYS[day - 1]).join(", ")}`;
    case RepeatFrequency.REPEAT_FREQUENCY_MONTHLY:
      return `every month on day ${dayOfMonth}${dayOfMonth > SHORTEST_MONTH_DAYS ? " (or its last)" : ""}`;
    default:
      return "repeatedly";
  }
}
