// Writes the manual to dist/, where nodes find it. Run by scripts/build-web.mjs.
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { buildSite } from "./site.ts";

const DIST = join(import.meta.dirname, "dist");
const COMPRESSED_ALREADY = /\.(?:webp|png|woff2)$/;

const files = await buildSite();
rmSync(DIST, { recursive: true, force: true });
for (const [name, contents] of files) {
  const path = join(DIST, name);
  mkdirSync(dirname(path), { recursive: true });
  // Every node holds these files in memory, so text exists only compressed.
  if (COMPRESSED_ALREADY.test(name)) writeFileSync(path, contents);
  else writeFileSync(`${path}.gz`, gzipSync(contents));
}
