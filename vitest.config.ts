import { join } from "node:path";
import { defineConfig } from "vitest/config";

const NODE_MODULES = "**/node_modules/**";
const BROWSER = "tests/browser/**/*.test.ts";
/** They keep all cores busy by themselves, and let nobody beside them ask for the time. */
const WORLDS = "packages/sim/test/{determinism,mutants,seeds}.test.ts";
/** Vitest leaves one core free by default, which of two is half of them. */
const ALL_CORES = "100%";

// Storage threads load the sources anew in each test, which takes twice as long without a cache.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, "node_modules/.cache/parley-tests");

export default defineConfig({
  test: {
    tags: [
      {
        name: "slow",
        description:
          "Takes minutes, or repeats what a quicker one shows: `npm run test:all` alone runs it.",
      },
    ],
    // Two noisy cores: bounds are generous, tests wait for conditions and never for a time.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    projects: [
      {
        test: {
          name: "rules",
          include: [
            "packages/*/{src,test}/**/*.test.ts",
            "apps/web/src/**/*.test.{ts,tsx}",
            "bench/**/*.test.ts",
          ],
          exclude: [NODE_MODULES, WORLDS],
          setupFiles: "tests/harness/brief-properties.ts",
          // What all share is loaded once, which halves the processor time.
          isolate: false,
          maxWorkers: ALL_CORES,
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          name: "processes",
          include: ["apps/parley/src/**/*.test.ts", "tests/**/*.test.ts"],
          exclude: [NODE_MODULES, BROWSER],
          maxWorkers: ALL_CORES,
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          name: "worlds",
          include: [WORLDS],
          exclude: [NODE_MODULES],
          maxWorkers: 1,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          name: "browser",
          include: [BROWSER],
          exclude: [NODE_MODULES],
          // A page may have more to do than one moment has room for.
          expect: { poll: { timeout: 60_000 } },
          globalSetup: "tests/browser/global-setup.ts",
          // One worker, and no new one for each file: what all share is loaded once. Some tests watch how long the page is busy, so nothing else runs
          // beside them; of those that say `concurrent` three run at once, because each alone waits for most of its time.
          maxWorkers: 1,
          maxConcurrency: 3,
          isolate: false,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
