import { expect, test } from "vitest";
import { memoizable, withMemo } from "./memo.ts";

test("a call reuses the results of the call before it, and no others", () => {
  let computed = "";
  const toUpper = memoizable((letter: string) => {
    computed += letter;
    return letter.toUpperCase();
  });
  const shout = withMemo((word: string) => [...word].map(toUpper).join(""));
  expect(["ab", "ac", "ab"].map(shout)).toEqual(["AB", "AC", "AB"]);
  expect(computed).toBe("abcb");
  toUpper("a");
  expect(computed).toBe("abcba");
});
