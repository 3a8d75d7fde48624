// Bounds the first download, for slow connections.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const DIST = fileURLToPath(new URL("../../apps/web/dist/", import.meta.url));
const SCRIPT_BYTES_MAX = 180 * 1024;

test("the page's script is at most 180 KB, compressed, and the build lists all of its files for the worker", () => {
  const page = readFileSync(`${DIST}index.html`, "utf8");
  const scripts = [...page.matchAll(/(?:src|href)="(\/assets\/[^"]+\.js)"/g)].map(
    ([, path]) => path,
  );
  expect(scripts.length).toBeGreaterThan(0);
  const sizes = scripts.map((path) => statSync(`${DIST}${path}.br`).size);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(SCRIPT_BYTES_MAX);
  const worker = readFileSync(`${DIST}sw.js`, "utf8");
  const names = readdirSync(`${DIST}assets`).filter((name) => !/\.(gz|br)$/.test(name));
  for (const name of names) expect(worker).toContain(`/assets/${name}`);
  expect(worker).not.toContain("__PARLEY_BUILD__");
  expect(worker, "the worker is one file").not.toMatch(/\bimport\b/);
});
