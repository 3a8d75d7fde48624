import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Calendar } from "./calendar.ts";
import { ToolError } from "./tool-error.ts";

/** Wednesday in Berlin, but still Tuesday in UTC. Summer time began on the Sunday before. */
const NOW_MS = Date.parse("2027-03-31T00:30+02:00");
const berlin = new Calendar(NOW_MS, "Europe/Berlin");

test.for([
  ["today", "2027-03-31T00:00+02:00", "2027-04-01T00:00+02:00"],
  [" Monday ", "2027-03-29T00:00+02:00", "2027-03-30T00:00+02:00"],
  ["sunday", "2027-03-28T00:00+01:00", "2027-03-29T00:00+02:00"],
  ["２０２７-01-31", "2027-01-31T00:00+01:00", "2027-02-01T00:00+01:00"],
])("the day %s counts whole", ([day, since, before]) => {
  expect(berlin.describePeriod(berlin.readPeriod(day, day))).toEqual({ since, before });
});

test.for([
  ["2h", "2027-03-30T22:30+02:00"],
  ["90 minutes ago", "2027-03-30T23:00+02:00"],
  ["yesterday\u00a014:30", "2027-03-30T14:30+02:00"],
  ["2027-03-01T08:00:00.000Z", "2027-03-01T09:00+01:00"],
] as const)("since %s", ([text, moment]) => {
  expect(berlin.readPeriod(text).sinceMs).toBe(Date.parse(moment));
});

test.for([
  ["in 2h", "2027-03-31T02:30+02:00"],
  ["Monday at 9:00", "2027-04-05T09:00+02:00"],
  ["2027-12-24T18:00", "2027-12-24T18:00+01:00"],
] as const)("a reminder for %s", ([text, moment]) => {
  expect(berlin.readDueTime(text)).toBe(Date.parse(moment));
});

test.for([
  ["wednesday 09:00", "2027-03-31 or 2027-04-07"],
  ["2027-10-31T02:30", "clocks change"],
  ["friday", "time of day"],
  ["tomorrow 9am", "like `tomorrow 09:00`"],
  ["tomorrow at 3", "not a time"],
  ["tomorrow 3:00 pm", "not a time"],
  ["2027-02-30T09:00", "not a time"],
  ["today 25:00", "not a time"],
  ["2h ago", "not a time"],
] as const)("%s is not guessed at", ([text, question]) => {
  expect(() => berlin.readDueTime(text)).toThrow(question);
});

test("a period that ends before it begins is refused", () => {
  expect(() => berlin.readPeriod("monday", "friday")).toThrow("not after");
});

test.for(["", "Mars/Olympus"])("with the zone '%s', a reminder needs an offset", (zone) => {
  const calendar = new Calendar(NOW_MS, zone);
  expect(calendar.describeNow()).toMatch(/22:30\+00:00 \(tuesday, .* unknown/);
  expect(() => calendar.readDueTime("tomorrow 09:00")).toThrow("UTC offset");
  expect(calendar.readDueTime("in 1s")).toBe(NOW_MS + 1_000);
});

test("any text gives a time that can be shown, or a refusal", async () => {
  const piece = fc.constantFrom(
    ..."9999-12-31|0000-01-01|monday|today|in | ago|T| |23:59|:60|Z|+99|-01:00|y|h|.|9999999999".split(
      "|",
    ),
  );
  const text = fc.string({ unit: fc.oneof(piece, piece, fc.string()), minLength: 1, maxLength: 4 });
  const reads = fc.property(text, fc.boolean(), (typed, isDue) => {
    try {
      const atMs = isDue ? berlin.readDueTime(typed) : (berlin.readPeriod(typed).sinceMs ?? 0);
      expect(berlin.format(atMs)).toMatch(/^\d{4}-/);
    } catch (cause) {
      if (!(cause instanceof ToolError)) throw cause;
    }
  });
  await fc.assert(reads, { numRuns: 2_000 });
});
