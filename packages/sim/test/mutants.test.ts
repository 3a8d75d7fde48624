import { expect, test } from "vitest";
import { MUTANTS } from "../src/mutants/catalogue.ts";
import { verdictOf } from "../src/mutants/hunt.ts";
import { checkFits, patched } from "../src/mutants/plant.ts";

test("every planted bug still fits the sources", () => {
  for (const mutant of MUTANTS) checkFits(mutant);
});

test("every planted bug has a name of its own, a checker and a bound", () => {
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
  for (const { caughtBy, seedsMax } of MUTANTS) {
    expect(caughtBy.length).toBeGreaterThan(0);
    expect(seedsMax).toBeGreaterThan(0);
  }
});

test("a patch whose text is not there, or there twice, fails loudly", () => {
  const edit = { file: "a.ts", search: "x = 1", replacement: "x = 2" };
  expect(patched("let x = 1;", [edit])).toBe("let x = 2;");
  expect(() => patched("let y = 1;", [edit])).toThrow("does not have the text");
  expect(() => patched("x = 1; x = 1;", [edit])).toThrow("more than once");
});

test("a bug is caught by the checkers that it names alone, and where its world passes without it", () => {
  const mutant = { caughtBy: ["P2 once"] };
  expect(verdictOf(mutant, "P2 once", undefined)).toBe("caught");
  expect(verdictOf(mutant, "P3 order", undefined)).toBe("elsewhere");
  expect(verdictOf(mutant, undefined, undefined)).toBe("missed");
  expect(verdictOf(mutant, "P2 once", "liveness")).toBe("without it too");
});
