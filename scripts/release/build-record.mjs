// By this record, a running server notices a new package, and knows when all of it has arrived.
import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD, FILE_LIST, hashOf } from "../../apps/parley/bin/private-copy.mjs";

/** All that a server may load. */
export const SERVER_FILES = [
  "package.json",
  "apps/parley/bin",
  "apps/parley/dist/release",
  "apps/web/dist",
  "apps/web/help/dist",
  "packages/languages/catalogues",
  "proto",
];

/**
 * The last step in making a package.
 * @param {string} folder
 * @param {number} stateVersion
 */
export function writeBuildRecord(folder, stateVersion) {
  const read = (path) => readFileSync(join(folder, path));
  const patterns = SERVER_FILES.flatMap((path) => [path, `${path}/**`]);
  const hashes = globSync(patterns, { cwd: folder })
    .filter((path) => path !== BUILD && path !== FILE_LIST && statSync(join(folder, path)).isFile())
    .sort()
    .map((path) => [path, hashOf(read(path))]);
  const list = JSON.stringify(Object.fromEntries(hashes));
  const { version } = JSON.parse(read("package.json"));
  writeFileSync(join(folder, FILE_LIST), list);
  writeFileSync(join(folder, BUILD), JSON.stringify({ id: hashOf(list), version, stateVersion }));
}
