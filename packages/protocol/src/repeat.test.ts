import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Repeat } from "./generated/messages.ts";
import { messageOf } from "./message-of.ts";
import { followingOccurrence, nextOccurrence } from "./repeat.ts";

const repeatOf = (fields: Partial<Repeat>) =>
  messageOf(Repeat, { frequency: 1, minute: 540, timeZone: "Europe/Berlin", ...fields });

test.for<[string, Partial<Repeat>, string]>([
  ["summer time begins", {}, "2027-03-27T09:00+01:00 2027-03-28T09:00+02:00"],
  ["summer time ends", {}, "2027-10-30T09:00+02:00 2027-10-31T09:00+01:00"],
  [
    "a skipped hour",
    { minute: 150 },
    "2027-03-27T02:30+01:00 2027-03-28T03:30+02:00 2027-03-29T02:30+02:00",
  ],
  [
    "a doubled hour",
    { minute: 150 },
    "2027-10-30T02:30+02:00 2027-10-31T02:30+02:00 2027-11-01T02:30+01:00",
  ],
  [
    "a skipped day",
    { timeZone: "Pacific/Apia" },
    "2011-12-29T09:00-10:00 2011-12-31T09:00+14:00 2012-01-01T09:00+14:00",
  ],
  [
    "a weekend",
    { frequency: 2, timeZone: "Pacific/Auckland" },
    "2027-01-07T09:00+13:00 2027-01-08T09:00+13:00 2027-01-11T09:00+13:00",
  ],
  [
    "Wednesdays and Sundays",
    { frequency: 3, daysOfWeek: [3, 7] },
    "2026-12-30T09:00+01:00 2027-01-03T09:00+01:00 2027-01-06T09:00+01:00",
  ],
  [
    "the 31st",
    { frequency: 4, dayOfMonth: 31 },
    "2027-01-31T09:00+01:00 2027-02-28T09:00+01:00 2027-03-31T09:00+02:00 2027-04-30T09:00+02:00",
  ],
  [
    "a leap year",
    { frequency: 4, dayOfMonth: 30 },
    "2028-01-30T09:00+01:00 2028-02-29T09:00+01:00",
  ],
])("each time leads to the next: %s", ([, fields, listed]) => {
  const repeat = repeatOf(fields);
  const times = listed.split(" ").map(Date.parse);
  const before = times.slice(0, -1);
  expect(times.map((atMs) => nextOccurrence(repeat, atMs - 1))).toEqual(times);
  expect(before.map((atMs) => nextOccurrence(repeat, atMs))).toEqual(times.slice(1));
  expect(before.map((atMs) => followingOccurrence(repeat, atMs, atMs))).toEqual(times.slice(1));
});

test("around each zone's change of the clocks, the times are those of Temporal", async () => {
  const { Instant } = Reflect.get(globalThis, "Temporal");
  const minutes = await fc.sample(fc.nat(1_439), { seed: 1, numRuns: 2 });
  for (const timeZone of Intl.supportedValuesOf("timeZone")) {
    for (const start of ["2025-01-01T00:00Z", "2025-07-01T00:00Z"]) {
      const zoned = Instant.from(start).toZonedDateTimeISO(timeZone);
      const day = (zoned.getTimeZoneTransition("next") ?? zoned).toPlainDate();
      for (const minute of [0, 90, 135, 1_410, ...minutes]) {
        const plainTime = { hour: Math.floor(minute / 60), minute: minute % 60 };
        const times = [-2, -1, 0, 1].map(
          (days) => day.add({ days }).toZonedDateTime({ timeZone, plainTime }).epochMilliseconds,
        );
        const repeat = repeatOf({ minute, timeZone });
        const found = times.slice(0, -1).map((atMs) => nextOccurrence(repeat, atMs));
        expect(found, `${timeZone} ${day} ${minute}`).toEqual(times.slice(1));
      }
    }
  }
}, 30_000);

test.for([
  ["puts it an hour later", "Europe/Berlin", "2027-01-08T09:00+02:00", "2027-01-11T09:00+01:00"],
  ["lacks an eastern zone", "Asia/Newtown", "2027-01-08T09:00+12:00", "2027-01-11T09:00+12:00"],
  ["lacks a western zone", "America/Newtown", "2027-01-08T09:00-08:00", "2027-01-11T09:00-08:00"],
] as const)("Monday follows Friday on a leader whose database %s", ([, timeZone, fired, next]) => {
  const atMs = Date.parse(fired);
  expect(followingOccurrence(repeatOf({ frequency: 2, timeZone }), atMs, atMs)).toBe(
    Date.parse(next),
  );
});

test("a repeat without a day or a known zone has no time", () => {
  expect(() => nextOccurrence(repeatOf({ frequency: 3 }), 0)).toThrow(RangeError);
  expect(() => nextOccurrence(repeatOf({ timeZone: "Mars/Olympus" }), 0)).toThrow(RangeError);
});
