// Who leads next: quick elections when the leader is gone (P7), and leadership transfer when it
// should not go on (thesis 3.10).

import type { RawNode } from "@parley/raft";
import type { ClusterConfig, ClusterTuning } from "../config.ts";
import type { Members } from "../membership/members.ts";
import { isVoter } from "../membership/membership.ts";
import type { PeerLiveness } from "../peers/peer-liveness.ts";
import type { ClusterPorts, Logger, MonotonicClock, Timer } from "../ports.ts";
import type { Backpressure } from "../replication/backpressure.ts";
import type { Driver } from "../replication/driver.ts";
import { Interval } from "../time/timers.ts";

const CAMPAIGN_AGAIN_MS = 120;
const CAMPAIGNS_MAX = 5;
/** A leader hands over when a sync takes longer than this. */
const DISK_STALL_MS = 1_000;

interface Needs {
  readonly config: Pick<ClusterConfig, "priority">;
  readonly tuning: Pick<ClusterTuning, "deathNoticeDelayMsMax">;
  readonly clock: MonotonicClock;
  readonly logger: Logger;
  readonly ports: Pick<ClusterPorts, "random">;
  readonly raft: RawNode;
  readonly driver: Pick<Driver, "run" | "isStopped" | "diskStallMs">;
  readonly members: Pick<Members, "membership" | "isWitness" | "nodeIdOf">;
  readonly liveness: Pick<PeerLiveness, "isLive">;
  readonly backpressure: Pick<Backpressure, "isDiskLow">;
  readonly isLeader: boolean;
  readonly isWitness: boolean;
  readonly isStopping: boolean;
}

export class Leadership {
  /** Leaders that this node has followed or been. */
  leadersSeen = 0;
  readonly #node: Needs;
  /** If all disks are nearly full, leadership must not go round and round. */
  readonly #lowDiskHandOver = new Interval(10_000);
  #countedTerm = 0;
  #campaign: Timer | undefined;

  constructor(node: Needs) {
    this.#node = node;
  }

  countLeader(): void {
    const { term } = this.#node.raft;
    if (term !== this.#countedTerm) this.leadersSeen += 1;
    this.#countedTerm = term;
  }

  /** The death notice: nothing listens at the peer's address any more. */
  peerDead(peerId: number): void {
    if (this.#node.raft.lead === peerId) this.#replaceLeader("the leader's process has exited");
  }

  /** The leader's machine is out of reach or, on the leader, those of a majority are. */
  cutOff(): void {
    const { raft, driver, logger, isLeader } = this.#node;
    if (isLeader) {
      logger.info({}, "stepping down: can't reach a majority of machines");
      driver.run(() => raft.stepDown());
    } else this.#replaceLeader("the leader's machine is unreachable");
  }

  /** With this peer there may be a majority, so a node without a leader campaigns once. */
  peerUp(): void {
    if (this.#node.raft.lead !== 0 || this.#campaign !== undefined) return;
    this.#campaignInTurn(0, CAMPAIGNS_MAX - 1);
  }

  /** Skips the election timeout. That is safe even when wrong: pre-vote and the term decide. */
  #replaceLeader(why: string): void {
    const { raft, driver, members, logger } = this.#node;
    if (driver.isStopped) return;
    const { lead } = raft;
    logger.info({ leader: members.nodeIdOf(lead) }, why);
    driver.run(() => raft.forgetLeader());
    this.#campaignInTurn(lead, 0);
  }

  /**
   * Voters campaign in order of id, so they do not split the vote. The others may not have noticed
   * the loss yet, so a refused candidate soon tries again: a pre-vote disturbs nobody.
   */
  #campaignInTurn(deadId: number, attempt: number): void {
    const { raft, driver, members, liveness, tuning, clock, ports, isWitness } = this.#node;
    if (!isVoter(members.membership, raft.id)) return;
    const { voters } = members.membership;
    // Witnesses go last: they lead only when no data node can.
    const before = voters
      .filter((id) => (members.isWitness(id) === isWitness ? id < raft.id : isWitness))
      .filter((id) => id !== deadId && liveness.isLive(id));
    const turnMs = tuning.deathNoticeDelayMsMax / Math.max(1, voters.length - 2);
    const pauseMs = attempt === 0 ? 0 : CAMPAIGN_AGAIN_MS + ports.random.int(Math.ceil(turnMs) + 1);
    const { term } = raft;
    this.#campaign?.cancel();
    this.#campaign = clock.after(before.length * turnMs + pauseMs, () => {
      this.#campaign = undefined;
      if (driver.isStopped || raft.lead !== 0 || attempt >= CAMPAIGNS_MAX) return;
      driver.run(() => {
        // A follower in a new term would only disturb somebody else's election.
        if (raft.term === term || raft.state !== "StateFollower") raft.campaign();
      });
      this.#campaignInTurn(deadId, attempt + 1);
    });
  }

  /** Begins a transfer unless one is under way. False: not the leader, or nobody to take over. */
  handOver(why: string, to = this.#transferee()): boolean {
    const { raft, driver, members, logger, isLeader } = this.#node;
    if (!isLeader) return false;
    if (raft.status().leadTransferee !== 0) return true;
    if (to === undefined) return false;
    logger.info({ to: members.nodeIdOf(to) }, `handing over leadership: ${why}`);
    driver.run(() => raft.transferLeader(to));
    return true;
  }

  /** The live voter with the longest log; a witness only as a last resort. */
  #transferee(): number | undefined {
    const voters = this.liveVoters().sort((a, b) => b.match - a.match);
    return (voters.find(({ isWitness }) => !isWitness) ?? voters[0])?.id;
  }

  /** The leader's live peers that vote, and will still do so after a change under way. */
  liveVoters(): { id: number; match: number; isWitness: boolean }[] {
    const { raft, members, liveness } = this.#node;
    const { voters } = members.membership;
    return [...raft.status().progress]
      .filter(([id]) => id !== raft.id && voters.includes(id) && liveness.isLive(id))
      .map(([id, { match }]) => ({ id, match, isWitness: members.isWitness(id) }));
  }

  spareDisk(): void {
    const { driver, backpressure, clock } = this.#node;
    if (driver.diskStallMs > DISK_STALL_MS) this.handOver("the disk is stalled");
    else if (backpressure.isDiskLow && this.#lowDiskHandOver.isDue(clock)) {
      this.handOver("the disk is nearly full");
    }
  }

  /** The configured priority, or 0 if this node would hand over again at once. */
  get priority(): number {
    const { isStopping, backpressure, driver, config } = this.#node;
    const isUnfit = isStopping || backpressure.isDiskLow || driver.diskStallMs > DISK_STALL_MS / 2;
    return isUnfit ? 0 : (config.priority ?? 0);
  }
}
