// The last release, built from the project's history.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

const COMMIT = "414fa0df075f4a4fdcb5c7994a3dfd348884ec7e";
const ROOT = join(import.meta.dirname, "../..");
const INSTALL = ["ci", "--ignore-scripts", "--no-audit", "--no-fund"];

export const RELEASED_STATE_VERSION = 19;
/** Kept between runs. Not under node_modules, where Node refuses to run TypeScript. */
export const RELEASED_ROOT = join(ROOT, ".released.tmp", COMMIT);
/** False in a shallow clone or a source archive. */
export const HAS_RELEASE = spawnSync("git", ["cat-file", "-e", COMMIT], { cwd: ROOT }).status === 0;

/** The path of the release's `parley` command. The first call needs the npm registry. */
export function programBefore(): string {
  return checkOut(RELEASED_ROOT, (cwd) => {
    execFileSync("npm", [...INSTALL, "--omit=dev", "--workspace=apps/parley"], { cwd });
  });
}

/** The same command, with the release's web app built. */
export function programWithPageBefore(): string {
  return checkOut(`${RELEASED_ROOT}.page`, (cwd) => {
    execFileSync("npm", [...INSTALL, "--include=dev", "--workspace=apps"], { cwd });
    execFileSync(process.execPath, ["scripts/build-web.mjs"], { cwd, stdio: "pipe" });
  });
}

function checkOut(root: string, prepare: (cwd: string) => void): string {
  const program = join(root, "apps/parley/bin/parley.mjs");
  if (existsSync(root)) return program;
  mkdirSync(dirname(root), { recursive: true });
  const cwd = mkdtempSync(`${root}-`);
  try {
    const input = execFileSync("git", ["archive", COMMIT], { cwd: ROOT, maxBuffer: 2 ** 30 });
    execFileSync("tar", ["-x"], { cwd, input });
    prepare(cwd);
    renameSync(cwd, root);
  } catch (error) {
    rmSync(cwd, { recursive: true, force: true });
    // A parallel test may have finished first.
    if (!existsSync(root)) throw error;
  }
  return program;
}
