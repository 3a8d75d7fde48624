// node repack.mjs VERSION OUT: makes all packages from ./package, under another version.
import { mkdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { MANIFEST } from "../../../apps/parley/bin/bundle.mjs";
import { STATE_VERSION } from "../../../packages/chat/src/state-version.ts";
import { writeBuildRecord } from "../../../scripts/release/build-record.mjs";
import { packForLinux } from "../../../scripts/release/linux.mjs";
import { npmPack, writeJson } from "../../../scripts/release/tools.mjs";

const [version, out] = process.argv.slice(2);
const command = resolve("package");
const manifest = resolve(command, "package.json");
MANIFEST.version = version;
writeJson(manifest, { ...JSON.parse(readFileSync(manifest)), version });
writeBuildRecord(command, STATE_VERSION);
mkdirSync(out);
npmPack(command, out);
packForLinux({ command, arch: process.arch, stage: resolve("stage"), out, fast: true });
