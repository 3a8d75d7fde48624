import * as fc from "fast-check";
import { expect, test } from "vitest";
import { rangeOf } from "./attachment.ts";

test.each([
  ["bytes=0-", [0, 10]],
  ["bytes=2-4", [2, 5]],
  ["bytes=2-99", [2, 10]],
  ["bytes=-3", [7, 10]],
  ["bytes=-99", [0, 10]],
  ["bytes=0-1,4-5", undefined],
  ["bytes=-", undefined],
])("%s of ten bytes", (header, range) => expect(rangeOf(header, 10)).toEqual(range));

test("no header leads outside the file", async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^bytes=[\d.e]{0,22}-{1,2}\d{0,22}$/), (header) => {
      const [from, to] = rangeOf(header, 10) ?? [0, 10];
      return Number.isInteger(from) && from >= 0 && to <= 10;
    }),
  );
});
