import { expect, test } from "vitest";
import { asQuote } from "./lines.ts";

test.each(["\n", "\r\n", "\r", "\v", "\u2028"])("lines that end in %j are quoted alike", (end) => {
  expect(asQuote(["one", "", "two", ""].join(end))).toBe("> one\n> \n> two");
});
