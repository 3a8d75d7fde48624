import { LIMITS } from "@parley/protocol";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { leadingWhen, reminderOf, type When, whenOf } from "./when.ts";

/** A Saturday, at noon in Berlin. Summer time begins that night, and ends on 31 October. */
const NOW_MS = Date.parse("2027-03-27T11:00Z");

beforeAll(() => void vi.stubEnv("TZ", "Europe/Berlin"));
afterAll(() => void vi.unstubAllEnvs());

const stamp = (ms: number) => new Date(ms).toISOString().slice(5, 16);

function shown(when: When): string {
  if (when.kind !== "at") return when.kind;
  const other = when.otherAtMs === undefined ? "" : ` or ${stamp(when.otherAtMs)}`;
  return stamp(when.atMs) + (when.isRepeated ? " twice" : "") + other;
}

const read = (text: string, nowMs = NOW_MS) => shown(whenOf(text, nowMs));

test.each([
  ["in 20m", "03-27T11:20"],
  ["An hour", "03-27T12:00"],
  ["14:30", "03-27T13:30"],
  ["at 3 PM", "03-27T14:00"],
  ["12am", "03-27T23:00"],
  ["9:00", "03-28T07:00"],
  ["tomorrow", "03-28T07:00"],
  ["tomorrow at 8", "03-28T06:00"],
  ["on Monday １０:１５", "03-29T08:15"],
  ["sat", "04-03T07:00"],
  ["2027-12-24T18:00", "12-24T17:00"],
  ["2027-12-24T18:00:00.000Z", "12-24T18:00"],
  ["tomorrow 2:30", "skipped"],
  ["2:30", "skipped"],
  ["2027-03-28 02:30+01:00", "03-28T01:30"],
  ["2027-10-31 02:30", "10-31T00:30 twice"],
  ["2027-10-31 02:30 +01:00", "10-31T01:30"],
  ["next week", "04-03T07:00"],
  ["3 April at 4pm", "04-03T14:00"],
  ["tonight", "03-27T21:00"],
  ["monday morning", "03-29T07:00"],
  ["in half an hour", "03-27T11:30"],
  ["in 2 days at 5pm", "03-29T15:00"],
  ["5pm saturday", "04-03T15:00"],
  ["2:30am tomorrow", "skipped"],
  ["monday 3:15", "03-29T01:15 or 03-29T13:15"],
  ["monday 03:15", "03-29T01:15"],
  ["today at 3", "03-27T14:00"],
  ["4/5", "unknown"],
  ["today 11:59", "past"],
  ["0s", "past"],
  ["in 2 years", "far"],
  ["2027-04-31", "invalid"],
  ["tomorrow 24:00", "invalid"],
  ["13pm", "invalid"],
  ["9", "unknown"],
  ["soon", "unknown"],
  ["", "unknown"],
])("%j is %s", (text, expected) => {
  expect(read(text)).toBe(expected);
});

test("between the two readings of a repeated time, it is the second", () => {
  expect(read("02:30", Date.parse("2027-10-31T00:45Z"))).toBe("10-31T01:30");
});

test.each([
  ["tomorrow at 9:30 Call Ann\n\ntoday", "at", "Call Ann\n\ntoday"],
  ["tomorrow 3 things", "at", "3 things"],
  ["in 1h 30m tea", "at", "tea"],
  ["in an hour tea", "at", "tea"],
  ["in 1h a second opinion", "at", "a second opinion"],
  ["tomorrow 2:30 too early", "skipped", "too early"],
  ["tomorrow 25:00 typo", "invalid", "typo"],
  ["Call Ann", "unknown", "Call Ann"],
])("%j begins with a moment that is %s", (text, kind, rest) => {
  expect(leadingWhen(text, NOW_MS)).toMatchObject({ when: { kind }, rest });
});

test.each([
  ["5pm friday We are closing", "04-02T15:00", "We are closing"],
  ["3pm tomorrow call Bob", "03-28T13:00", "call Bob"],
  ["tomorrow at 3 p.m. x", "03-28T13:00", "x"],
  ["monday at 3 call", "03-29T13:00 or 03-29T01:00", "call"],
  ["tomorrow noon lunch", "03-28T10:00", "lunch"],
  ["tomorrow 14.30 lunch", "03-28T12:30", "lunch"],
  ["9am PST call", "03-27T17:00", "call"],
  ["9am get milk", "03-28T07:00", "get milk"],
  ["9am cat food", "03-28T07:00", "cat food"],
  ["tomorrow 9:00 +1 for that", "03-28T07:00", "+1 for that"],
  ["tomorrow at 9 a word", "03-28T07:00", "a word"],
  ["tomorrow Morning all", "03-28T07:00", "Morning all"],
  ["5pm may I leave?", "03-27T16:00", "may I leave?"],
  ["3pm to 4pm is booked", "03-27T14:00", "to 4pm is booked"],
  ["20m tomorrow is a holiday", "03-27T11:20", "tomorrow is a holiday"],
])("%j takes all of its time and none of its text", (text, time, words) => {
  const { when, rest } = leadingWhen(text, NOW_MS);
  expect([shown(when), rest]).toEqual([time, words]);
});

test.each([
  ["me in 10 minutes to call Tom", "03-27T11:10", "call Tom"],
  ["me to call Tom in 10 minutes", "03-27T11:10", "call Tom"],
  ["friday call Ann at 4pm", "04-02T14:00", "call Ann"],
  ["check in on Ann tomorrow at 10", "03-28T08:00", "check in on Ann"],
  ["20m prepare the talk at 4pm", "03-27T11:20", "prepare the talk at 4pm"],
  ["9:00 pack for the trip on friday", "04-02T07:00", "pack for the trip"],
  ["tomorrow #12", "03-28T07:00", "#12"],
  ["run 5 minutes", "unknown", "run 5 minutes"],
])("the reminder %j is understood", (text, time, words) => {
  const { when, rest } = reminderOf(text, NOW_MS);
  expect([shown(when), rest]).toEqual([time, words]);
});

test("any text gives a moment that the servers take, or a reason", async () => {
  const parts = ["in", "at", "tomorrow", "mon", "9", ":", "30", "pm", "T", "z", "+", "-", " ", "h"];
  const dates = [
    "2027-10-31",
    "0000-00-00",
    "9999-12-31",
    "99:99",
    "9".repeat(40),
    " next ",
    " PST",
    "may ",
  ];
  const words = fc.array(fc.oneof(fc.constantFrom(...parts, ...dates), fc.string()));
  await fc.assert(
    fc.property(words, (all) => {
      const { when } = reminderOf(all.join(""), NOW_MS);
      if (when.kind !== "at") return true;
      const { atMs } = when;
      return Number.isInteger(atMs) && atMs > NOW_MS && atMs <= NOW_MS + LIMITS.laterMsMax;
    }),
    { seed: 1, numRuns: 2_000 },
  );
});
