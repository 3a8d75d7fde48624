import { LIMITS } from "@parley/protocol";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { leadingWhen, whenOf } from "./when.ts";

/** A Saturday, at noon in Berlin. Summer time begins that night, and ends on 31 October. */
const NOW_MS = Date.parse("2027-03-27T11:00Z");

beforeAll(() => void vi.stubEnv("TZ", "Europe/Berlin"));
afterAll(() => void vi.unstubAllEnvs());

function read(text: string, nowMs = NOW_MS): string {
  const when = whenOf(text, nowMs);
  if (when.kind !== "at") return when.kind;
  return new Date(when.atMs).toISOString().slice(5, 16) + (when.isRepeated ? " twice" : "");
}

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
  expect(read("2:30", Date.parse("2027-10-31T00:45Z"))).toBe("10-31T01:30");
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

test("any text gives a moment that the servers take, or a reason", () => {
  const parts = ["in", "at", "tomorrow", "mon", "9", ":", "30", "pm", "T", "z", "+", "-", " ", "h"];
  const dates = ["2027-10-31", "0000-00-00", "9999-12-31", "99:99", "9".repeat(40)];
  const words = fc.array(fc.oneof(fc.constantFrom(...parts, ...dates), fc.string()));
  fc.assert(
    fc.property(words, (all) => {
      const { when } = leadingWhen(all.join(""), NOW_MS);
      if (when.kind !== "at") return true;
      const { atMs } = when;
      return Number.isInteger(atMs) && atMs > NOW_MS && atMs <= NOW_MS + LIMITS.laterMsMax;
    }),
    { seed: 1, numRuns: 2_000 },
  );
});
