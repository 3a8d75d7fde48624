import { expect, test } from "vitest";
import { CLUSTER_TUNING } from "../config.ts";
import { sharedSettings } from "./settings.ts";

test("a fixed election timeout differs from a default of the same length", () => {
  const settingsWith = (isElectionTimeoutFixed: boolean) => {
    const tuning = { ...CLUSTER_TUNING, isElectionTimeoutFixed };
    return sharedSettings({ nodeId: 1, nodes: [], join: [], stateVersion: 1, tuning });
  };
  expect(settingsWith(true)).not.toEqual(settingsWith(false));
});
