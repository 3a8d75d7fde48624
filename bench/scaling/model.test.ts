import { expect, test } from "vitest";
import type { Costs } from "./costs.ts";
import { capacity, type Layout, LOAD_MAX, plan, simulate } from "./model.ts";

const FREE: Costs = {
  leaderUs: 0,
  followerUs: 0,
  applyUs: 0,
  requestUs: 0,
  deliveryUs: 0,
  sessionUs: 0,
  sessionKiB: 0,
};
const USUAL: Costs = { ...FREE, leaderUs: 40, followerUs: 30, deliveryUs: 30, sessionUs: 50 };
const THREE: Layout = { kind: "one", replicas: 0 };
const SIX: Layout = { kind: "one", replicas: 3 };
/** They send 1,000 messages a second. */
const PEOPLE = 120_000;

test("a seed decides the result", () => {
  expect(simulate(USUAL, 10_000, THREE, 7)).toEqual(simulate(USUAL, 10_000, THREE, 7));
  expect(simulate(USUAL, 10_000, THREE, 7)).not.toEqual(simulate(USUAL, 10_000, THREE, 8));
});

test.each([
  ["share the sessions", { sessionUs: 10 }, 0.4, 0.2],
  ["each apply every message", { applyUs: 100 }, 0.1, 0.1],
  ["add to the leader's work", { leaderUs: 100 }, 0.1, 0.25],
])("read replicas %s", (_, cost, ofThree, ofSix) => {
  expect(simulate({ ...FREE, ...cost }, PEOPLE, THREE).nodes).toBeCloseTo(ofThree);
  expect(simulate({ ...FREE, ...cost }, PEOPLE, SIX).nodes).toBeCloseTo(ofSix);
});

test("groups share the messages, though not quite evenly", () => {
  const four: Layout = { kind: "spread", groups: 4, gateways: 2 };
  const { nodes } = simulate({ ...FREE, applyUs: 400 }, PEOPLE, four);
  expect(nodes).toBeGreaterThan(0.1);
  expect(nodes).toBeLessThan(0.125);
});

test("the capacity is what arithmetic says where there is one cost", () => {
  expect(capacity({ ...FREE, sessionUs: 100 }, 0) / 18_000).toBeCloseTo(1, 1);
});

test("a plan carries its people, and half its gateways would not", () => {
  const layout = plan(USUAL, PEOPLE);
  const { nodes, gateways } = simulate(USUAL, PEOPLE, layout);
  expect(Math.max(nodes, gateways)).toBeLessThanOrEqual(LOAD_MAX);
  const halved = { ...layout, gateways: Math.ceil(layout.gateways / 2) };
  expect(simulate(USUAL, PEOPLE, halved).gateways).toBeGreaterThan(LOAD_MAX);
});
