import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseSpots } from "./kept-spots.ts";

test("spots come back as they were kept, without those that are broken", () => {
  const kept = [
    ["7:0", { seq: 85, offsetPx: -12.5, readSeq: 90 }],
    ["8:0", { seq: 3, readSeq: 3 }],
  ];
  const broken = [["9:0", { seq: "85", readSeq: 0 }]];
  expect([...parseSpots(JSON.stringify([...kept, ...broken]))]).toEqual(kept);
});

test("whatever the storage holds, a list gets numbers that it can go to", async () => {
  const value = fc.oneof(fc.integer(), fc.jsonValue());
  const spot = fc.record({ seq: value, readSeq: value, offsetPx: value });
  const pairs = fc.array(fc.tuple(fc.string(), spot)).map((all) => JSON.stringify(all));
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json(), pairs), (text) => {
      for (const { seq, offsetPx = 0 } of parseSpots(text).values()) {
        expect(Number.isInteger(seq) && seq >= 0 && Number.isFinite(offsetPx)).toBe(true);
      }
    }),
  );
});
