import { dateFormat } from "../text/locale.ts";
import { Button } from "./parts.tsx";

const WEEK = [1, 2, 3, 4, 5, 6, 7];
const FORMATS = { short: dateFormat({ weekday: "short" }), long: dateFormat({ weekday: "long" }) };

/** `day` counts from 1 for Monday. */
export function weekdayName(day: number, length: keyof typeof FORMATS): string {
  // 2024 began on a Monday.
  return FORMATS[length](new Date(2024, 0, day).getTime());
}

interface WeekdayPickerProps {
  readonly label: string;
  readonly days: readonly number[];
  /** Gets the days in ascending order. */
  readonly onChange: (days: number[]) => unknown;
}

export function WeekdayPicker({ label, days, onChange }: WeekdayPickerProps) {
  return (
    <fieldset className="weekday-picker">
      <legend>{label}</legend>
      {WEEK.map((day) => (
        <Button
          key={day}
          label={weekdayName(day, "short")}
          title={weekdayName(day, "long")}
          aria-pressed={days.includes(day)}
          onClick={() => onChange(WEEK.filter((one) => days.includes(one) !== (one === day)))}
        />
      ))}
    </fieldset>
  );
}
