import type { Member } from "@parley/protocol";
import { expect, test } from "vitest";
import { outcomeOf } from "./settings-outcome.ts";

const member = (settings: object, more = {}) =>
  ({ id: 1, healthy: true, ready: true, rollout: { granted: 0, settings, ...more } }) as Member;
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
] as const)("if %s, applying settings is %s", ([, kind, length, members]) => {
  const outcome = outcomeOf({ members: [...members], hasQuorum: true }, 9);
  expect([outcome.kind, outcome.lines.length]).toEqual([kind, length]);
});
