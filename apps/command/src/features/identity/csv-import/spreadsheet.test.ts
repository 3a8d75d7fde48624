import { expect, test } from "vitest";
import { readingsOf } from "./spreadsheet.ts";

test("a file from a chat loses its fence and its typographic spaces", () => {
  const sheet = readingsOf(Buffer.from("```csv\nAnn\u00a0Lee,ann@example.org\n```\n")).at(-1);
  expect(sheet?.rows).toMatchObject([{ line: 2, cells: ["Ann Lee", "ann@example.org"] }]);
});
