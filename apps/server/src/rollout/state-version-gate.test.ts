import { MemberRole, type StatusResponse } from "@parley/protocol";
import { expect, test } from "vitest";
import { StateVersionGate } from "./state-version-gate.ts";

function statusWith(fields: object, first = {}, second = {}) {
  const members = [first, second].map((own, at) => ({
    id: at + 1,
    healthy: true,
    stateVersion: 31,
    ...own,
  }));
  return {
    nodeId: 1,
    leaderId: 1,
    stateVersion: 30,
    timeMs: 100,
    members,
    ...fields,
  } as StatusResponse;
}
const backedUpAt = (lastAtMs: number) => ({ storage: { backup: { lastAtMs } } });

test.for([
  ["nothing is in the way", true, statusWith({})],
  ["it is held", false, statusWith({ stateVersionHeld: true })],
  ["a witness leads", false, statusWith({}, { targetRole: MemberRole.MEMBER_ROLE_WITNESS })],
  ["a package waits", false, statusWith({}, {}, { rollout: { installedVersion: "1" } })],
  ["another node's backup is old", false, statusWith({}, {}, backedUpAt(99))],
  ["the chat is new", true, statusWith({ stateVersion: 1 }, backedUpAt(0))],
  ["it is a trial", true, statusWith({ trial: true }, backedUpAt(0))],
] as const)("if %s, raising the state version is %s", ([, expected, status]) => {
  expect(new StateVersionGate(false).mayRaise(status)).toBe(expected);
});

test("a backup from before a hold does not count after it", () => {
  const gate = new StateVersionGate(true);
  expect(gate.mayRaise(statusWith({}))).toBe(false);
  gate.dropOutdatedRequest(statusWith({ stateVersionHeld: true }));
  expect(gate.mayRaise(statusWith({ timeMs: 900 }, backedUpAt(101)))).toBe(false);
  expect(gate.mayRaise(statusWith({ timeMs: 950 }, backedUpAt(901)))).toBe(true);
});
