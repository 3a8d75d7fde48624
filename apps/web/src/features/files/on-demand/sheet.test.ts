import { expect, test } from "vitest";
import { rowsOf } from "./sheet.tsx";

test.each([
  ["a,b\r\n1,2\n3,4\n", false, "a|b / 1|2 / 3|4"],
  ["December\n\nDay;Sum\n1.12.;-850,00", false, "December / Day|Sum / 1.12.|-850,00"],
  ["sep=|\na,b|c", false, "a,b|c"],
  ['a\tb\n"x\ty\n1\t2', false, 'a|b / "x|y / 1|2'],
  ['a,b\n1,"two\nlines"\n3,"cut o', true, "a|b / 1|two\nlines"],
])("%j is read as people mean it", (text, isCut, table) => {
  const rows = rowsOf(text, isCut)?.map((row) => row.join("|"));
  expect(rows?.join(" / ")).toBe(table);
});
