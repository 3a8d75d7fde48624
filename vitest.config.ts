import { globSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { LongestFirst } from "./tests/harness/file-order.ts";

const NODE_MODULES = "**/node_modules/**";
/** They use real disks and sockets, and some start servers. */
const ON_A_MACHINE = "packages/{backup,bucket,config,tls}/src/**/*.test.ts";
const PROGRAMS = [
  "apps/{command,dev,parley,server}/src/**/*.test.ts",
  ON_A_MACHINE,
  "tests/**/*.test.ts",
];
const BROWSER = "tests/browser/**/*.test.ts";
/** They run whole simulated clusters, mostly in processes of their own. */
const WORLDS = "packages/sim/test/{determinism,mutants,seeds}.test.ts";
/** They change the environment of their process. */
const PLATFORM = "packages/platform/src/**/*.test.ts";
/** Two fill the machine on purpose. The third watches how long the page is busy. */
const ALONE = [
  "tests/e2e/cluster/busy-machine.test.ts",
  "tests/e2e/identity/people.test.ts",
  "tests/browser/far-too-much.test.ts",
];

const BRIEF_PROPERTIES = "tests/harness/brief-properties.ts";
const WITH_BROWSER = {
  globalSetup: "tests/browser/global-setup.ts",
  // A page may have more to do than one moment has room for.
  expect: { poll: { timeout: 60_000 } },
  maxConcurrency: 3,
};

// Storage threads load the sources anew in each test, which takes twice as long without a cache.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, "node_modules/.cache/parley-tests");

function filesWhose(patterns: string[], isWanted: (source: string) => boolean): string[] {
  const cwd = import.meta.dirname;
  const files = globSync(patterns, { cwd, exclude: [NODE_MODULES] });
  return files.filter((file) => isWanted(readFileSync(join(cwd, file), "utf8")));
}

/** The soak leaves these out, because it would change nothing in them. */
const hasNoRepetitions = (source: string) => !/from "(fast-check|.*\/soak\.ts)"/.test(source);
const mocksNoModule = (source: string) => !source.includes("vi.mock(");

export default defineConfig(({ mode }) => {
  const exclude = [NODE_MODULES];
  if (mode === "soak") {
    process.env.PARLEY_SOAK = "1";
    exclude.push(
      ...filesWhose(["{apps,bench,packages,tests}/**/*.test.{ts,tsx}"], hasNoRepetitions),
    );
  }
  // Loading the program anew would take longer than most tests do.
  const sharing = filesWhose(PROGRAMS, mocksNoModule);
  // A mock would outlast its file in a shared process.
  const mocking = filesWhose(
    ["packages/*/{src,test}/**/*.test.ts"],
    (text) => !mocksNoModule(text),
  );
  return {
    test: {
      tags: [
        { name: "slow", description: "`npm test` has no time for it. `.ci/run` runs it." },
        {
          name: "extra",
          description:
            "Slow, and needs containers, Kubernetes, conda-forge or a second browser. Only `npm run test:all` runs it.",
        },
      ],
      // Two noisy cores: bounds are generous, tests wait for conditions and never for a time.
      testTimeout: 120_000,
      hookTimeout: 120_000,
      expect: { poll: { timeout: 20_000 } },
      // Tests with servers spend about half of their time waiting.
      maxWorkers: 2 * availableParallelism(),
      // No test may count on another. The order is the same in every run.
      sequence: { sequencer: LongestFirst, shuffle: { tests: true }, seed: 1 },
      projects: [
        {
          test: {
            name: "rules",
            include: [
              "packages/*/{src,test}/**/*.test.ts",
              "apps/web/src/**/*.test.{ts,tsx}",
              "bench/**/*.test.ts",
              "scripts/languages/*.test.ts",
            ],
            exclude: [...exclude, WORLDS, PLATFORM, ON_A_MACHINE, ...mocking],
            setupFiles: BRIEF_PROPERTIES,
            // What all share is loaded once, which halves the processor time.
            isolate: false,
          },
        },
        {
          test: {
            name: "processes",
            include: [...PROGRAMS, PLATFORM, WORLDS, ...mocking],
            exclude: [...exclude, BROWSER, ...ALONE, ...sharing],
            setupFiles: BRIEF_PROPERTIES,
          },
        },
        {
          test: {
            name: "programs",
            include: sharing,
            exclude: [...exclude, BROWSER, ...ALONE],
            setupFiles: [BRIEF_PROPERTIES, "tests/harness/leave-no-trace.ts"],
            isolate: false,
          },
        },
        {
          test: {
            ...WITH_BROWSER,
            name: "browser",
            include: [BROWSER],
            exclude: [...exclude, ...ALONE],
          },
        },
        {
          test: {
            ...WITH_BROWSER,
            name: "alone",
            include: ALONE,
            exclude,
            maxWorkers: 1,
            sequence: { groupOrder: 1 },
          },
        },
      ],
    },
  };
});
