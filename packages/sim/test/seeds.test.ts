// The simulator as a test: fixed seeds, so that a red build means a changed program. `npm run sim`
// looks where none has looked before.
import { availableParallelism } from "node:os";
import { expect, TestRunner, test } from "vitest";
import { Coverage } from "../src/coverage.ts";
import { runSeeds } from "../src/pool.ts";
import type { SeedResult } from "../src/run-seed.ts";

const SEEDS = Array.from({ length: 500 }, (_, i) => i + 1);
/** Together they come to everything that is counted, or did when they were chosen. */
const CHOSEN = [10, 16, 31, 33, 40, 55, 56, 60, 61, 67, 73, 94, 118, 120];
const SEEDS_MIN = 24;
const FAILURES_SHOWN = 3;

/**
 * Of the seeds at least so many, and as many more as it takes to come to everything that is
 * counted.
 */
async function expectAllKept(seeds: Iterable<number>, seedsMin: number): Promise<void> {
  const coverage = new Coverage();
  let passed = 0;
  const failures: SeedResult[] = [];
  await runSeeds({
    seeds,
    jobs: availableParallelism(),
    isEnough: () =>
      failures.length >= FAILURES_SHOWN || (passed >= seedsMin && coverage.missing().length === 0),
    onResult: (result) => {
      coverage.merge(result.coverage);
      if (result.violation === undefined) passed += 1;
      else failures.push(result);
    },
  });
  const told = failures.map(
    ({ seed, violation }) =>
      `seed ${seed}: ${violation?.property}: ${violation?.detail}\n  replay: npm run sim -- --seed ${seed}`,
  );
  expect(told).toEqual([]);
  // A run that never exercised something has shown nothing about it.
  expect(coverage.missing()).toEqual([]);
}

// A whole run has them among the others.
test.skipIf(TestRunner.matchesTags(["slow"]))(
  `every promise holds over ${SEEDS_MIN} seeds`,
  { timeout: 1_200_000 },
  () => expectAllKept(new Set([...CHOSEN, ...SEEDS]), SEEDS_MIN),
);

test(`every promise holds over ${SEEDS.length} seeds`, { tags: "slow", timeout: 2_400_000 }, () =>
  expectAllKept(SEEDS, SEEDS.length),
);
