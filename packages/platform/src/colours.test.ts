import { expect, test } from "vitest";
import { takesColours } from "./colours.ts";

const terminal = { isTTY: true };
const pipe = {};

test.each([
  [terminal, {}, true],
  [terminal, { TERM: "dumb" }, false],
  [terminal, { NO_COLOR: "1" }, false],
  [terminal, { FORCE_COLOR: "0" }, false],
  [pipe, {}, false],
  [pipe, { CI: "true" }, false],
  [pipe, { FORCE_COLOR: "1" }, true],
  [pipe, { FORCE_COLOR: "1", NO_COLOR: "1" }, false],
])("%j with %j: colours %s", (output, environment, expected) => {
  expect(takesColours(output, environment)).toBe(expected);
});
