import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ACTIONLINT } from "../../scripts/conda-programs.ts";

const WORKFLOW = join(import.meta.dirname, "../../.github/workflows/ci.yml");

test("GitHub's workflow passes actionlint", { tags: "extra" }, ({ skip }) => {
  skip(ACTIONLINT.problem !== undefined, ACTIONLINT.problem);
  const linted = spawnSync(join(ACTIONLINT.bin, "actionlint"), [WORKFLOW], { encoding: "utf8" });
  expect(linted).toMatchObject({ status: 0, stdout: "" });
});
