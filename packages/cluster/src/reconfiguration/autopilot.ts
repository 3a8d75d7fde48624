// A voter that has long been dead swaps roles with a spare: a learner that has caught up and was
// not meant to vote. If the dead server comes back, it is the next spare.
import { MemberRole } from "@parley/protocol";
import type { ClusterTuning } from "../config.ts";
import { hasLiveMajority, isWitness } from "../membership/membership.ts";
import type { Change, Situation } from "./change-plan.ts";

/** Undefined if nobody is dead, there is no spare, or no live majority would be left (P8). */
export function planOfAutopilot(
  { membership, isLive, lag, caughtUpEntries, lacksEntries }: Situation,
  tuning: Pick<ClusterTuning, "autopilotDeadMs" | "autopilotVotersMin">,
  silentMs: (raftId: number) => number,
): Change | undefined {
  const { voters, learners, servers } = membership;
  const { autopilotDeadMs: deadMs, autopilotVotersMin: votersMin } = tuning;
  if (deadMs === 0 || voters.length < votersMin) return undefined;
  const [dead] = servers
    .filter((server) => voters.includes(server.raftId) && !isWitness(server))
    .filter(({ raftId }) => !isLive(raftId) && silentMs(raftId) >= deadMs)
    .sort((a, b) => silentMs(b.raftId) - silentMs(a.raftId));
  const [spare] = servers
    .filter((one) => learners.includes(one.raftId) && one.role === MemberRole.MEMBER_ROLE_LEARNER)
    .filter(({ raftId: id }) => isLive(id) && lag(id) <= caughtUpEntries && !lacksEntries(id))
    .sort((a, b) => lag(a.raftId) - lag(b.raftId) || a.nodeId - b.nodeId);
  if (dead === undefined || spare === undefined) return undefined;
  const left = [...voters.filter((voter) => voter !== dead.raftId), spare.raftId];
  if (!hasLiveMajority(left, isLive)) return undefined;
  return {
    kind: "change",
    changes: [
      { kind: "add-learner", nodeId: dead.raftId },
      { kind: "add-voter", nodeId: spare.raftId },
    ],
    servers: [
      { ...dead, role: MemberRole.MEMBER_ROLE_LEARNER },
      { ...spare, role: MemberRole.MEMBER_ROLE_VOTER },
    ],
    what:
      `server ${spare.nodeId} replaces voter ${dead.nodeId}, which has been unreachable for ` +
      `${Math.round(silentMs(dead.raftId) / 1_000)} s`,
  };
}
