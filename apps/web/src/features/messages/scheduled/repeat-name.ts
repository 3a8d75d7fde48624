import { ownTimeZone, type Repeat, RepeatFrequency } from "@parley/client/browser";
import { formatList } from "../../../text/locale.ts";
import { clockTime } from "../../../ui/format.ts";
import { weekdayName } from "../../../ui/weekday-picker.tsx";
import { t } from "./texts.ts";

/** "Every Monday at 9:00", with the time zone if it is not this device's. */
export function repeatName(repeat: Repeat): string {
  const { frequency, minute, timeZone, daysOfWeek, dayOfMonth } = repeat;
  // No zone changed its clocks on that day.
  const clock = clockTime(new Date(2025, 0, 15, 0, minute).getTime());
  const time = timeZone === ownTimeZone() ? clock : `${clock} (${timeZone.replaceAll("_", " ")})`;
  switch (frequency) {
    case RepeatFrequency.REPEAT_FREQUENCY_WEEKDAYS:
      return t("later.weekdaysAt", { time });
    case RepeatFrequency.REPEAT_FREQUENCY_WEEKLY: {
      const days = formatList(daysOfWeek.map((day) => weekdayName(day, "long")));
      return t("later.weeklyAt", { days, time });
    }
    case RepeatFrequency.REPEAT_FREQUENCY_MONTHLY:
      return t("later.monthlyAt", { day: dayOfMonth, time });
    default:
      return t("later.dailyAt", { time });
  }
}
