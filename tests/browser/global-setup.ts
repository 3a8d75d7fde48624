// Builds the page if needed, and starts the cluster that all files share.
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { TestProject } from "vitest/node";
import { CHROMIUM } from "./chromium.ts";
import { quietCluster } from "./quiet-cluster.ts";
import { haveGeneral, haveOwner } from "./sdk-person.ts";

const BUILD = fileURLToPath(new URL("../../scripts/build-web.mjs", import.meta.url));

export async function setup(project: TestProject): Promise<() => Promise<void>> {
  execFileSync(process.execPath, [BUILD], { stdio: ["ignore", "inherit", "inherit"] });
  if (CHROMIUM === undefined) {
    console.error(
      "There is no Chromium here, so tests that need one are skipped. On Debian: apt-get install chromium-headless-shell; elsewhere PARLEY_CHROMIUM=path.",
    );
  }
  const cluster = await quietCluster();
  await haveOwner(cluster);
  await haveGeneral(cluster);
  project.provide("clusterDir", cluster.dir);
  return () => cluster.destroy();
}
