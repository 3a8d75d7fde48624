// CommonMark's conversion, beside the reference implementation.
import { createRequire } from "node:module";
import { fromCommonMark } from "@parley/protocol/commonmark";
import { write } from "@parley/protocol/text";
import { expect, test } from "vitest";
import { IS_SOAK } from "../harness/soak.ts";
import { shownByReference } from "./commonmark-reference.ts";
import { hardTexts, plainTexts } from "./markdown-texts.ts";
import { draw } from "./phrases.ts";
import { NO_REAL_TEXTS, realTexts } from "./real-texts.ts";
import { shownOf } from "./shown.ts";
import { expectAllArrive, expectFormatted, expectIntact, type Trial } from "./verdict.ts";

const HARD = await draw(hardTexts, IS_SOAK ? 10_000 : 600);

function convert(source: string): string {
  return shownOf(write(fromCommonMark(source)));
}

function trialOf(source: string, shown: string = convert(source)): Trial {
  return { source, written: source, pieces: shownByReference(source), shown };
}

test("what the reference shows of generated texts arrives", () => {
  expectAllArrive(HARD.map((text) => trialOf(text)));
});

test("what the reference shows of the specification's examples arrives", () => {
  const spec: { tests: { markdown: string }[] } = createRequire(import.meta.url)("commonmark-spec");
  expectAllArrive(spec.tests.map(({ markdown }) => trialOf(markdown.replaceAll("→", "\t"))));
});

test("what the reference shows of real texts arrives", ({ skip }) => {
  const texts = realTexts() ?? skip(NO_REAL_TEXTS);
  expectAllArrive(texts.map((text) => trialOf(text)));
});

// The reference shows 234, which nobody wrote.
test("signs between digits stay", () => {
  expectIntact(["2*3*4"], HARD.slice(0, 200), convert);
});

test("plainly formatted texts are formatted", async () => {
  const trials = (await draw(plainTexts, 200)).map((text) => trialOf(text));
  expectFormatted(trials);
  expectAllArrive(trials);
});

test.for<[string, string, string]>([
  ["a lost sign", "-5 °C", "5 °C"],
  ["joined words", "old\nrows", "oldrows"],
  ["swapped words", "yes no", "no yes"],
  ["a changed number", "3. a\n17. b", "3. a\n4. b"],
  ["an invented number", "- a\n- b", "1. a\n2. b"],
  ["an entity that nobody wrote", "a < b", "a &lt; b"],
  ["an entity in a formatted line", "**a** &lt; b", "a &lt; b"],
  ["a lost entity", "a &lt; b", "a b"],
  ["a moved cell", "| a | b |\n| - | - |\n| | 2 |", "a | b\n2 | "],
])("the judge notices %s", ([, source, shown]) => {
  expect(() => expectAllArrive([trialOf(source, shown)])).toThrow(/lost|invented/);
});

test("the judge allows a counted-up number beside the same written one, and no more", () => {
  const judge = (source: string, shown: string) => () => expectAllArrive([trialOf(source, shown)]);
  const repeating = "1. a 2*3*4\n1. b";
  expect(judge(repeating, "1. a 2*3*4\n2. b")).not.toThrow();
  expect(judge(repeating, "1. a 2*3*4\n2. b 2")).toThrow("invented");
  expect(judge(repeating, "1. a 2*3*4\n2. b 1 1")).toThrow("invented");
  expect(judge(repeating, "1. a 2*3*4\n3. b")).toThrow("invented");
  expect(judge("1. a 2*3*4\n5. b", "1. a 2*3*4\n2. b")).toThrow("invented");
  expect(judge("- a 2*3*4\n- b", "• a 2*3*4\n2. b")).toThrow("invented");
});

test("the judge ends a table at a list, and nowhere else", () => {
  const judge = (below: string, shown: string) => () =>
    expectAllArrive([trialOf(`| a | b |\n| - | - |\n${below}`, `a | b\n${shown}`)]);
  expect(judge("7) c\n9) d", "7. c\n9. d")).not.toThrow();
  expect(judge("7) c\n9) d", "7. c\n8. d")).toThrow("lost");
  expect(judge("7) c", "• c")).toThrow("lost");
  expect(judge("7)c", "7. c")).toThrow("lost");
  expect(judge("\nc\n7) d", "c\n7. d")).toThrow("lost");
});

test("the judge lets every text stay as it is, but not all of them", async () => {
  const trials = (await draw(plainTexts, 100)).map((text) => trialOf(text, text));
  expectAllArrive([trialOf("**a** &lt; b", "**a** &lt; b")]);
  expectAllArrive(trials);
  expect(() => expectFormatted(trials)).toThrow("stayed text");
});
