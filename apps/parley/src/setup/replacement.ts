// The decisions of `parley cluster join --replace`.
import { UsageError } from "@parley/platform/usage-error";
import { type Member, MemberRole, type StatusResponse } from "@parley/protocol";

const { MEMBER_ROLE_LEARNER: LEARNER, MEMBER_ROLE_VOTER: VOTER } = MemberRole;

export type ReplacementStep = "wait" | "catch-up" | "promote" | "replace" | "remove" | "done";

/** Throws unless a server that joins with `role` can take the place of that member. */
export function checkReplaceable(members: readonly Member[], id: number, role: MemberRole): void {
  const old = members.find((one) => one.id === id);
  if (old === undefined)
    throw new UsageError(
      `The cluster has no server ${id} to replace. Run this again with an id from \`parley status\`.`,
    );
  if (old.targetRole !== LEARNER && role !== VOTER)
    throw new UsageError(
      `Server ${id} votes, so only a voter can replace it. Leave out --replace, or join without --replica.`,
    );
}

/** `status` is the new server's. A voter leaves only as that server gets its vote, or later. */
export function nextReplacementStep(
  { members, nodeId, hasQuorum, joint }: StatusResponse,
  oldId: number,
  role: MemberRole,
): ReplacementStep {
  const own = members.find(({ id }) => id === nodeId);
  const old = members.find(({ id }) => id === oldId);
  if (own === undefined || joint) return "wait";
  // Ids are given in order, so a lower one was in use, and an earlier run may have removed it.
  if (old === undefined && oldId < nodeId) return "done";
  checkReplaceable(members, oldId, role);
  if (oldId > nodeId)
    throw new UsageError(
      `Server ${oldId} has joined after this one. Use \`parley cluster remove-server ${oldId}\`.`,
    );
  if (!hasQuorum) return "wait";
  if (!own.ready) return own.problems.length === 0 ? "catch-up" : "wait";
  if (old?.targetRole === LEARNER || own.role === VOTER) return "remove";
  // The only voter leads, and can leave only once another voter has taken over.
  return members.filter((one) => one.role !== LEARNER).length === 1 ? "promote" : "replace";
}
