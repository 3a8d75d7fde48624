import { expect, test } from "vitest";
import { ProgressWatch } from "./backpressure.ts";

let now = 0;
const clock = { monotonicMs: () => now, wallMs: () => now, after: () => ({ cancel: () => {} }) };

function later(ms: number): void {
  now += ms;
}

test("a node that has something to apply and applies nothing for half a second is stuck, until it does", () => {
  const watch = new ProgressWatch(clock);
  const found: boolean[] = [];
  for (let looks = 0; looks < 12; looks++) {
    found.push(watch.look(7, 8));
    later(50);
  }
  expect(found.filter(Boolean)).toHaveLength(1);
  expect(watch.isStuck).toBe(true);
  watch.look(8, 9);
  expect(watch.isStuck).toBe(false);
});

test("a node that has applied everything is never stuck", () => {
  const watch = new ProgressWatch(clock);
  for (let looks = 0; looks < 30; looks++) {
    expect(watch.look(7, 7)).toBe(false);
    later(50);
  }
});

test("a process that was held up is not stuck for that: what it has to apply has only just come", () => {
  const watch = new ProgressWatch(clock);
  watch.look(7, 7);
  later(5_000);
  expect(watch.look(7, 8)).toBe(false);
  later(5_000);
  expect(watch.look(7, 8)).toBe(false);
  expect(watch.isStuck).toBe(false);
});
