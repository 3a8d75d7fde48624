// Runs the consensus scenarios with a planted bug, in a process of their own.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { Violation } from "../observer.ts";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
const PLANT_FIRST = new URL("plant-first.ts", import.meta.url).href;

/**
 * What the first scenario that goes otherwise is, and how; undefined = all go as they are written.
 * `mutant`: undefined = no bug.
 */
export function violatedScenario(mutant: string | undefined): Violation | undefined {
  const hook = mutant === undefined ? [] : ["--import", PLANT_FIRST];
  const program = ["packages/raft/scenarios/run.ts", "packages/raft/scenarios/files"];
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ["--no-warnings", ...hook, ...program],
    { cwd: ROOT, encoding: "utf8", env: { ...process.env, PARLEY_PLANTED_BUG: mutant } },
  );
  if (status === 0) return undefined;
  const found = /^=== .*\/(?<name>\S+)\n(?<detail>[\s\S]*?)\n(?:===|\n)/m.exec(stdout)?.groups;
  const { name = "", detail = "" } = found ?? {};
  return name === ""
    ? { property: "the scenarios run", detail: stderr }
    : { property: name, detail };
}
