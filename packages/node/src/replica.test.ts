import { expect, test } from "vitest";
import { timeLeap } from "./replica.ts";

const NOW_MS = 1_800_000_000_000;
const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;

test("a leap of the chat's time is told, and that time passes is not", () => {
  const before = { dateMs: NOW_MS, ageMs: 5 };
  const leap = (dateMs: number, ageMs: number) => timeLeap(before, { dateMs, ageMs });
  expect(leap(NOW_MS + 5 * HOUR_MS, 5 + 5 * HOUR_MS)).toBeUndefined();
  expect(leap(NOW_MS - 3 * HOUR_MS, 5)).toContain("3 hours back");
  expect(leap(NOW_MS + YEAR_MS, 5)).toContain("365 days forward");
});
