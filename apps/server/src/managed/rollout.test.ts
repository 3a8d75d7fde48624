import type { Member } from "@parley/protocol";
import { expect, test } from "vitest";
import { fingerprintOf, SHARED_SETTINGS, settingsObstacle } from "./rollout.ts";

const settings = { yaml: "push: {}", files: [] };
const DONE = { rollout: { settings: { runningRevision: 9 } } };
const WAITING = { rollout: { settings: { runningRevision: 5 } } };
const FAILED = { rollout: { settings: { runningRevision: 5, failedRevision: 9 } } };
const OLDER = { differingSettings: [] };
const OLDER_DONE = {
  differingSettings: [{ name: SHARED_SETTINGS, value: fingerprintOf(settings) }],
};

test.for([
  [undefined, DONE, DONE],
  ["the leader goes last, after n3", DONE, WAITING],
  [undefined, DONE, { ...WAITING, healthy: false }],
  ["they failed on n1", FAILED, WAITING],
  ["it goes after n1", OLDER, WAITING],
  [undefined, OLDER_DONE, OLDER],
] as const)("new settings on n2, which leads: %s", ([reason, first, third]) => {
  const members = [first, WAITING, third].map(
    (own: object, at) => ({ id: at + 1, healthy: true, ...own }) as Member,
  );
  const status = { members, nodeId: 2, leaderId: 2, hasQuorum: true, joint: false };
  expect(settingsObstacle(status, { revision: 9, settings })?.reason).toBe(reason);
});
