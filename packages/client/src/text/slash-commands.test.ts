import { expect, test } from "vitest";
import { COMMAND_SYNTAX, typedCommand } from "./slash-commands.ts";

const TABLE = "\ta\tb\nc\td\t";

test.each([
  [" /topic \t lunch\t\n", "lunch"],
  ["/me\ta\nb \n\t", "a\nb"],
  ["/help\n\t", ""],
  [`/me\n\n${TABLE}\n`, TABLE],
])("%j has the arguments %j", (line, rest) => expect(typedCommand(line).rest).toBe(rest));

test("a table after the recipients keeps its empty corners", () => {
  const { rest } = typedCommand(`/dm ann \n\n${TABLE}`);
  expect(COMMAND_SYNTAX.peopleText.exec(rest)?.slice(1)).toEqual(["ann", TABLE]);
});
