// The days and the time of a repeating reminder.
import {
  isTimeZone,
  minuteOfDay,
  nextOccurrence,
  ownTimeZone,
  type Repeat,
  RepeatFrequency,
  timeOfDay,
} from "@parley/client/browser";
import { useState } from "react";
import { useServerNowMs } from "../../../../ui/chat-context.ts";
import { Field, Form } from "../../../../ui/form.tsx";
import { useAction } from "../../../../ui/hooks.ts";
import { Alert, PrimaryButton, Status } from "../../../../ui/parts.tsx";
import { WeekdayPicker } from "../../../../ui/weekday-picker.tsx";
import { fullMoment } from "../moments.ts";
import { t } from "./texts.ts";

const SHORTEST_MONTH_DAYS = 28;

interface RepeatFormProps {
  readonly frequency: RepeatFrequency;
  readonly typed: Repeat | undefined;
  /** What the typed time may mean. The time is preset only if there is exactly one. */
  readonly readings: readonly number[];
  readonly onSubmit: (repeat: Repeat) => Promise<unknown>;
}

/** What the fields hold. */
interface Draft {
  readonly days: number[];
  readonly day: string;
  readonly time: string;
}

function firstDraft({ typed, readings: [atMs, otherAtMs] }: RepeatFormProps): Draft {
  if (atMs === undefined) return { days: [], day: "", time: "" };
  const date = new Date(atMs);
  const minute = typed?.minute ?? date.getHours() * 60 + date.getMinutes();
  return {
    days: typed?.daysOfWeek ?? [date.getDay() || 7],
    day: String(typed?.dayOfMonth || date.getDate()),
    time: otherAtMs === undefined ? timeOfDay(minute) : "",
  };
}

/** Undefined while something is missing. */
function toRepeat(frequency: RepeatFrequency, { days, day, time }: Draft): Repeat | undefined {
  const minute = minuteOfDay(time);
  if (minute === undefined) return undefined;
  const repeat = { frequency, minute, timeZone: ownTimeZone(), daysOfWeek: [], dayOfMonth: 0 };
  if (frequency === RepeatFrequency.REPEAT_FREQUENCY_WEEKLY)
    return days.length > 0 ? { ...repeat, daysOfWeek: days } : undefined;
  if (frequency !== RepeatFrequency.REPEAT_FREQUENCY_MONTHLY) return repeat;
  const dayOfMonth = Math.trunc(Number(day));
  return dayOfMonth >= 1 && dayOfMonth <= 31 ? { ...repeat, dayOfMonth } : undefined;
}

export function RepeatForm(props: RepeatFormProps) {
  const { frequency, readings, onSubmit } = props;
  const nowMs = useServerNowMs();
  const [draft, setDraft] = useState(() => firstDraft(props));
  const [wasSubmitted, setWasSubmitted] = useState(false);
  const { run, isBusy, problem } = useAction();
  const repeat = toRepeat(frequency, draft);
  const isWeekly = frequency === RepeatFrequency.REPEAT_FREQUENCY_WEEKLY;
  const lacksDays = wasSubmitted && isWeekly && draft.days.length === 0;
  const nextMs = repeat && isTimeZone(repeat.timeZone) && nextOccurrence(repeat, nowMs);
  const submit = () => {
    setWasSubmitted(true);
    if (repeat && !isBusy) void run(() => onSubmit(repeat));
  };
  return (
    <>
      {isWeekly && (
        <WeekdayPicker
          label={t("remind.days")}
          days={draft.days}
          onChange={(days) => setDraft({ ...draft, days })}
        />
      )}
      <Form onSubmit={submit}>
        {frequency === RepeatFrequency.REPEAT_FREQUENCY_MONTHLY && (
          <Field
            label={t("remind.dayOfMonth")}
            hint={Number(draft.day) > SHORTEST_MONTH_DAYS ? t("remind.shortMonths") : ""}
            type="number"
            min={1}
            max={31}
            required
            value={draft.day}
            onChange={({ target }) => setDraft({ ...draft, day: target.value })}
          />
        )}
        <Field
          label={t(readings.length > 1 ? "later.which" : "remind.time")}
          type="time"
          required
          value={draft.time}
          onChange={({ target }) => setDraft({ ...draft, time: target.value })}
        />
        <PrimaryButton type="submit" label={t("later.setReminder")} aria-busy={isBusy} />
      </Form>
      <Status className="soft" text={nextMs ? t("later.next", { when: fullMoment(nextMs) }) : ""} />
      <Alert text={lacksDays ? t("remind.noDays") : problem} />
    </>
  );
}
