// The bundle of the sources, made in a copy of them.
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

/** Fills `folder` with the sources, and with links to the packages that are installed here. */
function copySourcesTo(folder: string): void {
  const filter = (path: string) => !path.endsWith("/dist");
  for (const part of [
    "package.json",
    "apps/parley",
    "packages",
    "scripts",
    "node_modules/@parley",
  ]) {
    const options = { recursive: true, verbatimSymlinks: true, filter };
    fs.cpSync(join(ROOT, part), join(folder, part), options);
  }
  for (const name of fs.readdirSync(join(ROOT, "node_modules"))) {
    const link = join(folder, "node_modules", name);
    if (name !== "@parley") fs.symlinkSync(join(ROOT, "node_modules", name), link);
  }
}

test("runs, but never when a source has changed since", ({ onTestFinished }) => {
  const folder = fs.mkdtempSync(join(tmpdir(), "parley-bundle-"));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  copySourcesTo(folder);
  const run = (...args: readonly string[]) => {
    const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder });
    return `${stdout}${stderr}`.trim();
  };
  const build = () => run("scripts/build-server.mjs");
  const version = () => run("apps/parley/bin/parley.mjs", "--version");
  const setVersion = (file: string, to: string) => {
    const text = fs.readFileSync(join(folder, file), "utf8");
    fs.writeFileSync(join(folder, file), text.replace(/VERSION\b.* = .+;/, `VERSION = "${to}";`));
  };
  expect(build()).toMatch(/^Bundling[^\n]*$/);
  expect(build()).toBe("");
  const [bundle] = fs.readdirSync(join(folder, "apps/parley/dist"));
  setVersion(`apps/parley/dist/${bundle}/version.js`, "of the bundle");
  expect(version()).toBe("of the bundle");
  setVersion("apps/parley/src/version.ts", "of the sources");
  expect(version()).toBe("of the sources");
  expect(build()).toMatch(/^Bundling[^\n]*$/);
  expect(version()).toBe("of the sources");
});
