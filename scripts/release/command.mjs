// The npm package of the command: the `files` of the root manifest, laid out as in a clone.
import { execFileSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { MANIFEST, RELEASE_BUNDLE, ROOT } from "../../apps/parley/bin/bundle.mjs";
import { bundleCommand } from "../bundler.mjs";
import { writeBuildRecord } from "./build-record.mjs";
import { copyCommandFiles } from "./contents.mjs";
import { thirdPartyLicenses } from "./licenses.mjs";
import { run, write, writeJson } from "./tools.mjs";

/** Builds the package in `folder`, which may be the clone itself. */
export async function buildCommand(folder) {
  run(process.execPath, "scripts/build-web.mjs");
  if (folder !== ROOT) copyCommandFiles(folder);
  const bundle = join(folder, relative(ROOT, RELEASE_BUNDLE));
  rmSync(bundle, { recursive: true, force: true });
  await bundleCommand(bundle, { sourcemap: false });
  write(join(folder, "THIRD-PARTY-LICENSES.txt"), thirdPartyLicenses());
  if (folder !== ROOT) writeManifest(folder);
  writeBuildRecord(folder, stateVersion());
}

/** `npm install git+…` may run this file on a Node that can't load TypeScript. */
function stateVersion() {
  const pinned = join(ROOT, "node_modules/.bin/node");
  const script = 'String(require("./packages/chat/src/state-version.ts").STATE_VERSION)';
  const node = existsSync(pinned) ? pinned : process.execPath;
  return Number(execFileSync(node, ["--print", script], { cwd: ROOT, encoding: "utf8" }));
}

/** Without what only a clone needs. */
function writeManifest(folder) {
  const { name, version, description, license, type, bin, optionalDependencies } = MANIFEST;
  const manifest = { name, version, description, license, type, bin, optionalDependencies };
  writeJson(join(folder, "package.json"), { ...manifest, engines: { node: ">=18" } });
}
