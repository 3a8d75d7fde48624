import { expect, test } from "vitest";
import {
  joinTexts,
  lineOf,
  parse,
  quoteWithSource,
  searchedTextOf,
  typedFormOf,
  writeWithin,
} from "./index.ts";

const PRICE = { body: "~~40~~35 EUR", exact: true };

test.each([
  [PRICE, { body: "2**3**4" }],
  [{ body: "*bold*" }, PRICE],
  [{ body: "```\nnever closed" }, { body: "prose" }],
])("%j and %j keep their meanings when joined", (first, second) => {
  expect(parse(joinTexts(first, second))).toEqual([...parse(first), ...parse(second)]);
});

test("ordinary texts are joined as they were typed", () => {
  expect(joinTexts({ body: "*one*" }, { body: "* two" })).toEqual({ body: "*one*\n\n* two" });
});

test("a quotation keeps its text, and what is struck stays so when it is cut", () => {
  const quote = quoteWithSource(PRICE, "from [ann]", "/r/1/2");
  expect(parse(writeWithin([quote], 100))).toEqual([quote]);
  const cut = writeWithin(parse({ body: `~~${"🙂 no ".repeat(50)}way~~` }), 100);
  expect(lineOf(cut)).toMatch(/^~🙂 no .*…~$/u);
  expect(Buffer.byteLength(cut.body)).toBeLessThanOrEqual(100);
});

test("search sees whole words and addresses, and a copy has marks but no escapes", () => {
  const text = { body: "**to**day ~~40~~35 \\*a\\* [plan](https://a.test)", exact: true };
  expect(searchedTextOf(text)).toBe("today ~40~35 *a* plan https://a.test");
  expect(typedFormOf(text)).toBe("**to**day ~~40~~35 *a* [plan](https://a.test)");
});
