import { expect, test } from "vitest";
import { tableOf } from "./cells.ts";

test("cells keep their columns, with gaps, pipes, quotes and line breaks", () => {
  expect(
    tableOf('\tQ1\tQ2\r\na|b\t"two\n""lines"""\t\r\n"so"\t5"\t7\r\n', "")?.split("\n"),
  ).toEqual([
    "|  | Q1 | Q2 |",
    "| --- | --- | --- |",
    '| a\\|b | two "lines" |  |',
    '| "so" | 5" | 7 |',
  ]);
});

test("a single row is a table only if it comes from one", () => {
  expect(tableOf("a\tb", "")).toBeUndefined();
  expect(tableOf("a\tb", "<table><tr>")).toBe("| a | b |\n| --- | --- |");
});

test.each([
  "one cell\n",
  "\tfoo()\n\tbar()",
  "all:\n\tcc main.c",
  "if x:\t\n\treturn",
  "\tmov\tax\n\tadd\tbx",
  "int\ta;\nchar\tb;",
  "#define A\t1\n#define B\t2",
  "a\tb\nc\td\te",
])("%j is not a table", (text) => {
  expect(tableOf(text, "")).toBeUndefined();
});

test("cells that would not fit in a message stay as they are", () => {
  expect(tableOf(`${"a\t".repeat(19)}a\n`.repeat(300), "<table>")).toBeUndefined();
});
