// How each project of tests/harness/projects.ts runs.

import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig, type ViteUserConfig } from "vitest/config";
import { FailureList } from "./tests/harness/failure-list.ts";
import { LongestFirst } from "./tests/harness/file-order.ts";
import { type Project, projectFor, TEST_FILES } from "./tests/harness/projects.ts";
import { QuietReporter } from "./tests/harness/quiet-reporter.ts";

type Options = NonNullable<ViteUserConfig["test"]>;

const ROOT = import.meta.dirname;
const CORES = availableParallelism();

// Threads load the sources anew in each test, which takes twice as long without a cache.
process.env.NODE_COMPILE_CACHE ??= join(ROOT, "node_modules/.cache/parley-tests");

const IN_MEMORY: Options = {
  maxWorkers: CORES,
  maxConcurrency: CORES,
  // Node warns whenever the page asks for its own `localStorage`.
  execArgv: ["--no-experimental-webstorage"],
};
/** These tests spend about half of their time waiting. */
const WITH_SERVERS: Options = {
  maxWorkers: 2 * CORES,
  execArgv: [`--import=${new URL("tests/harness/bundled-threads.mjs", import.meta.url)}`],
};
const WITH_BROWSER: Options = {
  maxWorkers: CORES + 1,
  globalSetup: "tests/browser/global-setup.ts",
  testTimeout: 300_000,
  expect: { poll: { timeout: 60_000 } },
};

/** They run in this order. */
const PROJECTS: Record<Project, Options> = {
  unit: IN_MEMORY,
  smoke: WITH_BROWSER,
  long: IN_MEMORY,
  integration: WITH_SERVERS,
  // A poll usually asks a server, which takes processor time from what it waits for.
  e2e: { ...WITH_SERVERS, expect: { poll: { timeout: 20_000, interval: 200 } } },
  releases: { ...WITH_BROWSER, ...WITH_SERVERS },
  browser: WITH_BROWSER,
  alone: { ...WITH_BROWSER, maxWorkers: 1 },
};

const read = (file: string): string => readFileSync(join(ROOT, file), "utf8");
const hasRepetitions = (file: string): boolean =>
  /from "(fast-check|.*\/soak\.ts)"/.test(read(file));

/** Node's own loader is faster than Vite's, but knows neither JSX nor the page's assets. */
function loaderFor(file: string): keyof typeof LOADERS {
  if (read(file).includes("vi.mock(")) return "mocks";
  return file.startsWith("apps/web/") ? "vite" : "node";
}

const LOADERS = {
  node: { experimental: { viteModuleRunner: false, nodeLoader: false } },
  vite: {},
  // A mock would outlast its file in a shared process.
  mocks: { isolate: true },
} satisfies Record<string, Options>;

export default defineConfig(({ mode }) => {
  if (mode === "soak") process.env.PARLEY_SOAK = "1";
  const files = mode === "soak" ? TEST_FILES.filter(hasRepetitions) : TEST_FILES;
  const projects = Object.entries(PROJECTS).flatMap(([name, options], groupOrder) => {
    const own = files.filter((file) => projectFor(file) === name);
    return [...Map.groupBy(own, loaderFor)].map(([loader, include]) => ({
      test: {
        ...options,
        ...LOADERS[loader],
        name: `${name}:${loader}`,
        include,
        sequence: { groupOrder },
      },
    }));
  });
  return {
    test: {
      projects,
      reporters: [new QuietReporter(), new FailureList()],
      tags: [
        {
          name: "extra",
          description: "CI leaves it out. Most need containers, conda-forge or a second browser.",
        },
      ],
      // Loading the program anew for each file would take longer than most tests do.
      isolate: false,
      setupFiles: ["tests/harness/seeded-properties.ts", "tests/harness/leave-no-trace.ts"],
      // Two noisy cores: bounds are generous, tests wait for conditions and never for a time.
      testTimeout: 120_000,
      hookTimeout: 120_000,
      expect: { poll: { timeout: 20_000 } },
      // No test may count on another. The order is the same in every run.
      sequence: { sequencer: LongestFirst, shuffle: { tests: true }, seed: 1 },
    },
  };
});
