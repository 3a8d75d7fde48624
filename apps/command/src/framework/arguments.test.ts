import { expect, test } from "vitest";
import { duration, wholeUnits } from "./arguments.ts";

const DAY_MS = 86_400_000;

test("a duration is above nothing, and within its bound", () => {
  const read = duration(14 * DAY_MS);
  expect(["90m", "2 Hours", "2 weeks"].map(read)).toEqual([5_400_000, 7_200_000, 14 * DAY_MS]);
  for (const text of ["", "0h", "15d", "2", "-1h"]) expect(() => read(text)).toThrow("up to 14d");
});

test("an option that counts days or seconds takes any duration that is a whole number of them", () => {
  const days = wholeUnits("days", 0, 365);
  expect(["0", "7", "2w", "48h", "3 months"].map(days)).toEqual([0, 7, 14, 2, 90]);
  for (const text of ["", "366", "2y", "1h", "1.5"]) expect(() => days(text)).toThrow("0 to 365");
  expect(wholeUnits("seconds", 1, 3_600)("2min")).toBe(120);
});
