// One node in plain numbers. Whoever serves them gives them names and a format.
import { MemberRole } from "@parley/protocol";
import type { RunningNode } from "./running-node.ts";

export type ClusterMetrics = Readonly<ReturnType<typeof metricsOf>>;

export function metricsOf(node: RunningNode) {
  const { leaderId, nodeId, term, hasQuorum, staleMs, members, nonMembers } = node.status.now();
  const self = members.find(({ id }) => id === nodeId);
  return {
    isLeader: leaderId === nodeId,
    /** 0 = none known. */
    leaderId,
    term,
    commitIndex: node.raft.commit,
    appliedIndex: node.applied,
    hasQuorum,
    staleMs,
    members: members.map(({ id, term, lag, lastContactMs, healthy, role, diverged }) => ({
      id,
      /** Entries behind the commit index; undefined until the member has reported. */
      lag: term === 0 ? undefined : lag,
      lastContactMs,
      healthy,
      diverged,
      roundTripUs: self?.roundTrips.find(({ peerId }) => healthy && peerId === id)?.durationUs,
      isVoter: role !== MemberRole.MEMBER_ROLE_LEARNER,
    })),
    writeCostUs: self?.writeCostUs,
    nonMembers: nonMembers.length,
    leadersSeen: node.leadership.leadersSeen,
    stalls: node.driver.ticker.stalls,
    proposals: node.proposals.pending,
    ...node.proposals.counts,
    snapshotsMade: node.snapshotCache.made,
    ...node.snapshots.counts,
    compactions: node.compaction.truncations,
    diskStallMs: node.driver.diskStallMs,
    problems: node.status.problems().length,
    differingSettings: node.settings.differingOf(node.raft.id).map(({ name }) => name),
    hashesCompared: node.stateCheck.compared,
    clockAheadMs: node.time.aheadMs(node.raft.id),
  };
}
