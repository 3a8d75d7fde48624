// The npm package of the command: the `files` of the root manifest, laid out as in a clone.
import { rmSync } from "node:fs";
import { join, relative } from "node:path";
import { MANIFEST, RELEASE_BUNDLE, ROOT } from "../../apps/parley/bin/bundle.mjs";
import { bundleCommand } from "../bundler.mjs";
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
}

export async function stageCommand(folder) {
  await buildCommand(folder);
  const { name, version, description, license, type, bin, optionalDependencies } = MANIFEST;
  const manifest = { name, version, description, license, type, bin, optionalDependencies };
  writeJson(join(folder, "package.json"), { ...manifest, engines: { node: ">=18" } });
}
