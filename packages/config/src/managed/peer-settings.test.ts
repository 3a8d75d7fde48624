import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inheritedSettings } from "@parley/cluster/config";
import { expect, test } from "vitest";
import { inheritedSections } from "../load.ts";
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
  expect(folder.load()).toMatchObject({
    everSharedSections: ["timing"],
    tuning: { electionTicks: 100 },
  });
});

const TIMING = { tickMs: 20, heartbeatTicks: 7, electionTicks: 200, isElectionTimeoutFixed: true };
const AUTOPILOT = { autopilotDeadMs: 9_000, autopilotVotersMin: 5 };
const TOLD = { ...TIMING, ...AUTOPILOT };

test.for([
  ["", ["push: {}"], TOLD],
  ["", ["autopilot: {}"], TIMING],
  ["", ["timing: {}"], AUTOPILOT],
  ["", ["autopilot: {}", ""], TIMING],
  ["", ["autopilot: {}", "timing: {}", ""], {}],
  ["timing: {}", ["push: {}"], {}],
] as const)(
  "with its own %j, after sharing %j, a server inherits %j",
  ([own, shared, inherited]) => {
    using scratch = mkdtempDisposableSync(join(tmpdir(), "parley-settings-"));
    const folder = new ServerFolder(scratch.path);
    folder.write("config", `managed: true\njoin: ["localhost:1"]\n${own}`);
    for (const yaml of shared) folder.replaceSettings({ yaml, files: [] });
    expect(inheritedSettings(TOLD, inheritedSections(folder.load()))).toEqual(inherited);
  },
);
