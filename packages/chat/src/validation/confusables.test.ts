import { visibleOnly, withoutUnseen } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  cleanLine,
  LINES,
  roomKeyOf,
  validateDisplayName,
  validateFileName,
  validateRoomName,
  validateTopic,
  validateUsername,
} from "./text.ts";

test.each([
  ["\u0430nn", "a Cyrillic a"],
  ["\u0430\u200bnn", "a Cyrillic a, set apart unseen"],
  ["pay\u0440al", "a Cyrillic r"],
  ["\u039Anna", "a Greek kappa"],
  ["g\u03BFogle", "a Greek omicron"],
])("a username that looks like another is refused: %s, %s", (name) => {
  expect(() => validateUsername(name)).toThrow("alphabets that look alike");
  expect(() => validateDisplayName(name, "mallory")).toThrow("alphabets that look alike");
  expect(() => validateRoomName(`the ${name}`)).toThrow("alphabets that look alike");
});

test.each([
  "яна",
  "Команда Frontend",
  "дизайн-team",
  "Ωmega ΔT",
  "Σίσυφος",
  "李小龍 Bruce",
  "Ångström",
  "مرحبا world",
  "Việt Nam",
])("words of one alphabet each, and letters that look like no other, are welcome: %s", (name) => {
  expect(validateRoomName(name)).toBe(name.normalize("NFC"));
  expect(validateDisplayName(name, "x")).toBe(name.normalize("NFC"));
});

test.each([
  ["ann\u200d", "ann"],
  ["a\u200dnn", "ann"],
  ["\u200d🎉", "🎉"],
  ["🎉\u200d", "🎉"],
  ["ann1\ufe0f", "ann1"],
  ["On call ⚡\ufe0f", "On call ⚡"],
  ["❤\ufe0e", "❤"],
  ["ann \u200b", "ann"],
  ["\u2066ann\u2069", "ann"],
  ["\u202enna", "nna"],
  ["ann\u200cb", "annb"],
  ["رضا\u200cزاده", "رضازاده"],
  ["🏴x\u{e0067}", "🏴x"],
  ["ann\u{e0100}", "ann"],
  ["葛\u{e0100}\u{e0101}", "葛\u{e0100}"],
  ["a\ufe0f\u200d🎉", "a🎉"],
  ["e\u200b\u0301", "\u00e9"],
])("a joiner, selector or direction mark that nobody sees is dropped: %j", (typed, shown) => {
  for (const validate of [validateRoomName, validateTopic, validateFileName]) {
    expect(validate(typed)).toBe(shown);
  }
  expect(validateDisplayName(typed, "x")).toBe(shown);
});

test.each(["葛\u{e0100}城", "র\u200d্যাব", "ᠠ\u180bᠨ", "ه\u200d.ش"])(
  "a variant of a letter is kept, but makes no other room: %s",
  (name) => {
    expect(validateRoomName(name)).toBe(name);
    expect(roomKeyOf(name)).toBe(roomKeyOf(visibleOnly(name)));
  },
);

test("cleaning keeps all that is visible, and cleaning again changes nothing", async () => {
  const unseen = "\u200b\u200c\u200d\u061c\u180b\u202e\ufe0e\ufe0f\u{e0067}\u{e0100}";
  const unit = fc.constantFrom(...unseen, ..."e1 \u0301\u20e3⚡❤🏴葛هاর্\u09bcᠠ");
  const seen = (text: string) => visibleOnly(text).normalize("NFC").trim();
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 12 }), (typed) => {
      const clean = cleanLine(LINES.topic, typed);
      expect(seen(clean)).toBe(seen(typed));
      expect(withoutUnseen(clean).normalize("NFC").trim()).toBe(clean);
    }),
    { numRuns: 2_000, seed: 1 },
  );
});

test.each([
  "👩‍👩‍👧 family",
  "❤️‍🔥",
  "👁️‍🗨️",
  "👩🏽‍💻",
  "🏳️‍🌈",
  "1️⃣",
  "☎️ phone",
  "ශ්‍රී ලංකා",
  "क्‍ष",
  "🎉\ufe0e",
  "می\u200cخواهم",
  "🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f} fans",
])("what an emoji or a ligature needs is kept: %s", (name) => {
  expect(validateRoomName(name)).toBe(name.normalize("NFC"));
});

test("marks that reach over the neighbours are refused; those that languages have are not", () => {
  expect(() => validateRoomName(`z${"\u0336".repeat(9)}`)).toThrow("too many marks");
  expect(() => validateUsername(`z${"\u0301".repeat(9)}`)).toThrow("too many marks");
  expect(validateRoomName("ǖ Ṩ ệ บื้อ שָׁלוֹם")).toBe("ǖ Ṩ ệ บื้อ שָׁלוֹם".normalize("NFC"));
});
