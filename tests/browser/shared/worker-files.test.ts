import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const DIST = fileURLToPath(new URL("../../../apps/web/dist/", import.meta.url));

test("the build lists all of its files for the worker", () => {
  const worker = readFileSync(`${DIST}sw.js`, "utf8");
  const names = readdirSync(`${DIST}assets`).filter((name) => !/\.(gz|br)$/.test(name));
  for (const name of names) expect(worker).toContain(`/assets/${name}`);
  expect(worker).not.toContain("__PARLEY_BUILD__");
  expect(worker, "the worker is one file").not.toMatch(/\bimport\b/);
});
