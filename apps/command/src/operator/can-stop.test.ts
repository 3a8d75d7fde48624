import { Member, MemberRole, messageOf, RolloutReport, StatusResponse } from "@parley/protocol";
import { expect, test } from "vitest";
import { whyNotStop } from "./can-stop.ts";

const { MEMBER_ROLE_VOTER: VOTER, MEMBER_ROLE_LEARNER: LEARNER } = MemberRole;
const WITNESS = { role: MemberRole.MEMBER_ROLE_WITNESS };
const FIT = {
  role: VOTER,
  targetRole: VOTER,
  healthy: true,
  ready: true,
  stateVersion: 22,
  term: 1,
};

/** Node 1 leads, and is the one to stop. */
function answer(others: Partial<Member>[], more: Partial<StatusResponse> = {}) {
  const members = [{}, ...others].map((one, at) =>
    messageOf(Member, { id: at + 1, ...FIT, ...one }),
  );
  return whyNotStop(
    messageOf(StatusResponse, { members, leaderId: 1, hasQuorum: true, ...more }),
    1,
  );
}

test.each<[string, Partial<Member>[]]>([
  ["three that are well", [{}, {}]],
  ["five, with one down", [{}, {}, {}, { healthy: false }]],
  [
    "three, of which one waits to restart",
    [{}, { problems: ["waits"], rollout: messageOf(RolloutReport, { problem: "waits" }) }],
  ],
  ["a data node and a witness", [{}, WITNESS]],
  [
    "an older program, which doesn't say that it is ready",
    [{}, { ready: false, stateVersion: 21 }],
  ],
])("one can stop among %s", (_, others) => {
  expect(answer(others)).toBeUndefined();
});

test.each<[Partial<Member>[], string]>([
  [[], "needs 1 of its 1 voters"],
  [[{}], "needs 2 of its 2 voters"],
  [[{}, { healthy: false }], "n3 is down"],
  [[{ brokenLinkIds: [3] }, { brokenLinkIds: [2] }], "n2 has no link with n3"],
  [[{}, { ready: false }], "n3 is not ready yet"],
  [[{}, { lag: 412, behind: true }], "n3 is still catching up"],
  [[{}, { lag: 5_000 }], "n3 is still catching up"],
  [[{}, { problems: ["its log is damaged"] }], "n3 has a problem"],
  [[{}, { role: LEARNER }], "n3 has no vote yet"],
  [[WITNESS, WITNESS], "only witnesses would be left"],
])("it can't beside %j", (others, reason) => {
  expect(answer(others)).toContain(reason);
});

test("nor without a majority, nor during a change", () => {
  expect(answer([{}, {}], { hasQuorum: false })).toContain("no majority");
  expect(answer([{}, {}], { joint: true })).toContain("change is in progress");
});

test.for([
  ["a follower that waits for its turn", 1, {}, false],
  ["a follower that waits for the operator", 1, { needsOperator: true }, true],
  ["a leader that goes last", 3, {}, true],
  ["a leader that asks for its turn", 3, { request: 7 }, false],
] as const)("beside %s", ([, leaderId, report, canStop]) => {
  const rollout = messageOf(RolloutReport, { purpose: "Parley 7.1.0", ...report });
  expect(answer([{}, { rollout }], { leaderId })).toEqual(
    canStop ? undefined : expect.stringContaining("n3 is about to restart"),
  );
});
