// Whether a node has become a full member since it started. Rolling restarts wait for that. It
// stays ready until its stop, since it serves reads without a majority too (P6).
import { MemberRole } from "@parley/protocol";
import type { RawNode } from "@parley/raft";
import type { ClusterTuning } from "../config.ts";
import type { Integrity } from "../integrity/integrity.ts";
import type { Members } from "../membership/members.ts";
import { isVoter } from "../membership/membership.ts";
import type { PeerLiveness } from "../peers/peer-liveness.ts";

interface Needs {
  readonly tuning: Pick<ClusterTuning, "caughtUpEntries">;
  readonly raft: Pick<RawNode, "lead" | "term" | "commit" | "hasCommittedInTerm">;
  readonly members: Pick<Members, "raftId" | "self" | "standing" | "membership">;
  readonly liveness: Pick<PeerLiveness, "hasQuorum" | "reportOf">;
  readonly integrity: Pick<Integrity, "isInDoubt">;
  readonly applied: number;
  readonly isLeader: boolean;
}

export class Readiness {
  /** Nobody should count on it, though it may serve for some seconds more. */
  isAboutToStop = false;
  readonly #node: Needs;
  #hasBeenReady = false;
  /** The first commit index that a leader told this process. */
  #target: number | undefined;

  constructor(node: Needs) {
    this.#node = node;
  }

  get isReady(): boolean {
    return this.#hasBeenReady && !this.isAboutToStop && this.#node.members.standing !== "removed";
  }

  /** Why it is not ready yet; undefined if it is. */
  get waitingFor(): string | undefined {
    if (this.isAboutToStop) return "nothing: it is stopping";
    if (this.#node.members.standing === "removed") {
      return "nothing: it was removed from the cluster";
    }
    // Only `look` makes it ready, so that it never says so and then takes it back.
    return this.#hasBeenReady ? undefined : (this.#missing ?? "its next check");
  }

  get #missing(): string | undefined {
    const { liveness, members, integrity, applied, tuning } = this.#node;
    const commit = this.#leaderCommit;
    if (!liveness.hasQuorum() || commit === undefined) return "a majority";
    const needed = Math.max(this.#target ?? commit, commit - tuning.caughtUpEntries);
    if (applied < needed || members.standing !== "member") return "the leader's entries";
    if (integrity.isInDoubt) return "the leader to check its log";
    const isMeantToVote = members.self.role !== MemberRole.MEMBER_ROLE_LEARNER;
    return isMeantToVote && !isVoter(members.membership, members.raftId) ? "its vote" : undefined;
  }

  get #leaderCommit(): number | undefined {
    const { raft, liveness, isLeader } = this.#node;
    if (isLeader) return raft.hasCommittedInTerm ? raft.commit : undefined;
    const report = liveness.reportOf(raft.lead);
    return report?.term === raft.term ? report.commitIndex : undefined;
  }

  /** True if the node has just become ready. */
  look(): boolean {
    if (this.#hasBeenReady) return false;
    this.#target ??= this.#leaderCommit;
    this.#hasBeenReady = this.#missing === undefined;
    return this.#hasBeenReady;
  }
}
