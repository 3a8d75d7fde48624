import { LIMITS } from "@parley/protocol";
import { expect, test } from "vitest";
import { fileNameOf } from "./file-name.ts";

test.each([
  "می\u200cخواهم.txt",
  "👨\u200d👩\u200d👧.png",
  "❤\ufe0f.jpg",
  "🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}.svg",
  "क्\u200dष.pdf",
])("%s keeps the joiners that it needs", (name) => expect(fileNameOf(name)).toBe(name));

test.each([
  ["C:\\Users\\ann\\notes.txt", "notes.txt"],
  ["report\u202efdp.exe", "reportfdp.exe"],
  ["a\u200cb\u200d.txt\n", "ab.txt"],
  ["\u200b", "file"],
])("%j is called %j", (name, shown) => expect(fileNameOf(name)).toBe(shown));

test("what is too long loses its middle, and the joiners that it had there", () => {
  const name = fileNameOf(`${"می\u200cخواهم".repeat(50)}.txt`);
  expect(new TextEncoder().encode(name).length).toBeLessThanOrEqual(LIMITS.fileNameBytesMax);
  expect(name).toMatch(/\.txt$/);
  expect(fileNameOf(name)).toBe(name);
});
