import { expect, test } from "vitest";
import { toCsvLine } from "./csv.ts";

test.each([
  ["x;=1+1;", "x;'=1+1;"],
  ["＝1+1", "'＝1+1"],
  ["x;＠a", "x;'＠a"],
  ["\t=1\r\n=2", " '=1  =2"],
  ['a,"=1', `"a,""'=1"`],
  ["ann-lee@example.org", "ann-lee@example.org"],
])("the cell %j stays one cell of text", (cell, written) => {
  expect(toCsvLine([cell, "next"])).toBe(`${written},next\n`);
});
