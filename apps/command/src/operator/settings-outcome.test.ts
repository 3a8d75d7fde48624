import { Member, MemberRole, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import { outcomeOf } from "./settings-outcome.ts";

const FIT = messageOf(Member, { id: 1, healthy: true, ready: true, term: 1 });
const fingerprint = { name: "shared settings", value: "new" };
const member = (settings: object, more = {}) =>
  ({ ...FIT, rollout: { granted: 0, settings, ...more } }) as Member;
const older = (value?: string) => ({
  ...FIT,
  id: 2,
  differingSettings: value ? [{ ...fingerprint, value }] : [],
});
const silent = (lastContactMs: number) => ({
  ...older(),
  healthy: false,
  ready: false,
  lastContactMs,
});
const FAILED = older("old, as the new ones failed: the port is taken");
const WITNESS = { targetRole: MemberRole.MEMBER_ROLE_WITNESS };
const NEW = { runningRevision: 9 };
const OLD = { runningRevision: 5 };
const AWAY = { ...member(OLD), healthy: false, ready: false };

test.for([
  ["all have them", "done", 0, [member(NEW), member(NEW)]],
  ["one was down all along", "done", 1, [member(NEW), AWAY]],
  ["the last is restarting", "running", 1, [member(NEW, { granted: 7 }), AWAY]],
  ["it stays away", "blocked", 1, [member(NEW, { granted: 7, needsOperator: true }), AWAY]],
  ["one has not heard of them", "running", 1, [member(NEW), member(OLD)]],
  ["none can be spared", "blocked", 2, [member(OLD, { needsOperator: true }), AWAY]],
  ["one went back", "failed", 1, [member({ failedRevision: 9 }, { needsOperator: true })]],
  ["others replaced them", "failed", 1, [member({ storedRevision: 10, runningRevision: 10 })]],
  ["0.4.0 lacks them", "running", 1, [member(NEW), older("old")]],
  ["0.4.0 has them first", "running", 1, [member(OLD), older("new")]],
  ["0.4.0 lacks them like all", "running", 2, [member(OLD), older()]],
  ["0.4.0 has them like all", "done", 0, [member(NEW), older()]],
  ["0.4.0 is restarting", "running", 1, [member(NEW), silent(500)]],
  ["0.4.0 is down", "done", 1, [member(NEW), silent(60_000)]],
  ["0.4.0 went back", "blocked", 1, [member(NEW), FAILED]],
  ["0.4.0 went back from earlier ones", "running", 2, [member(OLD), FAILED]],
  ["0.4.0 is a witness", "done", 1, [member(NEW), { ...older(), ...WITNESS }]],
  [
    "a witness reports on 0.4.0",
    "running",
    1,
    [{ ...member(NEW), ...WITNESS }, older(), { ...member(NEW), id: 3 }],
  ],
] as const)("if %s, applying settings is %s", ([, kind, length, members]) => {
  const status = { members: [...members], hasQuorum: true, nodeId: 1 };
  const outcome = outcomeOf(status, { revision: 9, fingerprint });
  expect([outcome.kind, outcome.lines.length]).toEqual([kind, length]);
});
