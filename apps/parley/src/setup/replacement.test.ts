import { Member, MemberRole, messageOf, StatusResponse } from "@parley/protocol";
import { expect, test } from "vitest";
import { nextReplacementStep } from "./replacement.ts";

const { MEMBER_ROLE_LEARNER: LEARNER, MEMBER_ROLE_VOTER: VOTER } = MemberRole;

/** Server 4's. From server 1 on: V votes, L is a learner, l is not ready, and - is no member. */
function statusOf(letters: string, more: Partial<StatusResponse> = {}) {
  const members = [...letters].flatMap((letter, at) => {
    const role = letter === "V" ? VOTER : LEARNER;
    const fields = { id: at + 1, role, targetRole: role, ready: letter !== "l" };
    return letter === "-" ? [] : messageOf(Member, fields);
  });
  return messageOf(StatusResponse, { nodeId: 4, hasQuorum: true, members, ...more });
}

test.for([
  ["----", "wait", {}],
  ["VVV-", "wait", {}],
  ["VVVl", "catch-up", {}],
  ["VVVL", "wait", { hasQuorum: false }],
  ["VVVL", "replace", {}],
  ["V--L", "promote", {}],
  ["V--V", "remove", {}],
  ["LV-L", "remove", {}],
  ["-VVV", "wait", { joint: true }],
  ["-VVV", "done", { hasQuorum: false }],
] as const)("to replace server 1 in %s: %s %j", ([letters, step, more]) => {
  expect(nextReplacementStep(statusOf(letters, more), 1, VOTER)).toBe(step);
});

test("a replica replaces only a replica, and nobody replaces an unknown or a later server", () => {
  expect(nextReplacementStep(statusOf("LV-L"), 1, LEARNER)).toBe("remove");
  expect(() => nextReplacementStep(statusOf("VVVL"), 1, LEARNER)).toThrow("only a voter");
  expect(() => nextReplacementStep(statusOf("VVVL"), 9, VOTER)).toThrow("no server 9");
  expect(() => nextReplacementStep(statusOf("VVVLL"), 5, VOTER)).toThrow("remove-server 5");
});
