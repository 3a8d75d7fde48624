import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import type { Syntax } from "./index.ts";
import { parse } from "./index.ts";
import { formatsIn } from "./outline.ts";

const SHOWN = ["strong", "em", "del", "code", "a", "pre", "blockquote"];
const named = (letter: string, kinds: readonly string[]) =>
  [letter, ...SHOWN.filter((kind) => kinds.includes(kind))].join(" ");

/** The letters K and W, each with its formats, as a reader sees them. */
function forReaders(text: string): string[] {
  const lettersOf = (node: Syntax, kinds: string[]): string[] =>
    typeof node === "string"
      ? (node.match(/[KW]/g) ?? []).map((letter) => named(letter, kinds))
      : node.children.flatMap((child) => lettersOf(child, [...kinds, node.kind]));
  return parse({ body: text }).flatMap((node) => lettersOf(node, []));
}

/** The same, as the editor shows them. It hides what lies in a format's marks. */
function inEditor(text: string): string[] {
  const formats = formatsIn(text);
  return [...text.matchAll(/[KW]/g)].flatMap(({ index, 0: letter }) => {
    const around = formats.filter(({ from, to }) => from <= index && index < to);
    const isHidden = around.some(({ innerFrom, innerTo }) => index < innerFrom || index >= innerTo);
    return isHidden
      ? []
      : named(
          letter,
          around.map(({ kind }) => kind),
        );
  });
}

test("marks lie around their words, also in a list in a quotation", () => {
  const text = "> - **a _b_**\n>   [c](https://x.org) `d`\n## e";
  const found = formatsIn(text).map(({ kind, from, to, innerFrom, innerTo }) => [
    kind,
    text.slice(from, innerFrom),
    text.slice(innerTo, to),
  ]);
  expect(found).toEqual([
    ["em", "_", "_"],
    ["strong", "**", "**"],
    ["a", "[", "](https://x.org)"],
    ["code", "`", "`"],
    ["blockquote", "", ""],
    ["strong", "## ", ""],
  ]);
});

test("what the editor shows is what readers see", async () => {
  const marks = "* ** *** _ ~ ~~ ` ``` [ ](https://x.org) \\".split(" ");
  const lines = ["\n", "\n\n", "\n> ", "\n- ", "\n1. ", "\n  ", "\n## ", "\n+ ", "\r\n"];
  const words = [
    "K",
    "W",
    " K",
    "W ",
    " ",
    " *K* ",
    " _W K_ ",
    " **K",
    "W** ",
    " https://x.org/K ",
  ];
  const texts = fc.array(fc.constantFrom(...marks, ...lines, ...words, ...words), {
    size: "medium",
  });
  const check = (parts: string[]) => {
    expect(inEditor(parts.join(""))).toEqual(forReaders(parts.join("")));
  };
  await fc.assert(fc.property(texts, check), { seed: 1, numRuns: 3_000 });
});

/** How many items the methods of arrays pass to their callbacks. */
function countVisits(work: () => void): number {
  let visits = 0;
  const spies = (["filter", "find", "findIndex", "findLastIndex"] as const).map((name) => {
    const original = Array.prototype[name];
    return vi.spyOn(Array.prototype, name).mockImplementation(function (this: unknown, visit) {
      const counted = (...args: unknown[]) => {
        visits += 1;
        return Reflect.apply(visit, undefined, args);
      };
      return Reflect.apply(original, this, [counted]);
    });
  });
  try {
    work();
    return visits;
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

test.each(["*a*\n", "- *a*\n+ a\n"])("many lines of %j take linear work (P11)", (lines) => {
  const text = lines.repeat(500);
  expect(countVisits(() => formatsIn(text))).toBeLessThan(2 * text.length);
});
