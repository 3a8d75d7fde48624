// What a clone builds for itself, tried in a copy of the sources.
import { spawn, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePort } from "../harness/ports.ts";
import { ServerProcess } from "../harness/server-process.ts";
import { until } from "../harness/until.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

const folder = fs.mkdtempSync(join(tmpdir(), "parley-bundle-"));

/** Fills the folder with the sources, and with links to the packages that are installed here. */
function copySources(): void {
  // The manual stays built, and so do the libraries that npm installed inside a workspace.
  const filter = (path: string) => !/^(apps|packages)\/[^/]+\/dist$/.test(relative(ROOT, path));
  const code = ["apps", "packages", "scripts", "node_modules/@parley"];
  const manual = ["docs", "CHANGELOG.md", "config", "deploy"];
  for (const part of ["package.json", "package-lock.json", "tsconfig.json", ...code, ...manual]) {
    const options = { recursive: true, verbatimSymlinks: true, filter };
    fs.cpSync(join(ROOT, part), join(folder, part), options);
  }
  for (const name of fs.readdirSync(join(ROOT, "node_modules"))) {
    const link = join(folder, "node_modules", name);
    if (name !== "@parley") fs.symlinkSync(join(ROOT, "node_modules", name), link);
  }
}

function run(...args: readonly string[]): string {
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder });
  return `${stdout}${stderr}`.trim();
}

const build = () => run("scripts/build-server.mjs");

beforeAll(() => {
  copySources();
  expect(build()).toMatch(/^Bundling[^\n]*$/);
});

afterAll(() => fs.rmSync(folder, { recursive: true, force: true }));

test("runs, but never when a source has changed since", () => {
  const version = () => run("apps/parley/bin/parley.mjs", "--version");
  const setVersion = (file: string, to: string) => {
    const text = fs.readFileSync(join(folder, file), "utf8");
    fs.writeFileSync(join(folder, file), text.replace(/VERSION\b.* = .+;/, `VERSION = "${to}";`));
  };
  expect(build()).toBe("");
  const [bundle] = fs.readdirSync(join(folder, "apps/parley/dist"));
  setVersion(`apps/parley/dist/${bundle}/version.js`, "7.0.0-bundle");
  expect(version()).toBe("7.0.0-bundle");
  setVersion("packages/platform/src/version.ts", "7.0.0-sources");
  expect(version()).toBe("7.0.0-sources");
  expect(build()).toMatch(/^Bundling[^\n]*$/);
  expect(version()).toBe("7.0.0-sources");
});

test("`parley dev` builds a missing page", async ({ onTestFinished }) => {
  // A small page in place of the real one, which the same script has built for the other tests.
  const files = {
    "index.html": '<script type="module" src="./small.ts"></script>',
    "small.ts": 'document.title = "Small";',
    "vite.config.ts": "export default { root: import.meta.dirname };",
  };
  for (const [name, text] of Object.entries(files))
    fs.writeFileSync(join(folder, "apps/web", name), text);
  const port = await freePort();
  const args = ["apps/parley/bin/parley.mjs", "dev", "--nodes=1", `--base-port=${port - 1}`];
  const dev = new ServerProcess();
  dev.follow(spawn(process.execPath, args, { cwd: folder }));
  onTestFinished(() => dev.stop());
  await until(() => dev.says("serving on"), "the cluster");
  const page = await fetch(`http://127.0.0.1:${port + 1_000}`);
  expect(await page.text(), dev.output.join("\n")).toMatch(/<script .*"\/assets\//);
});
