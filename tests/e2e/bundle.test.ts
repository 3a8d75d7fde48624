// What a clone builds for itself, tried in a copy of the sources.
import { spawn, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { freePort } from "../harness/ports.ts";
import { ServerProcess } from "../harness/server-process.ts";
import { until } from "../harness/until.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

/** Fills `folder` with the sources, and with links to the packages that are installed here. */
function copySourcesTo(folder: string, ...more: readonly string[]): void {
  const filter = (path: string) => !path.endsWith("/dist");
  const programs = ["command", "dev", "parley", "server"].map((name) => `apps/${name}`);
  const parts = ["package.json", ...programs, "packages", "scripts", "node_modules/@parley"];
  for (const part of [...parts, ...more]) {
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
  setVersion("packages/platform/src/version.ts", "of the sources");
  expect(version()).toBe("of the sources");
  expect(build()).toMatch(/^Bundling[^\n]*$/);
  expect(version()).toBe("of the sources");
});

test("`parley dev` builds a missing page", async ({ onTestFinished }) => {
  const cwd = fs.mkdtempSync(join(tmpdir(), "parley-page-"));
  onTestFinished(() => fs.rmSync(cwd, { recursive: true, force: true }));
  const manual = ["docs", "CHANGELOG.md", "config", "deploy"];
  copySourcesTo(cwd, "apps/web", "package-lock.json", "tsconfig.json", ...manual);
  const port = await freePort();
  const args = ["apps/parley/bin/parley.mjs", "dev", "--nodes=1", `--base-port=${port - 1}`];
  const dev = new ServerProcess();
  dev.follow(spawn(process.execPath, args, { cwd }));
  onTestFinished(() => dev.stop());
  await until(() => dev.says("serving on"), "the cluster");
  const page = await fetch(`http://127.0.0.1:${port + 1_000}`);
  expect(await page.text(), dev.output.join("\n")).toContain("<script");
});
