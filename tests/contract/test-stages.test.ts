// Every test runs in CI, and `npm test` stays quick. See docs/testing.md.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { projectFor, TEST_FILES } from "../harness/projects.ts";

const read = (file: string) => readFileSync(join(import.meta.dirname, "../..", file), "utf8");
const STARTS_SOMETHING =
  /from "(node:child_process|playwright-core|.*harness\/(command|company|dev-cluster|running-server|server-process|three-servers)\.ts)"/;

test("every test file belongs to a stage of CI, or to `npm test`", () => {
  const stages = /^STAGES=\((.*)\)$/m.exec(read(".ci/run"))?.[1]?.split(" ");
  const quick: string = JSON.parse(read("package.json")).scripts.test;
  const isRun = (project: string) => stages?.includes(project) || quick.includes(`"${project}:*"`);
  expect(TEST_FILES.filter((file) => !isRun(projectFor(file)))).toEqual([]);
});

test("no unit test starts a server, a process or a browser", () => {
  const units = TEST_FILES.filter((file) => projectFor(file) === "unit");
  const misplaced = units.filter((file) => STARTS_SOMETHING.test(read(file)));
  expect(misplaced, "Name such a file *.integration.test.ts").toEqual([]);
});
