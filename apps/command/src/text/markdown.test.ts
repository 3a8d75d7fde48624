import { stripVTControlCharacters } from "node:util";
import picocolors from "picocolors";
import { expect, test } from "vitest";
import { markdownText } from "./markdown.ts";

const colours = picocolors.createColors(true);

test("marks become styles, except in code and without colours", () => {
  const { bold, italic, strikethrough, cyan } = colours;
  const text = "**two** _or_ ~three~ by `**ra**`, 2 ** 3\n```\n**kept**\n```";
  expect(markdownText({ body: text }, colours)).toBe(
    `${bold("two")} ${italic("or")} ${strikethrough("three")} by ${cyan("**ra**")}, 2 ** 3\n  ${cyan("**kept**")}`,
  );
  expect(markdownText({ body: text }, picocolors.createColors(false))).toBe(text);
});

test.each([
  ["Plan:\n- pack\n  1. tent\n- [x] fuel", "Plan:\n• pack\n  1. tent\n• [x] fuel"],
  ["> one\n> two\nyes", "\n> one\n> two\nyes"],
  ["[plan](https://a.example/p) www.b.example", "plan <https://a.example/p> www.b.example"],
  ["[https://a.example](https://b.example)", "https://a.example <https://b.example>"],
  [
    "| who | n |\n|-|-|\n| **Annabel** | 1 |\n| 太郎 | 2 |",
    "\nwho     │ n\nAnnabel │ 1\n太郎    │ 2",
  ],
])("%j is laid out as %j", (text, shown) => {
  expect(stripVTControlCharacters(markdownText({ body: text }, colours))).toBe(shown);
});

test("an exact text shows its numbering, and never its escapes", () => {
  const text = { body: "b) **to**day \\*a\\*", exact: true };
  expect(stripVTControlCharacters(markdownText(text, colours))).toBe("b. today *a*");
  expect(markdownText(text, picocolors.createColors(false))).toBe("b) **to**day *a*");
});
