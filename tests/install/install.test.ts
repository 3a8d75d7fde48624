// Every way to install and run a release. One file, so that all tests share its packages.
// @module-tag extra
import { rmSync } from "node:fs";
import { afterAll, beforeAll, describe } from "vitest";
import { badInputTests } from "./bad-input.ts";
import { containerTests } from "./containers.ts";
import { kubernetesTests } from "./kubernetes.ts";
import { npmTests } from "./npm.ts";
import { proxyTests } from "./proxies.ts";
import { sdkTests } from "./sdk.ts";
import { makeRelease } from "./support/release.ts";
import { WORK } from "./support/shell.ts";
import { systemdTests } from "./systemd.ts";
import { toolTests } from "./tools.ts";

describe.runIf(process.platform === "linux")("a release", { timeout: 900_000 }, () => {
  // The shell has its own time limit, and then shows what hangs.
  beforeAll(makeRelease, 0);
  // Deleting the many installations can take minutes on a busy disk.
  afterAll(() => rmSync(WORK, { recursive: true, force: true }), 0);

  describe("from npm", npmTests);
  describe("as an SDK", sdkTests);
  describe("in the wrong place", badInputTests);
  describe("behind a proxy", proxyTests);
  describe("with a team's tools", toolTests);
  describe("under systemd", { tags: "extra" }, systemdTests);
  describe("in containers", { tags: "extra" }, containerTests);
  describe("on Kubernetes", { tags: "extra" }, kubernetesTests);
});
