import { expect, test } from "vitest";
import { capacity, modelOf, threadPercent } from "./model.ts";
import { loadPoints } from "./points.ts";

const MODEL = { fixed: 4, perPerson: 0.001, perSession: 0.018 };

test("a model finds the costs that made its points", () => {
  const found = modelOf([
    { people: 1_000, threadPercent: 11, emptyThreadPercent: 3 },
    { people: 2_000, threadPercent: 18, emptyThreadPercent: 4 },
    { people: 5_000, threadPercent: 39, emptyThreadPercent: 7 },
  ]);
  expect(found.fixed).toBeCloseTo(MODEL.fixed, 6);
  expect(found.perPerson).toBeCloseTo(MODEL.perPerson, 6);
  expect(found.perSession).toBeCloseTo(MODEL.perSession, 6);
});

test("more nodes divide the sessions, and nothing else", () => {
  expect(capacity(MODEL, 3)).toBeCloseTo(8_000);
  expect(capacity(MODEL, 6)).toBeCloseTo(14_000);
  expect(capacity(MODEL, Number.POSITIVE_INFINITY)).toBeCloseTo(56_000);
});

test("the model agrees with each measured point within a factor of 1.5", () => {
  const points = loadPoints();
  expect(points.length).toBeGreaterThanOrEqual(3);
  for (const point of points) {
    const ratio = threadPercent(modelOf(points), point.people, 3) / point.threadPercent;
    expect(Math.max(ratio, 1 / ratio)).toBeLessThan(1.5);
  }
});
