import { ParleyError } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Comparison, parseFilter } from "./filter.ts";

const RUNS = { seed: 7644, numRuns: 500 };
const FORMS: readonly (readonly [form: string, field: Comparison["field"]])[] = [
  ["id eq ?", "id"],
  ["userName  EQ ?", "name"],
  ['emails[type eq "work"].value eq ?', "email"],
  ["members eq ?", "member"],
  ["members.value eq ?", "member"],
  ["Members[value eq ?]", "member"],
];
/** Pieces of the grammar, so that values look like filters too. */
const text = fc.string({
  unit: fc.constantFrom(" and ", " or ", "id eq ", '"1"', '"', "\\", "members[value eq ", "]", "é"),
});

test("a filter is read as it was written, whatever its values hold", async () => {
  const comparisons = fc.array(fc.tuple(fc.constantFrom(...FORMS), text), { maxLength: 8 });
  const property = fc.property(comparisons, fc.constantFrom(" and ", "  AND "), (all, and) => {
    const written = all.map(([[form], value]) => form.replace("?", () => JSON.stringify(value)));
    expect(parseFilter(written.join(and))).toEqual(
      all.map(([[, field], value]) => ({ field, value })),
    );
  });
  await fc.assert(property, RUNS);
});

test("any other text is refused, and never read as no filter", async () => {
  const property = fc.property(fc.oneof(text, fc.string()), (filter) => {
    let read: Comparison[];
    try {
      read = parseFilter(filter);
    } catch (error) {
      return error instanceof ParleyError && error.subject === "search";
    }
    return read.length > 0 || filter.trim() === "";
  });
  await fc.assert(property, RUNS);
});

test.for([
  'id eq "1" or id eq "2"',
  'id eq "1" and',
  'and id eq "1"',
  'id eq "1"id eq "2"',
  'not (id eq "1")',
  'id eq "1" and title eq "2"',
  'members[value eq "1"',
  String.raw`id eq "\x"`,
  Array(9).fill('id eq "1"').join(" and "),
])("%s is refused, not read in part", (filter) => {
  expect(() => parseFilter(filter)).toThrow("A filter must be");
});
