// What operators and clients are told of the cluster, put together from the core, the gossip and the
// peers' liveness.
import {
  type ClusterView,
  type Member,
  type MemberPosition,
  MemberRole,
  MemberState,
  type MemberStorage,
  type NodeReport,
  type Positions,
  type ServerRecord,
  type StatusResponse,
} from "@parley/protocol";
import type { RawNode, StateType } from "@parley/raft";
import { bytesToGo, type SnapshotInFlight } from "./bytes-to-go.ts";
import type { ClusterClock } from "./cluster-clock.ts";
import { MemberViews } from "./member-views.ts";
import type { Members } from "./membership/members.ts";
import { isJoint, isVoter, isWitness, majorityOf } from "./membership/membership.ts";
import { knownVersion } from "./membership/state-versions.ts";
import type { PeerLiveness } from "./peers/peer-liveness.ts";

export function memberState(state: StateType): MemberState {
  switch (state) {
    case "StateLeader":
      return MemberState.MEMBER_STATE_LEADER;
    case "StateCandidate":
    case "StatePreCandidate":
      return MemberState.MEMBER_STATE_CANDIDATE;
    case "StateFollower":
      return MemberState.MEMBER_STATE_FOLLOWER;
    default:
      return state satisfies never;
  }
}

interface Versions {
  /** What this node's program knows, and what the state has. */
  readonly known: number;
  state(): number;
}

export interface ClusterObserverParts {
  readonly clusterId: string;
  readonly members: Members;
  readonly raft: RawNode;
  readonly liveness: PeerLiveness;
  readonly clock: ClusterClock;
  readonly applied: () => number;
  readonly isConnected: (raftId: number) => boolean;
  readonly storage: () => MemberStorage;
  readonly versions: Versions;
  readonly priority: () => number;
  readonly snapshotInFlight: (raftId: number) => SnapshotInFlight | undefined;
}

export class ClusterObserver {
  readonly #clusterId: string;
  readonly #members: Members;
  readonly #raft: RawNode;
  readonly #liveness: PeerLiveness;
  readonly #clock: ClusterClock;
  readonly #applied: () => number;
  readonly #isConnected: (raftId: number) => boolean;
  readonly #storage: () => MemberStorage;
  readonly #versions: Versions;
  readonly #priority: () => number;
  readonly #snapshotInFlight: (raftId: number) => SnapshotInFlight | undefined;
  readonly #memberViews = new MemberViews();
  #nodesNow: ClusterView["nodes"] = [];
  /** The servers that `#nodesNow` was made of. */
  #nodesOf: readonly ServerRecord[] | undefined;
  #matches: ReadonlyMap<number, number> | undefined;

  constructor(parts: ClusterObserverParts) {
    this.#clusterId = parts.clusterId;
    this.#members = parts.members;
    this.#raft = parts.raft;
    this.#liveness = parts.liveness;
    this.#clock = parts.clock;
    this.#applied = parts.applied;
    this.#isConnected = parts.isConnected;
    this.#storage = parts.storage;
    this.#versions = parts.versions;
    this.#priority = parts.priority;
    this.#snapshotInFlight = parts.snapshotInFlight;
  }

  /** The positions that `replicasAt` counts are out of date. */
  invalidate(): void {
    this.#matches = undefined;
  }

  /** How many members are known to have `revision` on disk; at least a majority once it is applied. */
  replicasAt(revision: number): number {
    this.#matches ??= this.#knownMatches();
    let count = 0;
    for (const match of this.#matches.values()) if (match >= revision) count += 1;
    return Math.max(count, majorityOf(this.#members.membership.voters));
  }

  /** What `replicasAt` counts, member by member. */
  positions(): Positions {
    this.#matches ??= this.#knownMatches();
    const matches = this.#matches;
    const nodes = this.#members.servers().map(({ nodeId, raftId }) => ({
      nodeId,
      revision: matches.get(raftId) ?? 0,
    }));
    return { nodes };
  }

  /** This node's line of gossip; from the leader with everyone's positions. */
  report(): NodeReport {
    const matches: MemberPosition[] = [];
    if (this.#raft.state === "StateLeader") {
      for (const [raftId, matchIndex] of this.#leaderMatches()) {
        matches.push({ raftId, matchIndex, bytesToGo: this.#bytesToGo(raftId, matchIndex) });
      }
    }
    return {
      raftId: this.#members.raftId,
      term: this.#raft.term,
      commitIndex: this.#raft.commit,
      appliedIndex: this.#applied(),
      state: memberState(this.#raft.state),
      matches,
      storage: this.#storage(),
      stateVersion: this.#versions.known,
      priority: this.#priority(),
      heardRaftIds: this.#members
        .servers()
        .map(({ raftId }) => raftId)
        .filter((raftId) => this.#isHeard(raftId)),
    };
  }

  view(): ClusterView {
    const { lead } = this.#raft;
    return {
      clusterId: this.#clusterId,
      nodes: this.#nodes(),
      leaderId: this.#members.isWitness(lead) ? 0 : this.#members.nodeIdOf(lead),
      term: this.#raft.term,
      hasQuorum: this.#liveness.hasQuorum() && !this.#isRemoved,
      staleMs: this.#liveness.staleMs(),
      members: this.#memberViews.now,
    };
  }

  /** Brings what `view` says of the members up to now. */
  lookAtMembers(nowMs: number): void {
    const members = this.#members.servers().map((server) => ({
      nodeId: server.nodeId,
      role: this.#roleOf(server),
      heard: this.#isHeard(server.raftId),
      clockDiffers: this.#clock.differs(server.raftId),
    }));
    this.#memberViews.look(members, nowMs);
  }

  /** Whom clients may turn to; the same list until the servers change. */
  #nodes(): ClusterView["nodes"] {
    const servers = this.#members.servers();
    if (servers !== this.#nodesOf) {
      this.#nodesOf = servers;
      // Clients have no business with witnesses.
      this.#nodesNow = servers
        .filter((server) => !isWitness(server))
        .map(({ nodeId, address, httpAddress }) => ({ id: nodeId, address, httpAddress }));
    }
    return this.#nodesNow;
  }

  status(): StatusResponse {
    const matches = this.#knownMatches();
    const servers = this.#members.servers();
    const commit = Math.max(
      this.#raft.commit,
      ...servers.map(({ raftId }) => this.#liveness.reportOf(raftId)?.commitIndex ?? 0),
    );
    return {
      clusterId: this.#clusterId,
      leaderId: this.#members.nodeIdOf(this.#raft.lead),
      term: this.#raft.term,
      members: servers.map((server) => this.#member(server, matches, commit)),
      nodeId: this.#members.self.nodeId,
      hasQuorum: this.#liveness.hasQuorum() && !this.#isRemoved,
      staleMs: this.#liveness.staleMs(),
      removed: this.#isRemoved,
      joint: isJoint(this.#members.membership),
      stateVersion: this.#versions.state(),
      timeMs: Math.floor(this.#clock.wallMs()),
    };
  }

  get #isRemoved(): boolean {
    return this.#members.standing === "removed";
  }

  #member(server: ServerRecord, matches: ReadonlyMap<number, number>, commit: number): Member {
    const { raftId } = server;
    const isSelf = raftId === this.#members.raftId;
    const isLive = this.#isHeard(raftId);
    const report = isSelf ? this.report() : this.#liveness.reportOf(raftId);
    const applied = report?.appliedIndex ?? 0;
    const match = matches.get(raftId) ?? 0;
    return {
      id: server.nodeId,
      raftId,
      role: this.#roleOf(server),
      state: isLive
        ? ((report?.state ?? MemberState.MEMBER_STATE_UNSPECIFIED) as MemberState)
        : MemberState.MEMBER_STATE_UNSPECIFIED,
      address: server.address,
      httpAddress: server.httpAddress,
      commitIndex: report?.commitIndex ?? 0,
      appliedIndex: applied,
      matchIndex: match,
      lastContactMs: isSelf ? 0 : Math.round(this.#liveness.lastContactMs(raftId)),
      healthy: isLive,
      term: report?.term ?? 0,
      lag: Math.max(0, commit - applied),
      serverUuid: server.serverUuid,
      targetRole: server.role,
      storage: report?.storage,
      stateVersion: report === undefined ? 0 : knownVersion(report.stateVersion),
      priority: report?.priority ?? 0,
      bytesToGo: this.#bytesToGo(raftId, match),
      clockMs: Math.floor(this.#clock.clockOf(raftId) ?? 0),
    };
  }

  /** Or is this node. */
  #isHeard(raftId: number): boolean {
    if (raftId === this.#members.raftId) return true;
    return this.#liveness.isLive(raftId) && this.#isConnected(raftId);
  }

  /** As the leader knows it. */
  #bytesToGo(raftId: number, match: number): number {
    if (this.#raft.state !== "StateLeader") {
      const told = this.#liveness.reportOf(this.#raft.lead)?.matches ?? [];
      return told.find((one) => one.raftId === raftId)?.bytesToGo ?? 0;
    }
    const { lastIndex } = this.#raft.status();
    const { compactedIndex, logBytes, chatBytes } = this.#storage();
    // A witness gets no chat, only where its log begins.
    const copyBytes = this.#members.isWitness(raftId) ? 0 : chatBytes;
    const log = { compactedIndex, lastIndex, logBytes, chatBytes: copyBytes };
    return bytesToGo(match, log, this.#snapshotInFlight(raftId));
  }

  #roleOf(server: ServerRecord): MemberRole {
    if (!isVoter(this.#members.membership, server.raftId)) return MemberRole.MEMBER_ROLE_LEARNER;
    return isWitness(server) ? MemberRole.MEMBER_ROLE_WITNESS : MemberRole.MEMBER_ROLE_VOTER;
  }

  /** Up to where each member has the log on its disk, this leader too: P1 is shown by it. */
  #leaderMatches(): ReadonlyMap<number, number> {
    const matches = new Map<number, number>();
    const { id, stableIndex, progress } = this.#raft.status();
    for (const [raftId, { match }] of progress) {
      matches.set(raftId, raftId === id ? Math.min(match, stableIndex) : match);
    }
    return matches;
  }

  #knownMatches(): ReadonlyMap<number, number> {
    if (this.#raft.state === "StateLeader") return this.#leaderMatches();
    const matches = new Map<number, number>();
    const leader = this.#liveness.reportOf(this.#raft.lead);
    for (const { raftId, matchIndex } of leader?.matches ?? []) matches.set(raftId, matchIndex);
    // What is applied here is on disk here.
    const { raftId } = this.#members;
    matches.set(raftId, Math.max(matches.get(raftId) ?? 0, this.#applied()));
    return matches;
  }
}
