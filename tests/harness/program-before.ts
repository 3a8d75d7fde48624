// The last release, built from the project's history.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

const COMMIT = "414fa0df075f4a4fdcb5c7994a3dfd348884ec7e";
const ROOT = join(import.meta.dirname, "../..");
const INSTALL = "ci --omit=dev --ignore-scripts --no-audit --no-fund --workspace=apps/parley";

export const RELEASED_STATE_VERSION = 19;
/** Kept between runs. Not under node_modules, where Node refuses to run TypeScript. */
export const RELEASED_ROOT = join(ROOT, ".released.tmp", COMMIT);
/** False in a shallow clone or a source archive. */
export const HAS_RELEASE = spawnSync("git", ["cat-file", "-e", COMMIT], { cwd: ROOT }).status === 0;

/** The path of the release's `parley` command. The first call needs the npm registry. */
export function programBefore(): string {
  if (!existsSync(RELEASED_ROOT)) install();
  return join(RELEASED_ROOT, "apps/parley/bin/parley.mjs");
}

function install(): void {
  mkdirSync(dirname(RELEASED_ROOT), { recursive: true });
  const cwd = mkdtempSync(`${RELEASED_ROOT}-`);
  try {
    const input = execFileSync("git", ["archive", COMMIT], { cwd: ROOT, maxBuffer: 2 ** 30 });
    execFileSync("tar", ["-x"], { cwd, input });
    execFileSync("npm", INSTALL.split(" "), { cwd });
    renameSync(cwd, RELEASED_ROOT);
  } catch (error) {
    rmSync(cwd, { recursive: true, force: true });
    // A parallel test may have finished first.
    if (!existsSync(RELEASED_ROOT)) throw error;
  }
}
