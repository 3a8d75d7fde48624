// Durations and times, as the SDK reads them for programs, commands and both chats.
import type { When } from "@parley/client/when";
import * as fc from "fast-check";
import { vi } from "vitest";
import { modulesOf } from "../sources.ts";
import { type Input, joined, oneOf, REFUSED, type Reader, repeated } from "./compare.ts";

const unit = oneOf(
  "ms|s|sec|seconds|m|M|min|minutes|h|H|hr|hour|hours",
  "d|day|Days|w|wk|weeks|mo|month|months|y|year|",
);
const count = fc.oneof(fc.nat(12), fc.nat(120), oneOf("1.5|0.25|1,5|010|２|a |an |one |two |-1"));
const amount = joined(count, oneOf("| "), unit);
export const duration = fc.oneof(amount, amount, joined(amount, oneOf("| |, | and "), amount));

const hour = fc.oneof(fc.nat(12), fc.nat(24), joined("0", fc.nat(9)));
const clock = fc.oneof(
  joined("at ", hour),
  joined(oneOf("|at "), hour, oneOf(":00|:30|:59|.15|:30:15")),
  joined(oneOf("|at "), hour, oneOf("|:30"), oneOf("am|pm| am| PM")),
  joined(hour, oneOf(":00|:30|am"), oneOf("Z|+02:00| -08:00| UTC| PST| CST| CET")),
  oneOf("noon|midnight|morning|evening|at night|half past 3"),
);
const day = fc.oneof(
  oneOf("today|tomorrow|Tomorrow"),
  joined(oneOf("||on |next |this "), oneOf("monday|tue|wednesday|thu|Friday|sat|sunday")),
  oneOf("2027-03-14|2027-03-28|2027-10-31|2027-11-07|2027-12-31|2027-02-30"),
  oneOf("3 April|Dec 5th|4/5|next week|next month|tonight|day after tomorrow|every friday"),
);
const time = fc.oneof(
  joined(oneOf("|in "), duration),
  clock,
  day,
  joined(day, " ", clock),
  joined(day, oneOf(" |T|, "), clock),
  joined(clock, " ", day),
);
/** Some begin with words that could belong to the time. */
const note = oneOf(
  "tea|call Ann|to call Tom|#12|a second opinion|3 things|run 5 minutes",
  "morning run|noon meeting|friday report|May is away|pm review|at home",
);
/** These end with words that could belong to a time after them. */
const noteEndingInDay = oneOf(
  "prepare Black Friday|send Engineering Weekly|join the daily|read USA Today",
  "watch Every Day|plan Mondays|book a table for 3 April",
);

export interface TimedInput extends Input {
  readonly now: string;
  readonly zone: string;
}

/** At any hour of some days, among them those before the clocks change. */
export function typedSomewhere(text: fc.Arbitrary<string>): fc.Arbitrary<TimedInput> {
  const today = oneOf("2026-12-31|2027-02-28|2027-03-13|2027-03-27|2027-06-15|2027-10-30");
  const hours = fc.nat(23).map((one) => String(one).padStart(2, "0"));
  const now = joined(today, "T", hours, oneOf(":00Z|:30Z"));
  return fc.record({ text, now, zone: oneOf("UTC|Europe/Berlin|America/New_York|Asia/Shanghai") });
}

/** Reads each input with this process's clock and time zone set to its own. */
export async function readThere(
  inputs: readonly TimedInput[],
  read: (text: string) => unknown,
): Promise<unknown[]> {
  const meanings: unknown[] = [];
  try {
    for (const { text, now, zone } of inputs) {
      vi.stubEnv("TZ", zone);
      vi.setSystemTime(now);
      meanings.push(await read(text));
    }
    return meanings;
  } finally {
    vi.useRealTimers();
    vi.unstubAllEnvs();
  }
}

function toMeaning({ when, rest }: { when: When; rest?: string }): unknown {
  return when.kind === "at" ? { ...when, rest } : REFUSED;
}

export const durations: Reader = {
  name: "durations",
  cases: 2_000,
  inputs: () => fc.record({ text: duration }),
  read(inputs, release) {
    const { durationMs } = modulesOf(release)("@parley/client/duration");
    return inputs.map(({ text }) => durationMs(text) ?? REFUSED);
  },
};

export const statuses: Reader = {
  name: "statuses",
  cases: 1_000,
  inputs() {
    const words = oneOf("Lunch|off|Clear|Looking for a room|until|for");
    return fc.record({ text: repeated(fc.oneof(words, joined("for ", duration), time), " ", 3) });
  },
  read(inputs, release) {
    const { typedStatus } = modulesOf(release)("@parley/client");
    return inputs.map(({ text }) => ({ durationMs: undefined, ...typedStatus(text) }));
  },
};

export const times: Reader<TimedInput> = {
  name: "times",
  cases: 3_000,
  inputs: () => typedSomewhere(time),
  read(inputs, release) {
    const { whenOf } = modulesOf(release)("@parley/client/when");
    return readThere(inputs, (text) => toMeaning({ when: whenOf(text, Date.now()) }));
  },
};

export const scheduledTexts: Reader<TimedInput> = {
  name: "times before a text",
  cases: 1_500,
  inputs: () => typedSomewhere(joined(time, " ", note)),
  read(inputs, release) {
    const { leadingWhen } = modulesOf(release)("@parley/client/when");
    return readThere(inputs, (text) => toMeaning(leadingWhen(text, Date.now())));
  },
};

export const reminders: Reader<TimedInput> = {
  name: "reminders",
  cases: 1_500,
  inputs: () =>
    typedSomewhere(
      fc.oneof(
        joined(time, " ", note),
        joined(day, " ", note, " ", clock),
        joined(oneOf("||me "), time, " ", note),
        joined(oneOf("|me "), note, " ", time),
        joined("me to ", noteEndingInDay, " ", clock),
      ),
    ),
  read(inputs, release) {
    // 0.3.0 read a reminder as it read a scheduled message.
    const { leadingWhen, reminderOf = leadingWhen } = modulesOf(release)("@parley/client/when");
    return readThere(inputs, (text) => toMeaning(reminderOf(text, Date.now())));
  },
};

const repeat = joined(
  oneOf("every day|every weekday|every friday|every mon and thu|every month on the 31st|daily"),
  fc.oneof(fc.constant(""), joined(" ", clock)),
);
/** Each begins with its language's tag. */
const foreignTime = oneOf(
  "de morgen um halb 8|de in 10 Minuten|de jeden Montag um 9|de am 3. April um 14 Uhr",
  "fr après-demain 10h|fr dans 10 minutes|fr tous les lundis à 9h",
  "es mañana a las 8 de la tarde|es cada lunes a las 9|pt-BR amanhã às 15h|pt-BR em 10 minutos",
  "pl w środę o 8 wieczorem|pl co poniedziałek o 9|ja 明日の15時|ja 毎週月曜9時",
  "zh-Hans 明天下午三点|zh-Hans 10分钟后|ar غدًا الساعة ٣ مساءً|ar كل يوم الساعة 9",
);

/** What a person types after /remind. Each text begins with the tag of the page's language. */
export const typedReminders: Reader<TimedInput> = {
  name: "repeats and other languages",
  cases: 1_500,
  inputs() {
    const target = oneOf("en |en me |en @room ");
    const when = fc.oneof(repeat, repeat, time);
    const text = oneOf("tea|to call Tom|#12|“Black Friday”");
    return typedSomewhere(
      fc.oneof(
        joined(target, when, " ", text),
        joined(target, text, " ", when),
        joined(foreignTime, " Ann"),
      ),
    );
  },
  read(inputs, release) {
    const { readReminder } = modulesOf(release)("@parley/client/when");
    return readThere(inputs, (line) => {
      const [language, ...words] = line.split(" ");
      const reminder = readReminder(words.join(" "), Date.now(), language);
      return reminder.when.kind === "at" ? reminder : REFUSED;
    });
  },
};
