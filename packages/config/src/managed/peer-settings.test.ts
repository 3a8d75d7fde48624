import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ServerFolder } from "./folder.ts";
import { NO_SETTINGS, witnessSettings } from "./settings.ts";

test("shared timing and transport replace a server's own, and the defaults return without them", () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "parley-settings-"));
  const folder = new ServerFolder(scratch.path);
  folder.write("config", 'managed: true\njoin: ["localhost:1"]\npeer_transport: sockets\n');
  const yaml = "push: {enabled: false}\npeer_transport: grpc # hush\ntiming: {election_ms: 3s}\n";
  const settings = witnessSettings({ yaml, files: [] });
  expect(settings.yaml).not.toMatch(/push|hush/);
  folder.replaceSettings(settings);
  expect(folder.load()).toMatchObject({ peerTransport: "grpc", tuning: { electionTicks: 300 } });
  folder.replaceSettings(NO_SETTINGS);
  expect(folder.load()).toMatchObject({ hasClusterSettings: true, tuning: { electionTicks: 100 } });
});
