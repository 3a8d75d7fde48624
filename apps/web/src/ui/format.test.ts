import { expect, test } from "vitest";
import {
  dayKey,
  dayLeftMs,
  dayName,
  fileSize,
  initialsOf,
  plainName,
  tooLongText,
} from "./format.ts";

const HOUR_MS = 60 * 60 * 1000;

test("a day ends where the next one begins, also where clocks are put forward or back", () => {
  for (let hour = 0; hour < 366 * 24; hour += 1) {
    const ms = Date.UTC(2026, 0, 1) + hour * HOUR_MS + 1_234;
    const nextMs = ms + dayLeftMs(ms);
    expect(dayKey(nextMs)).not.toBe(dayKey(ms));
    expect(dayKey(nextMs - 1)).toBe(dayKey(ms));
    expect(dayName(ms, nextMs)).toBe("Yesterday");
    expect(dayName(nextMs, nextMs)).toBe("Today");
  }
});

test("a text is too long by its bytes, not by its characters", () => {
  expect(tooLongText("x".repeat(16_384), 16_384)).toBe("");
  expect(tooLongText("🎉".repeat(4_096), 16_384)).toBe("");
  expect(tooLongText(`${"🎉".repeat(4_096)}!`, 16_384)).toContain("16,385 of 16,384 bytes");
});

test("a name loses what can't be seen or turns what follows, and keeps its pictures whole", () => {
  expect(plainName("a\u200bn\u202en\u200d")).toBe("ann");
  expect(plainName("\u2067\u200f")).toBe("(no name)");
  expect(plainName("👩‍👩‍👧 family")).toBe("👩‍👩‍👧 family");
});

test("names keep the invisible characters that shape Persian and flags, and lose the others", () => {
  const scotland = "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}";
  for (const name of ["علی\u200cرضا", scotland, "👩\u200d🚀"]) expect(plainName(name)).toBe(name);
  expect(plainName("a\u200cd\u200da\u202e\u{e0067}")).toBe("ada");
});

test("initials come from the first and the last word, where a script has capitals", () => {
  const names = ["Tom Okafor (he/him)", "ada.lovelace", "Élodie van Öst", "bob", "🇳🇱 Pim", "王 明"];
  expect(names.map(initialsOf)).toEqual(["TO", "AL", "ÉÖ", "B", "🇳🇱", "王"]);
});

test("a size just over a limit does not look like the limit", () => {
  const sizes = [1, 1023 * 1024, 2 ** 20 - 1, 2 ** 23, 2 ** 23 + 1, 2 ** 33];
  expect(sizes.map(fileSize)).toEqual(["1 KB", "1,023 KB", "1 MB", "8 MB", "8.1 MB", "8 GB"]);
});
