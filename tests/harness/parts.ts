// `npm run test:all` and `npm run soak` in parts, each of which takes at most 45 minutes on two
// recent cores. A file belongs to the first entry that takes it. See docs/testing.md.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFor, TEST_FILES } from "./projects.ts";

export type Suite = "all" | "soak";

export interface Part {
  readonly name: string;
  readonly files: readonly string[];
  /** Values of PARLEY_SHARD, one for each process. They run side by side. */
  readonly shards: readonly string[];
}

interface Subject {
  takes(file: string): boolean;
  /** The shards of each part, by the part's name. */
  readonly parts: Readonly<Record<string, readonly string[]>>;
}

const WHOLE = ["1/1"];
const isInMemory = (file: string): boolean => ["unit", "long"].includes(projectFor(file));

const SUBJECTS: Record<Suite, readonly Subject[]> = {
  all: [
    { takes: (file) => file.startsWith("tests/install/"), parts: { install: WHOLE } },
    { takes: (file) => projectFor(file) === "releases", parts: { releases: WHOLE } },
    { takes: (file) => file.startsWith("tests/browser/"), parts: { browser: WHOLE } },
    { takes: (file) => file.startsWith("tests/e2e/"), parts: { e2e: WHOLE } },
    { takes: () => true, parts: { rest: WHOLE } },
  ],
  soak: [
    {
      takes: (file) => file.endsWith("/seeds.long.test.ts"),
      parts: { "seeds-1": ["1/2"], "seeds-2": ["2/2"] },
    },
    {
      // One file runs on one core.
      takes: (file) => file.endsWith("/access.long.test.ts"),
      parts: { "access-1": ["1/4", "2/4"], "access-2": ["3/4", "4/4"] },
    },
    { takes: (file) => file.endsWith("/mutants.long.test.ts"), parts: { "planted-bugs": WHOLE } },
    {
      takes: (file) => /\/(damaged-\w+|model\/\w+)\.long\.test\.ts$/.test(file),
      parts: { damage: WHOLE },
    },
    { takes: (file) => file.startsWith("tests/browser/explorer/"), parts: { explorer: WHOLE } },
    { takes: isInMemory, parts: { memory: WHOLE } },
    { takes: () => true, parts: { servers: WHOLE } },
  ],
};

/** The soak has the files that import fast-check or its switch. */
export function filesOf(suite: Suite): readonly string[] {
  if (suite === "all") return TEST_FILES;
  const read = (file: string) => readFileSync(join(import.meta.dirname, "../..", file), "utf8");
  return TEST_FILES.filter((file) => /from "(fast-check|.*\/soak\.ts)"/.test(read(file)));
}

export function partsOf(suite: Suite): Part[] {
  const subjects = SUBJECTS[suite];
  const files = Map.groupBy(filesOf(suite), (file) => subjects.find(({ takes }) => takes(file)));
  return subjects.flatMap((subject) =>
    Object.entries(subject.parts).map(([name, shards]) => ({
      name,
      files: files.get(subject) ?? [],
      shards,
    })),
  );
}
