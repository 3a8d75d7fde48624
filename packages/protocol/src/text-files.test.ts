import { expect, test } from "vitest";
import { decodeText, readLeniently } from "./text-files.ts";

test.each(["", "\ufeff"])("UTF-8 and UTF-16 are read, beginning with %j", (mark) => {
  const text = `${mark}a: ü\rb`;
  const wide = () => Buffer.from(text, "utf16le");
  for (const bytes of [Buffer.from(text), wide(), wide().swap16()])
    expect(decodeText(bytes)).toBe("a: ü\nb");
});

test.each([
  ['["“a”\u00a0b"]', "“a”\u00a0b"],
  ["[\u00a0“a”]", "a"],
  ["[“Ann’s “best”, ever”]", "Ann’s “best”, ever"],
  ['```json\r\n["say “a”"]\r\n```', "say “a”"],
])("%j is cleaned only if it must be", (text, value) => {
  expect(readLeniently(text, JSON.parse)).toEqual([value]);
});

test("what no cleaning mends is refused", () => {
  expect(() => readLeniently("[“a”", JSON.parse)).toThrow(SyntaxError);
});
