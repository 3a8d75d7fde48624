// The programs and files that every package is made with.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT } from "../../apps/parley/bin/bundle.mjs";

export function run(program, ...args) {
  execFileSync(program, args, { cwd: ROOT, stdio: ["ignore", 2, 2] });
}

/** Packs a folder, or fetches a package, into `out`. Returns the file's name. */
export function npmPack(spec, out) {
  const args = ["pack", spec, "--pack-destination", out, "--loglevel=error", "--json=false"];
  return execFileSync("npm", args, { cwd: out, encoding: "utf8" }).trim();
}

/** `file` is relative to the root. */
export function readJson(file) {
  return JSON.parse(readFileSync(join(ROOT, file), "utf8"));
}

export function write(file, text, mode = 0o644) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode });
}

export function writeJson(file, value) {
  write(file, `${JSON.stringify(value, undefined, 2)}\n`);
}
