// Loads the sources of a release, or today's in the same way.
import { join } from "node:path";
import type { parseConfig } from "../../../packages/config/src/load.ts";
import { programBefore, type Release, requireIn } from "../../harness/program-before.ts";

const ROOT = join(import.meta.dirname, "../../..");
const EARLIER_CONFIG_FOLDERS: Readonly<Record<string, string>> = {
  "0.1.0": "apps/parley/src/config",
  "0.2.0": "apps/parley/src/config",
  "0.3.0": "apps/server/src/config",
};

export function modulesOf(release?: Release): NodeJS.Require {
  if (release !== undefined) programBefore(release);
  return requireIn(release?.root ?? ROOT);
}

export function configParserOf(release?: Release): typeof parseConfig {
  const folder = EARLIER_CONFIG_FOLDERS[release?.version ?? ""] ?? "packages/config/src";
  return modulesOf(release)(`./${folder}/load.ts`).parseConfig;
}
