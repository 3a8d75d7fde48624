import { Member, MemberRole, messageOf } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { nextChange, removalSteps } from "./growth.ts";
import {
  type Joins,
  NO_JOINS,
  withMembersNoted,
  withNewcomer,
  withoutTokens,
  withToken,
} from "./joins.ts";

const {
  MEMBER_ROLE_LEARNER: LEARNER,
  MEMBER_ROLE_VOTER: VOTER,
  MEMBER_ROLE_WITNESS: WITNESS,
} = MemberRole;

const member = (id: number, role: MemberRole) =>
  messageOf(Member, {
    id,
    address: `n${id}:1`,
    role,
    targetRole: role,
    healthy: true,
    ready: true,
  });

/** The voters after each machine's join, as in "vvw". */
function grown(roles: readonly MemberRole[], first = [VOTER]): string[] {
  let members = first.map((role, at) => member(at + 1, role));
  let newcomers: Joins["newcomers"] = [];
  return roles.map((role, at) => {
    const id = first.length + at + 1;
    newcomers = [...newcomers, { id, address: `n${id}:1`, role, keyHash: "" }];
    for (;;) {
      const outside = newcomers.filter((one) => !members.some(({ id }) => id === one.id));
      const status = { members, nonMembers: outside.map((one) => ({ ...one, waiting: true })) };
      newcomers = [...withMembersNoted({ ...NO_JOINS, newcomers }, status).newcomers];
      const change = nextChange(newcomers, status);
      if (change?.$case === "addServer")
        members = [...members, member(change.value.id, change.value.learner ? LEARNER : WITNESS)];
      else if (change?.$case === "promoteServer")
        members = members.map((one) => (one.id === change.value.id ? member(one.id, VOTER) : one));
      else
        return members
          .map(({ role }) => ({ [VOTER]: "v", [WITNESS]: "w" })[role as number] ?? "")
          .join("");
    }
  });
}

// Voters, a read replica, and a server that waits for its vote: running (w) or down (d).
test.for([
  ["vw", 1, false, "promoteServer removeServer"],
  ["vw", 2, false, "removeServer"],
  ["vr", 1, false, "removeServer"],
  ["vd", 1, false, "removeServer"],
  ["vvw", 1, false, "removeServer"],
  ["vvvw", 1, false, "replaceServer"],
  ["vvvw", 1, true, "removeServer"],
] as const)("P8: from %s, removing %i with force %s is %s", ([roles, id, force, expected]) => {
  const members = [...roles].map((role, at) => ({
    ...member(at + 1, role === "v" ? VOTER : LEARNER),
    healthy: role !== "d",
  }));
  const newcomer = { id: roles.length, address: "", role: roles.endsWith("r") ? LEARNER : VOTER };
  const steps = removalSteps({ id, force }, [newcomer], { members, nonMembers: [] });
  expect(steps.map(({ $case }) => $case).join(" ")).toBe(expected);
});

test("P6: votes are given in pairs, and one at once where the number is even", () => {
  expect(grown([VOTER, VOTER, VOTER, VOTER])).toEqual(["v", "vvv", "vvv", "vvvvv"]);
  expect(grown([VOTER, VOTER, WITNESS, WITNESS])).toEqual(["v", "vvv", "vvv", "vvvww"]);
  expect(grown([WITNESS, WITNESS, VOTER, LEARNER, VOTER])).toEqual([
    "v",
    "v",
    "vvw",
    "vvw",
    "vvwvw",
  ]);
  expect(grown([VOTER], [VOTER, VOTER])).toEqual(["vvv"]);
});

test("P6: no order of joins stops at an even number of voters, or with half of them witnesses", async () => {
  const joins = fc.array(fc.constantFrom(VOTER, LEARNER, WITNESS), { maxLength: 9 });
  await fc.assert(
    fc.property(joins, (roles) =>
      grown(roles).every(
        (all) => all.length % 2 === 1 && 2 * all.replaceAll("v", "").length < all.length,
      ),
    ),
  );
});

test("a token works for one key, until it expires, is revoked, or its server is removed", () => {
  const members = [member(1, VOTER), member(4, VOTER)];
  const attempt = {
    secret: "s",
    nowMs: 5,
    address: "new:1",
    role: LEARNER,
    publicKey: Uint8Array.of(1),
  };
  const made = withToken(NO_JOINS, "s", 0, 10);
  const used = withNewcomer(made, attempt, members);
  expect(used.newcomers).toMatchObject([{ id: 5, address: "new:1", role: LEARNER }]);
  expect(withNewcomer(used, attempt, members)).toEqual(used);
  expect(() => withNewcomer(used, { ...attempt, publicKey: Uint8Array.of(2) }, members)).toThrow(
    "Server 5 has used",
  );
  expect(() => withNewcomer(made, { ...attempt, nowMs: 10 }, members)).toThrow("expired");
  expect(() => withNewcomer(withoutTokens(made), attempt, members)).toThrow("revoked");
  expect(() => withNewcomer(made, { ...attempt, address: "n4:1" }, members)).toThrow(
    "remove-server 4",
  );

  const added = withMembersNoted(used, {
    members: [...members, member(5, LEARNER)],
    nonMembers: [],
  });
  const removed = withMembersNoted(added, { members, nonMembers: [] });
  expect(() => withNewcomer(removed, attempt, members)).toThrow("revoked");
  expect(withNewcomer(withToken(removed, "s", 0, 10), attempt, members).lastId).toBe(6);
});
